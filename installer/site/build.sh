#!/bin/sh
# Builds the manual as a website with search in DIRECTORY/html, and fails on a broken link.
#
#   installer/site/build.sh [DIRECTORY]      build-site by default
#
# The first run installs MkDocs Material into DIRECTORY/tools with pip; the exit code is 3 if that fails.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "${1:-build-site}"
out=$(cd "${1:-build-site}" && pwd)
python=${PYTHON:-python3}

if ! cmp -s "$here/requirements.txt" "$out/tools/requirements.txt"; then
    "$python" -m pip install --quiet --upgrade --no-compile --target "$out/tools" -r "$here/requirements.txt" || exit 3
    cp "$here/requirements.txt" "$out/tools"
fi
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT
"$python" "$here/stage.py" "$here/../.." "$stage"
PYTHONPATH=$out/tools "$python" -m mkdocs build --config-file "$stage/mkdocs.yml" --site-dir "$out/html"
echo "To view the site: $python -m http.server --bind 127.0.0.1 --directory '$out/html'"
