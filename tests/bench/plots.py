"""plots.py -- draws the results of run.sh as SVG files.

Text stays text, in whatever font the reader has, and colours follow the reader's choice of light or dark: each file has
a background of its own, and a style sheet that replaces LIGHT by DARK.
"""
import re
import statistics

import matplotlib

matplotlib.use("svg")
from matplotlib import pyplot  # noqa: E402
from matplotlib.ticker import FuncFormatter, LogLocator, NullFormatter  # noqa: E402

from bench.measurements import MEASUREMENTS  # noqa: E402
from bench.report import all_threads  # noqa: E402
from bench.systems import NAMES  # noqa: E402

INK, GRID, PAPER = "#24292f", "#d0d7de", "#ffffff"
LIGHT_TO_DARK = {INK: "#e6edf3", GRID: "#373e47", PAPER: "#0d1117"}
# Readable on both backgrounds.
COLOURS = {"paddock": "#2f81f7", "before": "#8b949e", "java": "#d9730d", "netty": "#9a6700", "etcd": "#2da44e",
           "redis": "#c25b9f"}
SHADE = "#8b949e"

matplotlib.rcParams.update({
    "svg.fonttype": "none", "svg.hashsalt": "paddock", "font.family": "sans-serif", "font.size": 10,
    "text.color": INK, "axes.labelcolor": INK, "axes.edgecolor": GRID, "xtick.color": INK, "ytick.color": INK,
    "xtick.major.size": 0, "ytick.major.size": 0, "xtick.minor.size": 0, "ytick.minor.size": 0,
    "axes.spines.top": False, "axes.spines.right": False, "axes.grid": True, "grid.color": GRID, "grid.linewidth": 0.8,
    "figure.constrained_layout.h_pad": 0.1, "figure.constrained_layout.w_pad": 0.1, "legend.handlelength": 3,
    "axes.axisbelow": True, "figure.facecolor": PAPER, "axes.facecolor": PAPER, "lines.linewidth": 2,
    "lines.markersize": 5, "legend.frameon": False, "axes.titlesize": 11, "axes.titlelocation": "left",
})


def short(number, _=None):
    """20000 as "20k"."""
    for unit, letter in ((1e6, "M"), (1e3, "k")):
        if number >= unit:
            return "%g%s" % (number / unit, letter)
    return "%g" % number


def panels(count, titles):
    figure, axes = pyplot.subplots(1, count, figsize=(4.6 * count, 3.9), layout="constrained", squeeze=False)
    for axis, title in zip(axes[0], titles):
        axis.set_title(title)
    return figure, list(axes[0])


def number_axes(axis, logarithmic_x=False, logarithmic_y=False):
    """Axes from 0, or logarithmic ones if that is asked for and the values differ by more than ten."""
    if logarithmic_x:
        axis.set_xscale("log")
        axis.xaxis.set_minor_formatter(NullFormatter())
    values = [value for line in axis.lines for value in line.get_ydata()]
    if logarithmic_y and max(values, default=0) > 10 * min(values, default=0):
        axis.set_yscale("log")
        axis.yaxis.set_minor_formatter(NullFormatter())
        low, high = axis.get_ylim()
        if high < 100 * low:  # too few powers of ten to read values from
            axis.yaxis.set_major_locator(LogLocator(subs=(1, 2, 5)))
    else:
        axis.set_ylim(bottom=0)
    axis.xaxis.set_major_formatter(FuncFormatter(short))
    axis.yaxis.set_major_formatter(FuncFormatter(short))


def points(results, curve, system, part, figure):
    """[(x, median)] of a curve, for the measurements that have FIGURE, a name or a function of the part."""
    found = []
    for one in MEASUREMENTS:
        samples = results["samples"].get(one.name, {}).get(system, []) if one.curve == curve else []
        values = [figure(sample[part]) if callable(figure) else sample[part].get(figure) for sample in samples]
        values = [value for value in values if value is not None]
        if values:
            found.append((one.x, statistics.median(values)))
    return found


def lines(axis, results, curve, parts, figure, suffix=""):
    """A line for each system and each of PARTS {part: (style, label)}."""
    for system, colour in COLOURS.items():
        for part, (style, label) in parts.items():
            if found := points(results, curve, system, part, figure):
                axis.plot(*zip(*found), style, marker="o", color=colour, label=" ".join((NAMES[system], label)).strip())


# ---- curves ------------------------------------------------------------------------------------

def read_share(results):
    figure, (axis,) = panels(1, ["Operations per second"])
    lines(axis, results, "read share", {"load": ("-", "")}, "rate")
    number_axes(axis)
    axis.set_xlabel("share of reads, %")
    return figure


def latency(results):
    figure, (axis,) = panels(1, ["Write latency, ms"])

    def reached(name):
        return lambda load: load[name] / 1000 if load["share"] > 0.95 else None
    lines(axis, results, "write rate", {"set": ("-", "median")}, reached("p50_us"))
    lines(axis, results, "write rate", {"set": ("--", "p99")}, reached("p99_us"))
    number_axes(axis, True, True)
    axis.set_xlabel("writes per second")
    return figure


def connections(results):
    figure, axes = panels(2, ["Operations per second", "CPU time per operation, µs"])
    parts = {"get": ("-", "reads"), "set": ("--", "writes")}
    lines(axes[0], results, "connections", parts, "rate")
    lines(axes[1], results, "connections", parts, all_threads)
    for axis in axes:
        number_axes(axis, True, True)
        axis.set_xlabel("connections")
    return figure


def znodes(results):
    figure, axes = panels(2, ["CPU time per operation, µs", "Memory of the server, MB"])
    lines(axes[0], results, "znodes", {"get": ("-", "reads"), "set": ("--", "writes")}, all_threads)
    lines(axes[1], results, "znodes", {"tree": ("-", "")}, "resident_mb")
    for axis in axes:
        number_axes(axis, True, True)
        axis.set_xlabel("znodes")
    return figure


def children(results):
    figure, axes = panels(2, ["CPU time per create or delete, µs", "A client lists all children, ms"])
    lines(axes[0], results, "children", {"churn": ("-", "")}, all_threads)
    lines(axes[1], results, "children", {"list": ("-", "list")}, lambda load: load["p50_us"] / 1000)
    lines(axes[1], results, "children", {"others": (":", "longest wait of others")}, lambda load: load["max_us"] / 1000)
    for axis in axes:
        number_axes(axis, True, True)
        axis.set_xlabel("children of the znode")
    return figure


# ---- timelines ---------------------------------------------------------------------------------

def timeline(results, name, draw):
    """One panel for each system with the last round of the measurement NAME."""
    samples = {system: rounds[-1]["set"] for system, rounds in results["samples"].get(name, {}).items() if rounds}
    samples = {system: samples[system] for system in COLOURS if system in samples}
    if not samples:
        return None
    figure, axes = panels(len(samples), ["%s: writes per second" % NAMES[system] for system in samples])
    for axis, (system, sample) in zip(axes, samples.items()):
        slot = sample["slot_ms"] / 1000
        times = [(number + 0.5) * slot for number in range(len(sample["timeline"]))]
        draw(axis, sample, times, [answered / slot for answered, _ in sample["timeline"]], COLOURS[system])
        number_axes(axis)
    return figure


def snapshot(results):
    def draw(axis, sample, times, rates, colour):
        for begin, end in sample["spans"]:
            if end > 0 and begin < times[-1]:
                axis.axvspan(max(begin, 0), min(end, times[-1]), color=SHADE, alpha=0.3, linewidth=0)
        axis.plot(times, rates, color=colour)
        axis.set_xlabel("seconds; grey: a snapshot is written")
    return timeline(results, "around a snapshot", draw)


def leader_kill(results):
    def draw(axis, sample, times, rates, colour):
        axis.axvline(0, color=SHADE, linestyle="--", linewidth=1.5)
        axis.plot([time - sample["killed"] for time in times], rates, color=colour)
        axis.set_xlim(-0.5, 2)
        axis.set_xlabel("seconds after the leader was killed")
    return timeline(results, "around a leader kill", draw)


PLOTS = {"read-share": read_share, "latency": latency, "connections": connections, "znodes": znodes,
         "children": children, "snapshot": snapshot, "leader-kill": leader_kill}


# ---- files -------------------------------------------------------------------------------------

def with_dark_colours(svg):
    """Adds the style sheet for readers who prefer dark pages, and lets their program choose the font."""
    rules = "".join('[style*="%s: %s"]{%s:%s!important}' % (what, light, what, dark)
                    for light, dark in LIGHT_TO_DARK.items() for what in ("fill", "stroke"))
    style = "<style>@media (prefers-color-scheme: dark){%s}</style>" % rules
    svg = re.sub(r"(font: [^;\"]*?px) [^;\"]*", r"\1 sans-serif", svg)
    return re.sub(r"(<svg [^>]*>)", lambda found: found[1] + "\n " + style, svg, count=1)


def draw_all(results, folder):
    """Writes a file for each plot that has figures into FOLDER, and returns their names."""
    drawn = []
    for name, make in PLOTS.items():
        figure = make(results)
        if figure is None:
            continue
        if any(axis.lines for axis in figure.axes):
            for axis in figure.axes:
                if axis.get_legend_handles_labels()[0]:
                    axis.legend(fontsize=9, ncol=2, loc="upper center", bbox_to_anchor=(0.5, -0.2))
            path = folder / (name + ".svg")
            figure.savefig(path, metadata={"Date": None, "Creator": None})
            path.write_text(with_dark_colours(path.read_text()))
            drawn.append(name)
        pyplot.close(figure)
    return drawn
