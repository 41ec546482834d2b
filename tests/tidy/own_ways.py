"""own_ways.py -- finds Python tests that start programs, wait or assert in a way of their own, not the harness's."""
import ast
import re
from pathlib import Path
from typing import Iterator

Finding = tuple[Path, int, str]

# Folders and files without tests: the harness, benchmarks, generators of test data, and these rules.
EXEMPT = ("tests/harness/", "tests/conftest.py", "tests/bench/", "tests/golden/", "tests/fuzz/", "tests/tidy/")
CALLS = {
    r"time\.sleep": "wait_for, or let_pass",
    r"subprocess\.\w+|os\.(system|popen)": "run or spawn",
    r"tempfile\.\w+": "cleanup.folder",
    r"sys\.path\.\w+": "an import from tests",
    r"argparse\.\w+": "pytest's options",
}
DEFINITIONS = r"main|expect|wait_for|wait_until|Fail(ed|ure)"


def is_program(tree: ast.Module) -> bool:
    """Whether it can be run by itself: a client that tests start, or a tool."""
    return any(isinstance(node, ast.If) and "__name__" in ast.unparse(node.test) for node in tree.body)


def check(path: Path, tree: ast.Module) -> Iterator[Finding]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Call):
            name = ast.unparse(node.func)
            yield from ((path, node.lineno, f"{name}(): use {better}")
                        for pattern, better in CALLS.items() if re.fullmatch(pattern, name))
        elif isinstance(node, (ast.FunctionDef, ast.ClassDef)) and re.fullmatch(DEFINITIONS, node.name):
            yield path, node.lineno, f"{node.name}: pytest and tests/harness do that"


def findings(checkout: Path) -> Iterator[Finding]:
    for file in sorted(checkout.glob("tests/**/*.py")):
        path = file.relative_to(checkout)
        tree = ast.parse(file.read_text())
        if path.name.startswith("test_") or not (str(path).startswith(EXEMPT) or is_program(tree)):
            yield from check(path, tree)
