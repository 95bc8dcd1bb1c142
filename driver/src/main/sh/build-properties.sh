#!/bin/sh
# Writes the version and the commit of a build, which org.waggle.driver.spark.Release reads.
#   build-properties.sh CHECKOUT VERSION FILE
set -eu

commit=unknown
# Without this test, a source archive would get the commit of any repository that it is unpacked in.
if [ -e "$1/.git" ]; then
  commit=$(git -C "$1" describe --always --dirty --abbrev=40 --exclude='*' 2>/dev/null) || commit=unknown
fi

text=$(printf 'version=%s\ncommit=%s' "$2" "$commit")
# A file that is written again makes Maven rebuild every plugin.
if [ "$text" != "$(cat "$3" 2>/dev/null)" ]; then
  mkdir -p "$(dirname "$3")"
  echo "$text" >"$3"
fi
