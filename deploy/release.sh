#!/usr/bin/env bash
# Builds a release of the last commit into target/release: both wheels, the jars, the chart and their checksums.
#   deploy/release.sh [GIT REPOSITORY]      by default this checkout, which must have no uncommitted changes
set -euo pipefail

root=$(cd -P "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
repository=$(cd -P "${1:-$root}" && pwd)
out=$root/target/release

commit=$(git -C "$repository" rev-parse HEAD)
if (($# == 0)) && ! git -C "$root" diff --quiet HEAD; then
  echo 'waggle: Cannot build a release: the checkout has uncommitted changes (commit or stash them)' >&2
  exit 2
fi

source=git+$(python3 -c 'import pathlib, sys; print(pathlib.Path(sys.argv[1]).as_uri())' "$repository")@$commit
wheel=$("$root/deploy/wheel.sh" "$source")
version=$(basename "$wheel" | cut -d - -f 2)

rm -rf "$out"
mkdir -p "$out"
cd "$out"
cp "$wheel" .
python3 -m pip wheel -q --no-deps "$source#subdirectory=python/client" >&2

python3 -m zipfile -e "$wheel" unpacked
mv unpacked/waggle/jars/*.jar .
mv unpacked/waggle/log4j2.properties log4j2-waggle.properties
rm -r unpacked

git -C "$repository" archive --prefix=waggle/ -o "$out/waggle-$version.tgz" "$commit:helm/waggle"
git -C "$repository" archive "$commit" LICENSE NOTICE | tar -xf -
git -C "$repository" archive "$commit:config/licenses" | tar -xf -

checksum=(sha256sum)
command -v sha256sum >/dev/null || checksum=(shasum -a 256)
files=(*)
"${checksum[@]}" "${files[@]}" >SHA256SUMS
echo "$out"
