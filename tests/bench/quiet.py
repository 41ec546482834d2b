"""quiet.py -- takes a measurement again when other virtual machines took the processors meanwhile."""
from pathlib import Path

STOLEN_MOST = 0.03
ATTEMPTS = 4
STOLEN, COLUMNS = 7, 8  # of the line for all processors, see proc(5); the columns after these are part of others


def processor_time():
    return [int(text) for text in Path("/proc/stat").read_text().split()[1:COLUMNS + 1]]


def measure(name, take, *arguments):
    """What TAKE returns for ARGUMENTS, from the attempt that lost the least of its processor time."""
    best = None
    for _ in range(ATTEMPTS):
        before = processor_time()
        result = take(*arguments)
        spent = [after - then for after, then in zip(processor_time(), before)]
        stolen = spent[STOLEN] / max(sum(spent), 1)
        if best is None or stolen < best[0]:
            best = stolen, result
        if stolen <= STOLEN_MOST:
            break
        print("%-32s again: the host took %.0f %% of the processor time" % (name, 100 * stolen), flush=True)
    return best[1]
