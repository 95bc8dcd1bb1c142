#!/usr/bin/env bash
# Builds the Python package, with all dependencies except PySpark and Java, and prints the path of the wheel:
#   pip install "$(deploy/wheel.sh)"
# It builds this checkout, or the source that its argument names, such as git+URL@COMMIT.
set -euo pipefail

root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
out=$root/python/dist

rm -rf "$out"
python3 -m pip wheel -q --no-deps -w "$out" "${1:-$root}" >&2
echo "$out"/*.whl
