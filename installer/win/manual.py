"""Joins the pages of an installed manual into manual.html, for the Start menu: manual.py DIRECTORY.

One file needs no web server, and the browser can search all of it. docs/index.md comes first, and gives the order.
"""

import posixpath
import re
import sys
from collections import Counter
from pathlib import Path

from markdown_it import MarkdownIt

INDEX = "docs/index.md"
HEAD = """<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<title>Paddock manual</title>
<style>
:root { color-scheme: light dark }
body { max-width: 60em; margin: auto; padding: 3em 1em; font: 16px/1.5 system-ui, sans-serif }
nav { position: fixed; top: 0; right: 0; padding: .5em 1em; background: Canvas }
section + section { margin-top: 4em; border-top: 2px solid #888 }
pre { padding: .7em; overflow-x: auto; background: #8882 }
table { display: block; overflow-x: auto; border-collapse: collapse }
td, th { padding: .3em .6em; border: 1px solid #8886; text-align: left; vertical-align: top }
img { max-width: 100% }
</style>
<nav><a href="#docs/index.md">Contents</a></nav>
"""
MARKDOWN = MarkdownIt("commonmark").enable("table")


def resolve(page: str, target: str) -> str:
    """Converts a link on the page to an anchor in manual.html, or to a path relative to that file."""
    if "://" in target:
        return target
    path, _, heading = target.partition("#")
    path = posixpath.normpath(posixpath.join(posixpath.dirname(page), path)) if path else page
    return f"#{path}/{heading}".rstrip("/") if path.endswith(".md") else path


def render(page: str, text: str) -> str:
    """Returns the page as a section. A heading's anchor is the page's path, followed by the anchor that GitHub gives it."""
    tokens = MARKDOWN.parse(text)
    seen: Counter[str] = Counter()
    for token, following in zip(tokens, tokens[1:]):
        if token.type == "heading_open":
            anchor = re.sub(r"[^\w -]", "", following.content.lower()).replace(" ", "-")
            token.attrSet("id", f"{page}/{anchor}" + (f"-{seen[anchor]}" if seen[anchor] else ""))
            seen[anchor] += 1
        for child in token.children or []:
            for name in child.attrs.keys() & {"href", "src"}:
                child.attrSet(name, resolve(page, str(child.attrs[name])))
    return f'<section id="{page}">\n{MARKDOWN.renderer.render(tokens, MARKDOWN.options, {})}</section>\n'


def join(directory: Path) -> str:
    """Returns the whole manual as HTML."""
    links = re.findall(r"\]\(([^)]+\.md)\)", (directory / INDEX).read_text(encoding="utf-8"))
    pages = dict.fromkeys([INDEX, *(resolve(INDEX, link)[1:] for link in links)])
    return HEAD + "".join(render(page, (directory / page).read_text(encoding="utf-8")) for page in pages)


if __name__ == "__main__":
    Path(sys.argv[1], "manual.html").write_text(join(Path(sys.argv[1])), encoding="utf-8")
