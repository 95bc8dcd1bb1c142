"""Runs the manual's Python examples, with a tiny model, two steps and short completions."""

import re
from pathlib import Path

import pytest
import waggle

ROOT = Path(__file__).parents[2]
TINY_MODEL = ROOT / "driver/src/test/resources/reward-models/base"


def example(page, marker):
    blocks = re.findall(r"```python\n(.*?)```", (ROOT / page).read_text(encoding="utf-8"), re.DOTALL)
    (block,) = [block for block in blocks if marker in block]
    return block


def shortened(code, folder):
    code = re.sub(r'model="[^"]+"', f'model="{TINY_MODEL}", output_dir="{folder}/run"', code)
    code = re.sub(r"max_completion_length=\d+,", "", code)
    return re.sub(r"\bsteps=\d+", "steps=2, max_completion_length=8", code).replace('save("', f'save("{folder}/')


@pytest.mark.slice
def test_the_readme_trains_on_a_reward_function(spark, tmp_path, capsys):
    names = {"__name__": "__main__"}
    exec(shortened(example("README.md", "waggle.Grpo"), tmp_path), names)

    rows = names["model"].rollouts.collect()
    assert len(rows) == 2 * 4 * 8
    assert [row.rewards["concise"] for row in rows] == [-abs(len(row.completion) - 20) for row in rows]
    assert "prediction" in capsys.readouterr().out
    assert (tmp_path / "models/concise/model.safetensors").is_file()


def test_the_migration_guide_trains_on_a_verl_dataset_and_reward(spark, tmp_path):
    def compute_score(data_source, solution_str, ground_truth, extra_info):
        return len(data_source) + len(solution_str) + int(ground_truth) - extra_info["index"]

    dataset = spark.createDataFrame(
        [("sums", [("system", "Add."), ("user", f"{n}+1")], (str(n + 1),), (n,)) for n in range(12)],
        "data_source string, prompt array<struct<role: string, content: string>>, "
        "reward_model struct<ground_truth: string>, extra_info struct<index: int>",
    )
    names = {"__name__": "__main__", "waggle": waggle, "dataset": dataset, "compute_score": compute_score}
    exec(example("docs/guides/trl.md", "compute_score"), names)
    exec(shortened(example("docs/guides/trl.md", "waggle.Grpo"), tmp_path), names)

    assert {row.reward - len(row.completion) for row in names["model"].rollouts.collect()} == {5}


@pytest.mark.slice
def test_the_agents_guide_trains_with_a_tool(spark, tmp_path, capsys):
    names = {"__name__": "__main__"}
    exec(shortened(example("docs/guides/agents/README.md", "waggle.Grpo"), tmp_path), names)

    assert names["agent"].turns.where("turn = 1").count() == 2 * 2 * 8
    assert "prediction_episode" in capsys.readouterr().out

    exec(
        shortened(example("docs/guides/agents/README.md", "waggle.Sft"), tmp_path).replace(" max_completion_length=8,", ""), names
    )
    assert [row.loss > 0 for row in names["warm"].metrics.collect()] == [True, True]


@pytest.mark.slice
def test_the_trl_guide_trains_an_adapter(spark, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    code = example("docs/guides/trl.md", "waggle.trl").replace("HuggingFaceTB/SmolLM2-135M-Instruct", str(TINY_MODEL))
    names = {"__name__": "__main__"}
    exec(code.replace("range(20)", "range(2)"), names)

    assert names["trainer"].state.global_step == 2
    assert (tmp_path / "out/adapter_model.safetensors").is_file()
