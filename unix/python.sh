#!/bin/sh
# Runs the Python of the tests, which can import their harness.
#
#   unix/python.sh -m pytest tests/feed
#
# `unix/setup-debian.sh test` creates an environment with the version in .python-version and the packages in
# tests/requirements.txt.  Without it, the distribution's Python runs, which is enough for the default tests.
python=${XDG_CACHE_HOME:-$HOME/.cache}/paddock/python/bin/python3
[ -x "$python" ] || python=/usr/bin/python3
PYTHONPATH=$(cd "$(dirname "$0")/.." && pwd)/tests${PYTHONPATH:+:$PYTHONPATH} exec "$python" "$@"
