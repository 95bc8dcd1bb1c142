#!/usr/bin/env bash
# Decommissions an executor (spark.kubernetes.decommission.script): the JVM migrates its blocks, and the pod waits for it to exit.
for process in /proc/[0-9]*; do
  read -r name 2>/dev/null <"$process/comm" || continue
  if [[ $name == java ]] && grep -q KubernetesExecutorBackend "$process/cmdline"; then
    kill -s PWR "${process#/proc/}" && tail --pid="${process#/proc/}" -f /dev/null
  fi
done
