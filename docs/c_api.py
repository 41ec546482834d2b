"""Converts Paddock's extensions in the public C headers into the API reference, for generate.py.

A comment at the start of a line becomes text, and the declarations after it become a code block.
"""

import re
import textwrap
from pathlib import Path

COMMENT = re.compile(r"^/\*(.*?)\*/\n", re.M | re.S)
SECTION = re.compile(r"[-=]{4} (.*?) [-=]{4}\s*(.*)", re.S)
EXTENSIONS = "/* ==== Paddock extensions ===="
BOILERPLATE = re.compile(r"^#ifdef __cplusplus\n.*\n#endif\n|^#(if|else|endif|include|define \w+$).*\n|ZOOAPI ", re.M)


def paragraph_as_markdown(text: str) -> str:
    """Formats a paragraph of a comment. Indented lines keep their layout."""
    if re.search(r"^  ", text, re.M):
        return f"```{'c' if text.startswith(' ') else 'text'}\n{textwrap.dedent(text)}\n```"
    return re.sub(r"\*?\b\w*_[\w*]*|\*[A-Z]+", r"`\g<0>`", re.sub("  +", " ", text))


def comment_as_markdown(comment: str) -> list[str]:
    """Returns the paragraphs of a comment. A section banner becomes a heading."""
    text = re.sub(r"(?m)^ \* ?", "", comment).strip()
    heading = []
    if banner := SECTION.match(text):
        heading, text = [f"### {banner[1][0].upper()}{banner[1][1:]}"], banner[2]
    return heading + [paragraph_as_markdown(part) for part in re.split(r"\n\n(?! )|(?<=[.:])\n\n", text) if part]


def header_as_markdown(header: Path) -> list[str]:
    """Returns the paragraphs for one header. Of ZooKeeper's header, only the section with the extensions counts."""
    source = re.sub(r"\A/\* \S+ -- ", "/* This header ", header.read_text(encoding="utf-8"))
    start = source.index(EXTENSIONS) if header.parent.name == "zookeeper" else 0
    parts = COMMENT.split(source[start:])[1:]
    paragraphs = [f"## {header.parent.name}/{header.name}"]
    for comment, code in zip(parts[::2], parts[1::2]):
        paragraphs += comment_as_markdown(comment)
        declarations = re.sub(r",\n {9,}(?=\w)", ",\n    ", BOILERPLATE.sub("", code)).strip()
        if declarations:
            paragraphs.append(f"```c\n{declarations}\n```")
    return paragraphs


def reference(include: Path) -> str:
    """Returns the reference of the headers in the include directory."""
    headers = [include / "zookeeper/zookeeper.h", *sorted(include.glob("paddock/*.h"))]
    return "\n\n".join(paragraph for header in headers for paragraph in header_as_markdown(header))
