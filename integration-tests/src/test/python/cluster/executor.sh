#!/usr/bin/env bash
# Stands in for an executor's java, and gives it a machine of its own: a private folder in place of $CLUSTER_ROOT, with
# only $CLUSTER_ROOT/shared mounted into it. As on real machines, tmp and home have the driver's paths but not its files.
set -euo pipefail

[[ $* =~ --executor-id\ ([0-9]+) ]]
id=${BASH_REMATCH[1]}
disk=$(mktemp -d "$CLUSTER_ROOT/executors/$id-XXXX")
mkdir -p "$disk"/{shared,tmp,home,spark,"work/$id"}
cp -P "$CLUSTER_ROOT"/spark/{bin,jars,python} "$disk/spark/"

# Spark speculates only on another host, and reads the blocks of its own host straight from the disk.
arguments=("$@")
for i in "${!arguments[@]}"; do
  [[ ${arguments[i]} != --hostname ]] || arguments[i + 1]=127.0.0.$((2 + id % 250))
done

unset SPARK_EXECUTOR_DIRS
exec unshare -rm sh -ec '
  mount --rbind "$CLUSTER_ROOT/shared" "$1/shared"
  mount --rbind "$1" "$CLUSTER_ROOT"
  cd "$CLUSTER_ROOT/work/$2"
  shift 2
  exec "$CLUSTER_JAVA" "$@"' sh "$disk" "$id" "${arguments[@]}"
