"""The scripts that the documentation names. Those for GPUs run on the CPU."""

import json
import os
import re
import sys
from pathlib import Path

import pyspark

from support.cli import ROOT, SPARK, from_jsonl, run, to_jsonl

GPU_CHECK = "integration-tests/gpu/script.py"
GPU_LAUNCHES = "integration-tests/gpu/launches.py"
GPU_GENERAL_DECODING = "integration-tests/gpu/general_decoding.py"
GPU_MEMORY = "integration-tests/gpu/memory.py"
GPU_DISCOVERY = "deploy/gpus.sh"
SPARK_SUBMIT = "deploy/spark-submit.sh"
REWARD_AGAINST_KL = "integration-tests/benchmarks/reward_against_kl.py"
CUMULATIVE_REWARD = "integration-tests/benchmarks/cumulative_reward.py"
SHOP = "recipes/data/shop/generate.py"
NOT_RUN_HERE = {
    "recipes/ifeval/prepare.py": "python/tests/test_ifeval.py runs it",
    "recipes/ifeval/score.py": "python/tests/test_ifeval.py runs it",
    "integration-tests/benchmarks/sentiment_export.py": "end_to_end/test_sentiment.py runs it",
    "integration-tests/benchmarks/sentiment_speed.py": "a timing that needs an idle machine",
    "deploy/wheel.sh": ".ci/run builds the package for python/tests with it",
    "deploy/base.sh": "needs root and Docker",
    "integration-tests/benchmarks/against_trl.py": "parity/test_benchmark.py runs it",
    "integration-tests/benchmarks/aggregation.py": "a timing that needs an idle machine",
    "integration-tests/benchmarks/diffusion_step.py": "a timing that needs an idle machine",
    "integration-tests/benchmarks/generation.py": "a timing that needs an idle machine",
    "integration-tests/benchmarks/python_reward.py": "a timing that needs an idle machine",
    "integration-tests/benchmarks/tool_step.py": "a timing that needs an idle machine",
}


def test_every_documented_script_is_accounted_for():
    pages = [*ROOT.glob("*.md"), *(page for folder in ("docs", "deploy", "helm") for page in (ROOT / folder).rglob("*.md"))]
    text = "\n".join(page.read_text(encoding="utf-8") for page in pages)
    files = {name for name in re.findall(r"\w[\w/-]*\.(?:py|sh)\b", text) if (ROOT / name).is_file()}
    scripts = {name for name in files if re.search(rb"\A#!|\nif __name__ ==", (ROOT / name).read_bytes())}

    assert scripts == {
        SHOP,
        GPU_CHECK,
        GPU_LAUNCHES,
        GPU_GENERAL_DECODING,
        GPU_MEMORY,
        GPU_DISCOVERY,
        SPARK_SUBMIT,
        REWARD_AGAINST_KL,
        CUMULATIVE_REWARD,
        *NOT_RUN_HERE,
    }


def test_the_gpu_script_checks_and_times_the_engine(tmp_path):
    options = ("--device", "cpu", "--model", "tiny", "--rows", "8", "--places", "64")
    float32, bfloat16, decode, train = run(sys.executable, ROOT / GPU_CHECK, *options, cwd=tmp_path).splitlines()

    for line, tolerance in ((float32, 0), (bfloat16, 0.05)):
        scores, gradient = map(float, re.search(r"scores off by (\S+), gradient by (\S+);", line).groups())
        assert scores <= tolerance and gradient <= tolerance
        assert line.endswith("[True, True, True]")
    assert re.fullmatch(r"decode tiny, .* tokens/s", decode)
    assert re.fullmatch(r"train tiny, .* tokens/s", train)


def test_a_decode_step_launches_20_kernels_a_layer_and_synchronises_once(tmp_path):
    counts = json.loads(run(sys.executable, ROOT / GPU_LAUNCHES, "--layers", "2", "--rows", "8", cwd=tmp_path))

    assert (counts["kernels_per_layer"], counts["waits"]) == (20, 1)


def test_the_simulated_gpu_rejects_what_graph_capture_forbids():
    program = """
import pytest, torch
from sim.device import ASKED, OnDevice, install
install()
x = OnDevice(torch.ones(2, 2))
ASKED.capturing = True
x[:, -1].fill_(0)
for statement in ("x[:, -1] = 0", "x.copy_(torch.ones(2, 2), non_blocking=True)", "torch.ops.aten.nonzero(x)"):
    with pytest.raises(RuntimeError, match="not permitted during graph capture"):
        exec(statement)
"""
    run(sys.executable, "-B", "-c", program, cwd=(ROOT / GPU_LAUNCHES).parent)


def test_the_general_path_decodes_on_a_simulated_gpu_in_bfloat16(tmp_path):
    result = json.loads(run(sys.executable, ROOT / GPU_GENERAL_DECODING, cwd=tmp_path))

    assert result["waits"] == 1
    assert 0 < result["difference"] < 0.02


def gpu_memory(options, cwd):
    results = from_jsonl(run(sys.executable, ROOT / GPU_MEMORY, *options.split(), cwd=cwd))
    for result in results:
        assert 0 < result["peak_gib"] <= result["planned_gib"], result
    return results


def test_one_long_completion_among_short_ones_stays_within_the_gpu_plan(tmp_path):
    (result,) = gpu_memory("--shape qwen2.5-0.5b --prompt 50 --completions 1x512,159x40", tmp_path)

    # At least each layer's float32 input and one chunk of logits.
    assert result["peak_gib"] > 4 * (24 * 6762 * 896 + 1024 * 151936) / 2**30
    assert result["planned_gib"] <= min(14, 2 * result["peak_gib"])
    assert result["micro_batches"] == 1


def test_7b_with_lora_fits_80_gb_even_without_gradient_checkpointing(tmp_path):
    (result,) = gpu_memory("--shape qwen2.5-7b --lora --prompt 191 --completions 1x8000 --no-gradient-checkpointing", tmp_path)

    assert 2 * 7.6e9 < result["weights_and_gradients_gib"] * 2**30 < 0.9 * 80e9 - result["planned_gib"] * 2**30


def test_a_70b_base_in_nf4_streams_through_24_gb(tmp_path):
    (result,) = gpu_memory("--lora --shape llama3-70b --layers 5 --quantization nf4 --offload base --gpu-gib 24", tmp_path)

    # The other 75 layers add only their adapters, at up to 12 bytes a value.
    assert result["total_gib"] + 75 * 12 * 16 * 161_792 / 2**30 <= 0.9 * 24
    assert 0 < result["weights_and_gradients_gib"] - 2 * 2 * 128_256 * 8192 / 2**30 < 0.2


def test_quantized_bases_stay_within_the_gpu_plan_on_both_paths(tmp_path):
    options = "--lora --quantization nf4 --shape qwen2.5-32b,gemma2-2b --layers 3 --micro-batch-tokens 128 --slots 4 --gpu-gib 80"

    # With so few tokens, the expanded matrices matter more than the activations.
    assert [result["offload"] for result in gpu_memory(f"{options} --no-gradient-checkpointing", tmp_path)] == ["none"] * 2


def test_extreme_and_random_lengths_stay_within_the_gpu_plan_on_both_paths(tmp_path):
    shapes = "qwen3-0.6b,gemma2-2b,qwen3.5-0.8b,deberta-v3-base"
    # With small chunks of logits, the layers set the peak.
    results = gpu_memory(f"--shape {shapes} --layers 1 --micro-batch-tokens 4096 --head-chunk-tokens 256 --sweep 8", tmp_path)

    assert len(results) == 4 * 8


def test_gpu_discovery_lists_the_visible_devices(tmp_path, tmp_path_factory):
    nvidia_smi = tmp_path_factory.mktemp("bin") / "nvidia-smi"
    nvidia_smi.write_text("#!/bin/sh\nseq 0 3\n")
    nvidia_smi.chmod(0o755)

    output = run(ROOT / GPU_DISCOVERY, cwd=tmp_path, PATH=f"{nvidia_smi.parent}:{os.environ['PATH']}", CUDA_VISIBLE_DEVICES="1,3")

    assert json.loads(output) == {"name": "gpu", "addresses": ["0", "1"]}


def test_reward_against_kl_averages_over_seeds(tmp_path):
    for seed, reward in ((1, 0.5), (2, 0.7)):
        metrics = {"mean-score": reward, "sequence-kl": 10 * reward, "perplexity": 60}
        line = {"step": 5} | {f"eval/held-out/{name}": value for name, value in metrics.items()}
        (tmp_path / f"raft-seed-{seed}").mkdir()
        (tmp_path / f"raft-seed-{seed}/metrics.jsonl").write_text(json.dumps(line))

    table = run(sys.executable, ROOT / REWARD_AGAINST_KL, tmp_path, cwd=tmp_path)

    assert table.splitlines()[2:] == ["| raft | 5 | 0.60 ± 0.10 | 6.0 ± 1.0 | 60 ± 0 |"]


def test_cumulative_reward_sums_over_nodes_and_rounds(tmp_path):
    line = {"reward/mean": 0.25, "node/a/reward/mean": 0.5, "node/b/reward/mean": 0, "eval/held-out/pass@1": 0.125}
    for arm, more in (("8-0", {}), ("4-4", {"exchange/training_reward": 0.5})):
        (tmp_path / f"{arm}-seed-1").mkdir()
        (tmp_path / f"{arm}-seed-1/metrics.jsonl").write_text(to_jsonl([line | more] * 3))

    table = run(sys.executable, ROOT / CUMULATIVE_REWARD, tmp_path, cwd=tmp_path)

    assert table.splitlines()[2:] == ["| 8-0 | 0.125 | 1.5 | 1.5 |", "| 4-4 | 0.125 | 1.5 | 3.0 |"]


def test_spark_submit_trains_a_recipe(tmp_path):
    recipe = Path(__file__).with_name("sums.yaml")
    options = (*SPARK, "--driver-java-options", "-XX:TieredStopAtLevel=1")
    run(ROOT / SPARK_SUBMIT, *options, recipe, cwd=tmp_path, SPARK_HOME=pyspark.__path__[0], SPARK_LOCAL_IP="127.0.0.1")

    assert (tmp_path / "runs/sums/checkpoints/step-000002/policy/model.safetensors").is_file()


def test_the_shop_data_is_what_its_generator_writes(tmp_path):
    (tmp_path / "generate.py").write_bytes((ROOT / SHOP).read_bytes())

    run(sys.executable, "generate.py", cwd=tmp_path)

    for name in ("customers.csv", "orders.csv", "questions.jsonl"):
        assert (tmp_path / name).read_bytes() == (ROOT / SHOP).with_name(name).read_bytes()
