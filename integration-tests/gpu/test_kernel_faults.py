"""The emulator has the known faults of libtorch 2.7.1's kernels, and no result depends on them."""

import pytest

from gpu.comparison import BFLOAT16_ERROR, on_gpu
from gpu.emulator.gpus import REAL
from gpu.recipes import rl
from gpu.scripted import printed_by
from support.cli import ROOT

# With the turn's last token and the chat template, an observation makes an append of 65 tokens.
GAME = """
class Game:
    def reset(self, seed=0):
        return "Play.", {}

    def step(self, action):
        return "".join(str(7 * i * i % 10) for i in range(46)), len(action) % 2, False, False, {}
"""


@pytest.fixture(scope="module")
def found():
    return printed_by("kernel_fault_cases.py")


def test_the_emulator_has_the_faults(found):
    assert found["64 queries that share keys"] < 1e-5
    assert found["65 queries that share keys"] > 1
    assert found["sums fall"]


@pytest.mark.slice
@pytest.mark.parametrize("call", ["append", "prefill"])
def test_a_query_that_is_alone_in_its_block_reads_its_own_row_of_the_mask(found, call):
    assert found[f"{call} in float32"] < 1e-5
    # Four roundings of a value of about 2.
    assert found[f"{call} in bfloat16"] < 4 * 2**-7


@pytest.mark.slice
def test_a_token_that_a_filter_excludes_is_never_drawn(found):
    assert found["wrong draws"] == 0


@pytest.mark.parametrize(("precision", "tolerance"), [("float32", 1e-3), ("bfloat16", BFLOAT16_ERROR)])
@pytest.mark.real_gpu
def test_episodes_with_appends_of_65_tokens_sample_from_the_policy(computing, tmp_path, precision, tolerance):
    (tmp_path / "game.py").write_text(GAME)
    recipe = rl(
        model=ROOT / "driver/src/test/resources/reward-models/base",
        task="blank",
        environment={"type": "gym", "file": tmp_path / "game.py", "factory": "Game", "workers": 1, "threads": True},
        episodes={"max-turns": 2, "max-turn-tokens": 2},
        sampler={"settings": {"min-tokens": 2, "max-tokens": 600}},
        phase={"steps": 1, "problems": 2},
        engine={"precision": precision},
    )

    run = on_gpu(computing, recipe)

    assert REAL or run.outcome.counts.of("append").calls
    assert run.metrics[0]["sampling/logp_difference/max"] < tolerance
