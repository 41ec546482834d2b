"""pages.py -- finds broken links between the pages of the manual.

Checks the links to files and headings and the names of source files in every Markdown file, and in all other
text files for the names of pages (docs/limits.md), which comments and scripts cite. It also checks the pages and
headings that messages and alerts name.
"""
from __future__ import annotations

import re
import subprocess
from pathlib import Path

LINK = re.compile(r"\[[^\]\n]*\]\(([^)\s]+)\)")
CITED = re.compile(r"(?<![\w/.-])docs/[\w/.-]+\.md")
SOURCE = re.compile(r"`((?:src|tests|unix|win|installer|conf|docs)/[\w/.@-]+)`")
HEADING = re.compile(r"^#+\s+(.*?)\s*$")
C_TOKEN = re.compile(r"""/\*.*?\*/|'(?:[^'\\]|\\.)'|((?:"(?:[^"\\\n]|\\.)*"[\s\\]*)+)""", re.S)  # 1: adjacent strings
RUNBOOK = re.compile(r"(?:'([^']+)' in )?(?<![\w/.-])([a-z][\w-]*\.md)\b")
SKIPPED = (".gz", ".tar", ".png")


def listed(checkout: Path) -> list[Path]:
    out = subprocess.run(["git", "-C", str(checkout), "ls-files", "-co", "--exclude-standard"],
                         capture_output=True, text=True, check=True).stdout
    return [Path(name) for name in out.splitlines() if (checkout / name).is_file()]


def without_code(text: str) -> str:
    """Blanks fenced blocks and code spans; keeps line numbers."""
    def blank(match: re.Match[str]) -> str:
        return re.sub(r"[^\n]", " ", match.group(0))
    text = re.sub(r"^ *```.*?^ *```", blank, text, flags=re.S | re.M)
    return re.sub(r"`[^`\n]+`", blank, text)


def anchors(text: str) -> set[str]:
    """The anchors of the headings: lower case, dashes for blanks, no punctuation."""
    found: set[str] = set()
    for line in re.sub(r"^```.*?^```", "", text, flags=re.S | re.M).splitlines():
        match = HEADING.match(line)
        if match:
            name = re.sub(r"[^\w\- ]", "", match.group(1).lower()).replace(" ", "-")
            number = 0
            while (unique := name if number == 0 else f"{name}-{number}") in found:
                number += 1
            found.add(unique)
    return found


def check_links(checkout: Path, path: Path, text: str) -> list[tuple[int, str]]:
    findings = []
    for match in LINK.finditer(without_code(text)):
        target, _, anchor = match.group(1).partition("#")
        if re.match(r"\w+:", target):
            continue
        line = text.count("\n", 0, match.start()) + 1
        file = (checkout / path).parent / target if target else checkout / path
        if not file.exists():
            findings.append((line, f"a link to {target}, which does not exist"))
        elif anchor and anchor not in anchors(file.read_text(encoding="utf-8")):
            findings.append((line, f"a link to #{anchor}, which is no heading of {file.name}"))
    for match in SOURCE.finditer(text):
        if not (checkout / match.group(1)).exists():
            findings.append((text.count("\n", 0, match.start()) + 1, f"names {match.group(1)}, which does not exist"))
    return findings


def messages(path: Path, text: str) -> list[tuple[int, str]]:
    """(line, text) for each line of the alerts, or each string of a source file that names a page."""
    if path.name.endswith("alerts.yml"):
        return list(enumerate(text.splitlines(), 1))
    if path.parts[0] != "src" or path.suffix not in (".c", ".h", ".def") or ".md" not in text:
        return []
    return [(text.count("\n", 0, match.start()) + 1, re.sub(r'"[\s\\]*"', "", match[1]))
            for match in C_TOKEN.finditer(text) if ".md" in (match[1] or "")]


def check_message(checkout: Path, message: str) -> list[str]:
    """A message names a page as `tls.md`, and a section as `'Certificate rotation' in tls.md`."""
    found = []
    for heading, name in RUNBOOK.findall(message):
        page = checkout / "docs" / name
        if not page.exists():
            found.append(f"names {name}, which is no page of the manual")
        elif heading and f"# {heading}\n" not in page.read_text(encoding="utf-8"):
            found.append(f"names '{heading}', which is no heading of {name}")
    return found


def findings(checkout: Path) -> list[tuple[Path, int, str]]:
    """(file, line, what is wrong) for each broken link or citation."""
    found = []
    for path in listed(checkout):
        if path.suffix in SKIPPED or path.parts[:2] == ("tests", "fuzz"):
            continue
        text = (checkout / path).read_text(encoding="utf-8", errors="replace")
        if path.suffix == ".md":
            found += [(path, line, what) for line, what in check_links(checkout, path, text)]
            continue
        found += [(path, line, what) for line, message in messages(path, text) for what in check_message(checkout, message)]
        for match in CITED.finditer(text):
            if not (checkout / match.group(0)).exists():
                found.append((path, text.count("\n", 0, match.start()) + 1,
                              f"cites {match.group(0)}, which does not exist"))
    return found
