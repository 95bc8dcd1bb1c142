"""The speed comparison with TRL, on a tiny model. Both sides must do the same work; nothing here depends on their times."""

import json
import runpy
import sys

import pytest
import yaml

from parity.rows import CORPUS
from support.chat_models import QWEN3
from support.cli import ROOT, SPARK, from_jsonl, run

BENCHMARKS = ROOT / "integration-tests/benchmarks"


@pytest.fixture(scope="module")
def model(tmp_path_factory):
    return QWEN3.save_policy(tmp_path_factory.mktemp("benchmark"), CORPUS)


def test_the_script_measures_both_sides(model, tmp_path):
    shorter = ["steps=2", "problems=1", "sampler.settings={min-tokens: 3, max-tokens: 3}"]
    options = ["--model", model, "--set=engine.shards=1", *(f"--set=phases.grpo.{key}" for key in shorter)]

    report = json.loads(
        run(sys.executable, BENCHMARKS / "against_trl.py", "full", *options, cwd=tmp_path, OMP_WAIT_POLICY="passive")
    )

    ours, theirs = report["waggle"], report["trl"]["{}"]
    for side in (ours, theirs):
        assert side["step_seconds"][1:] == [side["seconds"]]
        assert side["completion_tokens"] == 3
        assert 0.1 < side["peak_gib"] < 4
    assert report["speedup"] == round(theirs["seconds"] / ours["seconds"], 2)


@pytest.mark.parametrize(("name", "layer"), [("lora", "Linear"), ("qlora", "Linear4bit")])
def test_trl_follows_the_lora_recipes(waggle, model, tmp_path, name, layer):
    workload = runpy.run_path(str(BENCHMARKS / "against_trl.py"))["WORKLOADS"][name]
    options = [f"--set={key}" for key in (f"models.policy.path={model}", "phases.grpo.steps=1", *workload.overrides)]
    waggle("train", workload.recipe, "--run", tmp_path / "run", *options, *SPARK)
    recipe, out = yaml.safe_load((tmp_path / "run/recipe.yaml").read_text()), tmp_path / "trl.jsonl"

    trainer = runpy.run_path(str(BENCHMARKS / "trl_steps.py"))["train"](recipe, {}, out)

    projection = trainer.model.get_base_model().model.layers[0].mlp.down_proj
    assert (type(projection.base_layer).__name__, projection.r["default"]) == (layer, 16)
    assert trainer.args.generation_batch_size == 4
    assert [step["completions/mean_length"] for step in from_jsonl(out.read_text())] == [8]
