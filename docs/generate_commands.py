"""Converts the tables of the three programs into man pages, bash completion and docs/zkserver.md, for generate.py.

The results are committed, so that a build runs no program of its own and can be a cross build.
The completion is unix/completion.in with the tables filled in.
"""
from __future__ import annotations

import json
import re
import shlex
import subprocess
from collections import Counter
from pathlib import Path
from typing import Any

Table = dict[str, Any]

PAGES = {"zkserver": "zkserver.8", "zkcli": "zkcli.1", "zktool": "zktool.1"}
SCRIPTS = {"zkserver": " zkServer.sh", "zkcli": " zkCli.sh", "zktool": ""}
COMMON_OPTION_COMMANDS = 5  # an option of more commands than this is explained only once in the manual
SAME_OPTIONS = {"zkserver config": "install"}  # both use one table in the source
# Paragraphs that the help of many subcommands repeats. The manual has them once, with the common options.
COMMON_DETAILS = re.compile(r" ?((?:Contacts the server of CONFIG|Exit codes: 0 success or yes|The superuser's super:PASSWORD).*)")


def read_tables(program: Path) -> list[Table]:
    """The program's own table, then those of its commands."""
    lines = subprocess.run([program, "--describe"], stdout=subprocess.PIPE, check=True).stdout.splitlines()
    return [json.loads(line) for line in lines]


def for_unix(tables: list[Table]) -> list[Table]:
    """The listed commands, each with the options that its help shows."""
    return [{**table, "options": [option for option in table["options"] if option["help"]]} for table in tables if table["listed"]]


def for_all_systems(tables: list[Table]) -> list[Table]:
    """As for_unix, but also with the commands and options of Windows, whose descriptions say so."""
    def marked(table: Table) -> Table:
        options = [{**option, "help": f"Windows only: {option['windowsHelp']}"} if option["windowsHelp"] else option
                   for option in table["options"]]
        purpose = table["purpose"] + " (Windows only)" * table["windows"]
        return {**table, "listed": table["listed"] or table["windows"], "purpose": purpose, "options": options}

    return for_unix([marked(table) for table in tables])


def by_group(own: Table, commands: list[Table]) -> dict[str, list[Table]]:
    """COMMANDS by the title of their group, in the order of --help."""
    tables = {table["name"]: table for table in commands}
    return {group["title"]: [tables[name] for name in group["commands"].split(",") if name in tables] for group in own["groups"]}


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
    for title, members in by_group(own, commands).items():
        out.append(f'.SH "{title.upper()}"')
        for table in members:
            out += [f".SS {roff(table['name'])}", usage(f"{own['name']} {table['name']}", table), ".PP",
                    *description(table), *option_list(table), ".PP", ".RS 4", *examples(table), ".RE"]
    return "\n".join(out + [".SH EXAMPLES", *examples(own)])


# ---- a page of the manual ----


def markdown(text: str) -> str:
    """TEXT with its options and quoted commands as code, and without any other markup."""
    return re.sub(r"(?<!\w)'([^']+)'(?!\w)|(?<!\S)(--?[A-Za-z][\w=-]*|\*+)|([|\[\]*])",
                  lambda match: "\\" + match[3] if match[3] else f"`{match[1] or match[2]}`", text)


def option_table(options: list[Table]) -> list[str]:
    rows = ["| `{}` | {} |".format(option["title"].replace("|", "\\|"), markdown(option["help"])) for option in options]
    return ["\n".join(["| option | meaning |", "|---|---|", *rows])] if rows else []


def paragraphs(details: str) -> list[str]:
    """Indented lines, each with a term and its meaning, become a table."""
    out = []
    for block in re.findall(r"(?:^ .*\n?)+|^.+", details, re.M):
        rows = ["| " + " | ".join(map(markdown, re.split(" {2,}", line.strip()))) + " |" for line in block.splitlines()]
        out.append("\n".join(["| line | meaning |", "|---|---|", *rows]) if block.startswith(" ") else markdown(block))
    return out


def common_options(table: Table, common: list[Table]) -> list[str]:
    """Says which options of COMMON the command has, by naming either those or the few that it lacks."""
    def listed(options: list[Table]) -> str:
        return ", ".join(f"`{option['names'].split()[0]}`" for option in options)

    present = [option for option in common if option in table["options"]]
    absent = [option for option in common if option not in present]
    which = listed(present) if len(present) < len(absent) else f"all except {listed(absent)}" if absent else "all"
    return [f"[Common options](#common-options): {which}."] if present else []


def section(name: str, table: Table, common: list[Table]) -> list[str]:
    """The paragraphs about one command. An example that is only the command's name is omitted."""
    forms = "\n".join(f"usage: {name} {form}".rstrip() for form in table["forms"] or [""])
    details = COMMON_DETAILS.sub("", table["details"] or "")
    own = [option for option in table["options"] if option not in common]
    options = [f"The options are those of [`{SAME_OPTIONS[name]}`](#{SAME_OPTIONS[name]})."] if name in SAME_OPTIONS \
        else option_table(own)
    return [markdown(sentence(table["purpose"])), f"```text\n{forms}\n```", *paragraphs(details), *options,
            *common_options(table, common), *([f"```sh\n{table['examples']}```"] if table["examples"].strip() != name else [])]


def common_details(commands: list[Table]) -> str:
    """A table of the repeated paragraphs, and the subcommands to which each applies."""
    names: dict[str, list[str]] = {}
    for table in commands:
        for text in COMMON_DETAILS.findall(table["details"] or ""):
            names.setdefault(text, []).append(f"`{table['name']}`")
    rows = [f"| {', '.join(users)} | {markdown(text)} |" for text, users in names.items()]
    return "\n".join(["| subcommands | common behavior |", "|---|---|", *rows])


def as_markdown(own: Table, commands: list[Table]) -> str:
    groups = by_group(own, commands)
    uses = Counter(json.dumps(option) for table in commands for option in table["options"])
    common = [json.loads(option) for option, count in uses.items() if count > COMMON_OPTION_COMMANDS]
    index = [f"| {title} | " + ", ".join(f"[`{table['name']}`](#{table['name']})" for table in members) + " |"
             for title, members in groups.items()]
    out = ["\n".join(["| task | subcommands |", "|---|---|", *index]), "## Usage", *section(own["name"], own, [])]
    for title, members in groups.items():
        out.append(f"## {title}")
        for table in members:
            out += [f"### `{table['name']}`", *section(f"{own['name']} {table['name']}", table, common)]
    return "\n\n".join([*out, "## Common options", *option_table(common), common_details(commands)])


# ---- completion ----


def paths_for(text: str) -> list[str]:
    """Which paths the placeholders in TEXT stand for; folders are offered with every kind."""
    kinds = (("FILE", ":file"), ("BACKUP", ":file"), ("SOURCE", ":file"), ("CONFIG", ":cfg"), ("DIR", ":dir"))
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


def as_completion(text: str, own: Table, commands: list[Table]) -> str:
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
    for mark, filling in (("PROGRAM", program), ("SCRIPTS", SCRIPTS[program]), ("OFFERS", as_array(offers)),
                          ("VALUES", as_array(values))):
        text = text.replace(f"@{mark}@", filling)
    return text


def generate(root: Path, programs: Path) -> tuple[dict[Path, str], dict[Path, str]]:
    """For the binaries in PROGRAMS: the text between the marks of each reference, and the whole files of completion."""
    template = (root / "unix/completion.in").read_text(encoding="utf-8")
    references, completions = {}, {}
    for program, page in PAGES.items():
        tables = read_tables((programs / program).absolute())
        own, *commands = for_unix(tables)
        references[root / "unix/man" / page] = as_man(own, commands)
        completions[root / "unix/completion" / program] = as_completion(template, own, commands)
        if program == "zkserver":
            own, *commands = for_all_systems(tables)
            references[root / "docs/zkserver.md"] = as_markdown(own, commands)
    return references, completions
