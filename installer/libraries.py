#!/usr/bin/env python3
"""Checks bundled libraries for updates, and writes their bill of materials.

    libraries.py check AVAILABLE     fails unless each library is as new as in AVAILABLE, from `apt-cache dumpavail`
    libraries.py sbom NAME VERSION   prints a CycloneDX document for the product NAME
    libraries.py validate            validates such a document on standard input; needs cyclonedx-python-lib

`check` and `sbom` read one library per line from standard input: a Debian source package and its version.
"""
import importlib
import json
import re
import subprocess
import sys
from pathlib import Path
from urllib.parse import quote

Library = tuple[str, str]


def read_libraries() -> list[Library]:
    libraries = sorted({(name, version) for name, version in map(str.split, sys.stdin)})
    if not libraries:
        sys.exit("the list of libraries is empty")
    return libraries


def source_versions(available: str) -> dict[str, set[str]]:
    versions: dict[str, set[str]] = {}
    for paragraph in available.split("\n\n"):
        fields = dict(re.findall(r"^(Package|Source|Version): (.*)", paragraph, re.M))
        if fields:
            name, _, version = fields.get("Source", fields["Package"]).partition(" ")
            versions.setdefault(name, set()).add(version.strip("()") or fields["Version"])
    return versions


def find_outdated(libraries: list[Library], available: dict[str, set[str]]) -> list[str]:
    """Every update counts, because Debian also publishes security fixes in point releases."""
    problems = []
    for name, version in libraries:
        if name not in available:
            problems.append(f"{name} {version} is not in the package lists")
        for other in sorted(available.get(name, ())):
            if subprocess.run(["dpkg", "--compare-versions", version, "ge", other]).returncode != 0:
                problems.append(f"{name} {version} has an update: {other}")
    return problems


def bill_of_materials(product: str, product_version: str, libraries: list[Library]) -> str:
    components = [{"type": "library", "bom-ref": f"{name}@{version}", "name": name, "version": version,
                   "supplier": {"name": "Debian"},
                   "purl": f"pkg:deb/debian/{quote(name)}@{quote(version, safe=':')}?arch=source"}
                  for name, version in libraries]
    return json.dumps({
        "bomFormat": "CycloneDX", "specVersion": "1.5", "version": 1,
        "metadata": {"component": {"type": "application", "bom-ref": product, "name": product,
                                   "version": product_version, "licenses": [{"license": {"id": "Apache-2.0"}}]}},
        "components": components,
        "dependencies": [{"ref": product, "dependsOn": [component["bom-ref"] for component in components]}],
    }, indent=2)


def validate(document: str) -> None:
    version = importlib.import_module("cyclonedx.schema").SchemaVersion.V1_5
    error = importlib.import_module("cyclonedx.validation.json").JsonStrictValidator(version).validate_str(document)
    if error:
        sys.exit(f"invalid CycloneDX document: {error}")


def main() -> None:
    match sys.argv[1:]:
        case ["check", available]:
            versions = source_versions(Path(available).read_text(encoding="utf-8"))
            sys.exit("\n".join(find_outdated(read_libraries(), versions)) or None)
        case ["sbom", name, version]:
            print(bill_of_materials(name, version, read_libraries()))
        case ["validate"]:
            validate(sys.stdin.read())
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
