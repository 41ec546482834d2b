"""builds.py -- rejects a comparison of Paddock builds that were compiled with different flags."""
import re
import sys
from pathlib import Path


def flags_of(server):
    """The settings that affect the generated code, from the CMake cache of the build directory that has bin/SERVER."""
    cache = Path(server).resolve().parent.parent / "CMakeCache.txt"
    if not cache.exists():
        sys.exit("cannot compare %s with another build: there is no %s to read its compiler flags from" % (server, cache))
    values = dict(re.findall(r"^(\w+):\w+=(.*)$", cache.read_text(), re.M))
    names = ("CMAKE_C_COMPILER", "CMAKE_C_FLAGS", "CMAKE_C_FLAGS_" + values.get("CMAKE_BUILD_TYPE", "").upper(), "ZK_SANITIZE")
    words = {word for name in names for word in values.get(name, "").split() if not word.startswith("-ffile-prefix-map=")}
    return words | ({"ZK_LTO"} if values.get("ZK_LTO", "").upper() in ("ON", "AUTO", "1", "TRUE", "YES") else set())


def require_same_flags(first, *others):
    """Exits unless the servers OTHERS were built like FIRST."""
    for other in others:
        differing = flags_of(first) ^ flags_of(other)
        if differing:
            sys.exit("%s and %s differ in their compiler flags: %s" % (first, other, " ".join(sorted(differing))))
