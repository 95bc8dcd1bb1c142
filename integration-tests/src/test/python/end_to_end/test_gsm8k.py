"""SmolLM2-135M-Instruct with LoRA does SFT and then GRPO on a hub folder, rewarded by `math` and a reward model from TRL."""

from dataclasses import dataclass
from pathlib import Path

import pytest
from datasets import Dataset
from pyarrow import parquet
from trl import RewardConfig, RewardTrainer

from support.chat_models import CHATML_PAD_EOS
from support.cli import SPARK, Row, SharedJvm, from_jsonl
from support.reference import classifier_logits, trainer_settings

PROBLEMS = from_jsonl((Path(__file__).parent / "gsm8k" / "excerpt.jsonl").read_text(encoding="utf-8"))
TRAIN, TEST = PROBLEMS[:8], PROBLEMS[8:]

# Each phase takes as many rows as both splits have together, so pooled splits would put every test row into training.
# Lanes have one thread each, because threads that wait for each other are many times slower on a busy machine.
RECIPE = """
models: {policy: {adapter: lora}}
rewards: {correct: math, quality: {type: model}}
evaluators: {held-out: {type: pass-at-k, channel: correct, problems: 4, samples: 1, sampling: {max-tokens: 4}}}
engine: {lanes: 2, threads-per-lane: 1, rollout-lanes: 2, threads-per-rollout-lane: 1, gradient-checkpointing: false}
phases:
  - {type: sft, steps: 3, batch-size: 4}
  - {type: grpo, steps: 2, problems: 6, allocator: 2, sampler: {settings: {max-tokens: 12}}}
"""


@dataclass(frozen=True)
class Job:
    output: str
    metrics: list[Row]
    rollouts: list[Row]
    examples: list[Row]


def chat(question: str, completion: str) -> list[Row]:
    return [{"role": "user", "content": question}, {"role": "assistant", "content": completion}]


@pytest.fixture(scope="module")
def hub_folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("gsm8k")
    (folder / "README.md").write_text("# GSM8K\n")
    for split, rows in (("train", TRAIN), ("test", TEST)):
        Dataset.from_list(rows).to_parquet(folder / "main" / f"{split}-00000-of-00001.parquet")
    return folder


@pytest.fixture(scope="module")
def reward_model(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A tiny model with a vocabulary of its own, trained to prefer a worked solution to a refusal."""
    folder = tmp_path_factory.mktemp("reward-model")
    base = CHATML_PAD_EOS.save_policy(folder / "base", [text for row in TRAIN for text in row.values()])
    pairs = [{"chosen": chat(row["question"], row["answer"]), "rejected": chat(row["question"], "No idea.")} for row in TRAIN]
    config = RewardConfig(**trainer_settings(folder / "trained", len(pairs)))
    trainer = RewardTrainer(model=str(base), args=config, train_dataset=Dataset.from_list(pairs))
    trainer.train()
    trainer.save_model()
    return folder / "trained"


@pytest.fixture(scope="module")
def job(waggle: SharedJvm, smollm2: Path, hub_folder: Path, reward_model: Path, tmp_path_factory: pytest.TempPathFactory) -> Job:
    folder = tmp_path_factory.mktemp("job")
    recipe, run, examples = folder / "gsm8k.yaml", folder / "run", folder / "examples.jsonl"
    recipe.write_text(RECIPE)
    models = ("--set", f"models.policy.path={smollm2}", "--set", f"rewards.quality.model={reward_model}")
    arguments = (recipe, "--data", hub_folder, *models, *SPARK)
    waggle("check", *arguments, "--examples", examples, "--example-count", str(len(PROBLEMS)))
    output = waggle("train", *arguments, "--run", run)
    rollouts = [row for file in run.glob("rollouts/*/*.parquet") for row in parquet.ParquetFile(file).read().to_pylist()]
    return Job(output, from_jsonl((run / "metrics.jsonl").read_text()), rollouts, from_jsonl(examples.read_text()))


def test_every_step_of_both_phases_has_a_gradient(job):
    assert [step["phase"] for step in job.metrics if step["grad_norm"] > 0] == ["sft"] * 3 + ["grpo"] * 2


def test_the_rewards_in_the_table_equal_transformers_scores(job, reward_model):
    expected = classifier_logits(reward_model, [chat(row["prompt"], row["completion"]) for row in job.rollouts])[:, 0]
    channels = [dict(row["rewards"]) for row in job.rollouts]

    assert len(channels) == 24
    assert expected.std() > 0.05
    assert [rewards["quality"] for rewards in channels] == pytest.approx(expected.tolist(), abs=1e-3)
    assert [row["reward"] for row in job.rollouts] == pytest.approx([each["correct"] + each["quality"] for each in channels])


def test_math_compares_with_the_final_answer_of_a_solution(job, waggle):
    answers = {row["prompt"]: row["answer"] for row in job.rollouts}
    rows = [
        {"answer": answers[row["question"]], "completion": f"The answer is {int(row['answer'].split('####')[1]) + error}."}
        for row in TRAIN
        for error in (0, 1)
    ]

    assert [row["reward"] for row in from_jsonl(waggle("reward", "math", rows=rows))] == [1, 0] * len(TRAIN)


def test_no_held_out_row_is_trained_on(job):
    sft = "".join(example["text"] for example in job.examples if example["phase"] == "sft")

    assert "12 rows: 8 to train on, 4 held out" in job.output
    assert [row for row in PROBLEMS if row["question"] in sft] == TRAIN
    assert [row for row in PROBLEMS if row["answer"] in sft] == TRAIN
    assert {row["prompt"] for row in job.rollouts} == {row["question"] for row in TRAIN}
