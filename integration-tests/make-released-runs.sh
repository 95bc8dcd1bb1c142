#!/usr/bin/env bash
# Lets the build of a release make the runs that ReleasedRunsIT resumes, and stores them under its commit.
#
#   integration-tests/make-released-runs.sh CHECKOUT [in-sft] [in-grpo] [series] [chat] [bfloat16] [tuned]
#
# CHECKOUT is a clean clone at the release's commit. The default is all six. The last three have recipes of their own,
# and go to the folder COMMIT_NAME. A recipe.yaml or series.yaml that a folder already has replaces the common one.
set -euo pipefail

checkout=$(cd "${1:?Missing value: CHECKOUT}" && pwd)
shift
(($#)) || set -- in-sft in-grpo series chat bfloat16 tuned
released=$(cd "$(dirname "$0")/src/test/resources/released" && pwd)
commit=$(git -C "$checkout" rev-parse --short=8 HEAD)
# Runs record absolute paths. The test replaces this one in its copies.
work=/tmp/waggle-release

die() {
  printf '%s\n' "$1" >&2
  exit 1
}

waggle() { # becomes the Java process, so call it in a subshell
  cd "$work"
  exec "$checkout/waggle" "$@" --master 'local[2]'
}

# Works on the folder $1 from now on, whose file $2 is by default the common recipe $3.
use_recipe() {
  stored=$released/$1
  made=$work/$1
  mkdir -p "$made" "$stored"
  [[ -f $stored/$2 ]] || cp "$released/$3" "$stored/$2"
  cp "$stored/$2" "$made/$2"
}

# Stores what the run in $1 reached, in the folder $2.
store_result() {
  local checkpoints=("$1"/checkpoints/step-*)
  mkdir -p "$stored/$2"
  cp "${checkpoints[-1]}/policy/model.safetensors" "$1/metrics.jsonl" "$stored/$2"
}

# Leases name this machine, and a report is large and can be written again.
store() {
  rm -rf "${stored:?}/$1"
  cp -R "$made/$1" "$stored/$1"
  find "$stored/$1" \( -name lease -o -name report.html \) -prune -exec rm -r {} +
}

finish_once() {
  [[ ! -d $made/finished ]] || return 0
  (waggle train "$made/recipe.yaml" --run "$made/finished")
  store_result "$made/finished" finished
}

# Sends the run $1 SIGTERM after step $2, of its trial $3 if it is tuned. The step at work may still end.
interrupt() {
  local run=$made/$1 watched=$made/$1${3:+/trials/$3} driver checkpoints
  finish_once
  waggle train "$made/recipe.yaml" --run "$run" &
  driver=$!
  until grep -qs "\"step\":$2," "$watched/metrics.jsonl"; do
    kill -0 "$driver" || die "The run ended before step $2"
    sleep 0.01
  done
  kill "$driver"
  wait "$driver" || (($? == 143))
  checkpoints=("$watched"/checkpoints/step-*)
  ((10#${checkpoints[-1]##*-} <= $2 + 1)) || die "The run stopped too late, at ${checkpoints[-1]}: try again"
  store "$1"
}

# A CPU without bfloat16 instructions computes in float32, and so samples other tokens.
finish_without_instructions() {
  (ONEDNN_MAX_CPU_ISA=AVX2 waggle train --resume "$made/in-grpo")
  store_result "$made/in-grpo" finished-without-instructions
}

# The stored series has seen the first day only. Its result is that of the second.
series() {
  use_recipe "$commit" series.yaml series.yaml
  mv "$work/sums/day=2" "$work/later"
  (waggle scheduled "$made/series.yaml" --series "$made/series")
  store series
  mv "$work/later" "$work/sums/day=2"
  (waggle scheduled "$made/series.yaml" --series "$made/series" --always-zero)
  store_result "$made/series/runs/000002" continued
}

mkdir "$work"
trap 'rm -rf "$work"' EXIT
cp -R "$released/model" "$released/chat-model" "$released/sums" "$work"
for kind in "$@"; do
  case $kind in
    in-sft) use_recipe "$commit" recipe.yaml recipe.yaml; interrupt in-sft 4 ;;
    in-grpo) use_recipe "$commit" recipe.yaml recipe.yaml; interrupt in-grpo 14 ;;
    chat) use_recipe "${commit}_chat" recipe.yaml chat.yaml; interrupt in-sft 4 ;;
    bfloat16) use_recipe "${commit}_bfloat16" recipe.yaml bfloat16.yaml; interrupt in-grpo 14; finish_without_instructions ;;
    tuned) use_recipe "${commit}_tuned" recipe.yaml tuned.yaml; interrupt among-trials 13 trial-1 ;;
    series) series ;;
    *) die "Invalid run: $kind (must be in-sft, in-grpo, series, chat, bfloat16 or tuned)" ;;
  esac
done
