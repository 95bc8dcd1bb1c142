"""The paged KV cache: its attention, what it reads, full pools, and its check of itself. `pytest -s` prints figures."""

import random

import pytest

from gpu.comparison import assert_consistent_in_bfloat16, completions
from gpu.emulator.gpus import REAL, Gpus
from gpu.emulator.log import Log
from gpu.machine import machine
from gpu.recipes import WIDE, rl
from gpu.scripted import printed_by
from gpu.workload import Setup

# A token's keys take 2 KiB, so 1 MiB has 15 pages of 32 tokens. The 12 sequences of a step end with two each.
MODEL = WIDE | {"hidden-size": 512, "intermediate-size": 64, "max-positions": 64, "init-std": 0.05}
TOKENS = 32


def crowded(method="grpo", **sampler):
    sampler["settings"] = {"min-tokens": TOKENS, "max-tokens": TOKENS}
    return rl(method, models={"policy": MODEL}, sampler=sampler, phase={"steps": 1}, engine={"slots": 12, "kv-cache-mib": 1})


@pytest.mark.slice
def test_paged_attention_equals_dense_attention_and_reads_little_more_than_the_live_keys(tmp_path):
    found = printed_by("page_cases.py", tmp_path)

    assert all(error < 4 * 2**-8 for error in found["errors"] + [case["error"] for case in found["long"]]), found
    steps = [call for call in Log(tmp_path).take().calls if call.launches][-len(found["long"]) :]
    ratios = [step.traffic_bytes / case["live bytes"] for step, case in zip(steps, found["long"], strict=True)]
    print("bytes over those of the live keys:", ratios)
    assert all(1 < ratio <= 1.15 for ratio in ratios)


@pytest.mark.slice
@pytest.mark.real_gpu
def test_a_full_pool_cuts_no_sequence_and_a_repeated_run_samples_the_same_tokens(capturing):
    first, second = (assert_consistent_in_bfloat16(capturing, crowded()) for _ in range(2))

    assert REAL or first.outcome.counts.of("append").calls, "an evicted sequence is computed again"
    assert REAL or first.outcome.counts.of("replay_step").calls
    assert [len(row["completion_tokens"]) for row in completions(first)] == [TOKENS] * 12
    assert completions(first) == completions(second)
    assert first.weights == second.weights


@pytest.mark.real_gpu
def test_searches_wait_for_pages(capturing):
    recipe = crowded("raft", type="fk-steering", every=29)
    recipe["phases"][0] |= {"problems": 2, "allocator": 2}

    run = assert_consistent_in_bfloat16(capturing, recipe)

    assert REAL or run.outcome.counts.of("append").calls


def test_a_gpu_that_reads_pages_wrongly_trains_with_the_plain_cache_and_fails_the_self_test(tmp_path, capfd):
    with machine(Gpus(), tmp_path) as faulty:
        (faulty.log.folder / "skipped-page").touch()
        run = assert_consistent_in_bfloat16(faulty, crowded(), gpu=0)
        doctor = faulty.on_spark("doctor", "--run", tmp_path / "run")

    assert len(run.outcome.counts.of("check_pages").calls) == 1
    assert run.outcome.counts.of("empty_cache").calls
    assert not run.outcome.counts.of("empty_pages").calls
    assert "The paged KV cache is disabled on GPU 0" in capfd.readouterr().err
    assert "GPU 0, bfloat16: wrong result of attention on scattered pages" in doctor.out


def test_the_cache_of_qwen3_8b_on_80_gb_decodes_at_least_32_long_sequences_at_once(tmp_path):
    """Only the lengths decide the schedule, so a tiny model takes the slots and the tokens that GpuFitTest finds in the plan."""
    slots, cached, prompt, longest = 84, 355_000, 256, 32768
    draw = random.Random(0)
    lengths = [min(longest - prompt, round(draw.lognormvariate(0, 0.8) * longest / 4)) for _ in range(256)]

    with machine(Gpus(values=False, graphs=True), tmp_path) as gpu, Setup("tiny", 1, context=longest).open(gpu) as workload:
        batches, counts = workload.sample(slots, cached, prompt, lengths)
        refilling, overall = batches.whileRefilling(), batches.overall()

    print(f"sequences a step: {refilling:.1f} while others wait, {overall:.1f} overall")
    print(counts.table())
    assert refilling >= 32
