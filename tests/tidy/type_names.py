"""type_names.py -- finds names that the product's sources give to more than one type.

A debugger, a search and a reader all go by the name, so a type that is private to its file counts too.  Of the files
that implement one interface for different systems or libraries a build takes one, and they may share names.
"""
import re
from pathlib import Path
from typing import Iterable, Iterator

ALTERNATIVES = (r"src/gzip/gzip_\w+\.c", r"src/checksum/\w+\.c", r"(unix|win)/edit_\w+\.c",
                r"src/sasl/gssapi_(mit|none)\.c|win/gssapi_sspi\.c")
TOKEN = re.compile(r"\btypedef\b|\b(?:struct|union|enum)\s+(\w+)\s*\{|[{};]")
NAME = re.compile(r"\(\s*\*\s*(\w+)\s*\)|(\w+)\s*(?:[(\[]|$)")
Finding = tuple[Path, int, str]


def definitions(code: str) -> Iterator[tuple[int, str, str]]:
    """(offset, name, declaration) of each typedef and each tag with a body; the declaration of a body is empty."""
    depth, typedef_depth, declarator = 0, None, 0
    for token in TOKEN.finditer(code):
        if token[1]:
            yield token.start(), "tag " + token[1], ""
        if token[0] == "typedef":
            typedef_depth, declarator = depth, token.end()
        elif token[0].endswith("{"):
            depth += 1
        elif token[0] == "}":
            depth, declarator = depth - 1, token.end()
        elif depth == typedef_depth:
            text = code[declarator:token.start()].strip()
            name = max(NAME.finditer(text), key=lambda match: bool(match[1]), default=None)
            if name:
                yield token.start(), name[1] or name[2], text if code[declarator - 1] != "}" else ""
            typedef_depth = None


def never_together(one: Path, other: Path) -> bool:
    return {one.parts[0], other.parts[0]} == {"unix", "win"} or any(
        re.fullmatch(files, one.as_posix()) and re.fullmatch(files, other.as_posix()) for files in ALTERNATIVES)


def findings(sources: Iterable[tuple[Path, str]]) -> Iterator[Finding]:
    """SOURCES are paths with their code, without comments.  An equal typedef without a body is the same type."""
    known: dict[str, list[tuple[Path, str]]] = {}
    for path, code in sources:
        for offset, name, declaration in definitions(code):
            others = [other for other, its in known.setdefault(name, [])
                      if other != path and (its != declaration or not its) and not never_together(path, other)]
            if others:
                yield path, code.count("\n", 0, offset) + 1, f"{name} is also defined in {others[0]}"
            known[name].append((path, declaration))
