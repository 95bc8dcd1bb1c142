#!/usr/bin/env bash
# Lists this process's GPUs for Spark (spark.executor.resource.gpu.discoveryScript); none without an NVIDIA driver.
gpus=$(nvidia-smi --query-gpu=index --format=csv,noheader 2>/dev/null) || gpus=
if [[ -n $gpus && -v CUDA_VISIBLE_DEVICES ]]; then
  # CUDA renumbers the visible devices and stops at the first invalid one, whereas nvidia-smi lists all GPUs.
  visible=$(tr , '\n' <<<"$CUDA_VISIBLE_DEVICES" | sed -E '/^ *(-.*|NoDevFiles)?$/,$d' | wc -l)
  gpus=$(seq 0 $((visible - 1)))
fi
printf '{"name": "gpu", "addresses": [%s]}\n' "$(printf %s "$gpus" | sed 's/.*/"&"/' | paste -sd,)"
