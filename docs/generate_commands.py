#!/usr/bin/python3
"""generate_commands.py -- writes the man pages and the bash completion of the three programs from their tables.

    docs/generate_commands.py BIN            after a change of a table; BIN has the programs, built for this machine
    docs/generate_commands.py BIN --check    exit code 1 and a line for each file that is not up to date

The results are committed, so that a build runs no program of its own and can be a cross build.  Man pages keep the
sections outside their marks; the completion is unix/completion.in with the tables filled in.
"""
from __future__ import annotations

import json
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

from generate import ROOT, with_generated

Table = dict[str, Any]

PAGES = {"zkserver": "zkserver.8", "zkcli": "zkcli.1", "zktool": "zktool.1"}
SCRIPTS = {"zkserver": " zkServer.sh", "zkcli": " zkCli.sh", "zktool": ""}


def read_tables(program: Path) -> list[Table]:
    """The program's own table, then those of its listed commands; each with the options that its help shows."""
    lines = subprocess.run([program, "--describe"], stdout=subprocess.PIPE, check=True).stdout.splitlines()
    return [{**table, "options": [option for option in table["options"] if option["help"]]}
            for table in map(json.loads, lines) if table["listed"]]


# ---- man pages ----


def roff(text: str) -> str:
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq").replace("`", "\\(ga")
    return "\\&" + text if text.startswith(".") else text


def sentence(fragment: str) -> str:
    return f"{fragment[0].upper()}{fragment[1:]}."


def usage(name: str, table: Table) -> str:
    return "\n.br\n".join(f"\\fB{roff(name)}\\fR {roff(form)}".rstrip() for form in table["forms"] or [""])


def description(table: Table) -> list[str]:
    out = [roff(sentence(table["purpose"]))]
    for line in (table["details"] or "").splitlines():
        out += [".br" if line.startswith(" ") else ".PP", roff(line)]
    return out


def option_list(table: Table) -> list[str]:
    return [f".TP\n\\fB{roff(option['title'])}\\fR\n{roff(option['help'])}" for option in table["options"]]


def examples(table: Table) -> list[str]:
    return [".EX", *map(roff, table["examples"].splitlines()), ".EE"]


def as_man(own: Table, commands: list[Table]) -> str:
    out = [".nr HY 0", ".nh", ".ad l", ".SH SYNOPSIS", usage(own["name"], own), ".SH DESCRIPTION", *description(own)]
    if own["options"]:
        out += [".SH OPTIONS", *option_list(own)]
    out += [".SH COMMANDS", "Each takes \\fB\\-\\-help\\fR. Its options may follow its arguments, "
            "\\fB\\-\\-x=v\\fR is \\fB\\-\\-x v\\fR, and \\fB\\-\\-\\fR ends the options."]
    for table in commands:
        out += [f".SS {roff(table['name'])}", usage(f"{own['name']} {table['name']}", table), ".PP",
                *description(table), *option_list(table), ".PP", ".RS 4", *examples(table), ".RE"]
    return "\n".join(out + [".SH EXAMPLES", *examples(own)])


# ---- completion ----


def paths_for(text: str) -> list[str]:
    """Which paths the placeholders in TEXT stand for; folders are offered with every kind."""
    kinds = (("FILE", ":file"), ("CONFIG", ":cfg"), ("DIR", ":dir"))
    return [kind for placeholder, kind in kinds if placeholder in text][:1]


def offers_for_value(value: str) -> list[str]:
    return value.split("|") if "|" in value or value.islower() else paths_for(value)


def offers_for_arguments(table: Table, commands: list[str]) -> list[str]:
    arguments = table["arguments"] or ""
    if arguments == "[ARGUMENT...]":  # the forms of its usage say more
        return paths_for(" ".join(table["forms"]))
    choices = re.findall(r"[a-z][a-z-]*", arguments.partition(" ")[0])
    return choices + (commands if table["name"] == "help" else paths_for(arguments))


def as_array(rows: dict[str, list[str]]) -> str:
    """The rows of an associative array of bash."""
    def wrapped(words: list[str]) -> str:
        return "\n            ".join(re.findall(r"(\S.{0,70})(?: |$)", " ".join(words)))

    return "\n".join(f"        [{shlex.quote(key)}]={shlex.quote(wrapped(words))}" for key, words in rows.items())


def as_completion(own: Table, commands: list[Table]) -> str:
    program = own["name"]
    first_words = list(dict.fromkeys(table["name"].split()[0] for table in commands))
    offers: dict[str, list[str]] = {program: first_words.copy()}
    values = {}
    for table in [own, *commands]:
        key = program if table is own else f"{program} {table['name']}"
        if " " in table["name"]:
            offers.setdefault(key.rpartition(" ")[0], []).append(key.rpartition(" ")[2])
        options = [option for option in table["options"] if not option["attached"]]
        offers.setdefault(key, []).extend(offers_for_arguments(table, first_words))
        offers[key] += [name for option in options for name in option["names"].split()] + ["--help"]
        values.update({f"{key} {name}": offers_for_value(option["value"])
                       for option in options if option["value"] for name in option["names"].split()})
    text = (ROOT / "unix/completion.in").read_text(encoding="utf-8")
    for mark, filling in (("PROGRAM", program), ("SCRIPTS", SCRIPTS[program]), ("OFFERS", as_array(offers)),
                          ("VALUES", as_array(values))):
        text = text.replace(f"@{mark}@", filling)
    return text


def main() -> int:
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--check"]) or sys.argv[1].startswith("-"):
        raise SystemExit(__doc__)
    files = {}
    for program, page in PAGES.items():
        own, *commands = read_tables(Path(sys.argv[1], program).absolute())
        files[ROOT / "unix/man" / page] = with_generated(ROOT / "unix/man" / page, as_man(own, commands))
        files[ROOT / "unix/completion" / program] = as_completion(own, commands)
    stale = [path for path, text in files.items() if text != path.read_text(encoding="utf-8")]
    for path in stale:
        if sys.argv[2:]:
            print(f"{path.relative_to(ROOT)}:1: not up to date: run docs/generate_commands.py {sys.argv[1]}")
        else:
            path.write_text(files[path], encoding="utf-8")
    return 1 if stale and sys.argv[2:] else 0


if __name__ == "__main__":
    sys.exit(main())
