"""`fit`, `transform` and `score` in the cluster's session."""

import pytest
import torch
import transformers
import waggle
from peft import LoraConfig, PeftModel
from waggle.trl import GRPOConfig, GRPOTrainer

from cluster.cases import rollouts
from cluster.inputs import SALES

pytestmark = pytest.mark.usefixtures("inputs")

ROWS = 6


@pytest.fixture
def questions(spark):
    return spark.range(ROWS, numPartitions=2).selectExpr("concat('Question ', id) AS prompt", "string(id) AS completion")


@pytest.mark.slice
def test_fit_and_transform(questions, locally, shared):
    def number(prompts, **columns):
        return [int(prompt[-1]) for prompt in prompts]

    keys = {"steps": 1, "problems": ROWS, "num_generations": 2, "max_tokens": 4, "settings": {"task.held-out": 0}}
    rewards = [number, "plain.py", "random"]

    model = waggle.Grpo(model="acme/base", reward=rewards, **keys).fit(questions.select("prompt"), run=shared / "run")
    answers = model.transform(questions, max_tokens=4, precision="float32").collect()

    scored = [dict(row["rewards"]) for row in rollouts(shared / "run")]
    assert sorted((each["number"], each["plain"]) for each in scored) == [(n // 2, 83) for n in range(2 * ROWS)]
    assert len(answers) == ROWS
    for row in (answers[0], answers[-1]):
        expected = locally(
            "generate", shared / "run", f"--chat={row.prompt}", "--max-tokens=4", "--temperature=0", "--precision=float32"
        )
        assert row.answer.strip() == expected.strip()


def test_a_trl_script(questions, shared, models):
    def concise(completions, **columns):
        return [-len(completion) for completion in completions]

    args = GRPOConfig(shared / "trl", num_train_epochs=1, per_device_train_batch_size=24, max_completion_length=4)
    trainer = GRPOTrainer("acme/base", [concise], args, questions.select("prompt"), peft_config=LoraConfig(r=16))

    assert trainer.train().global_step == 2
    trainer.save_model()

    saved = PeftModel.from_pretrained(transformers.AutoModelForCausalLM.from_pretrained(models / "base"), shared / "trl")
    assert {bool(tensor.any()) for name, tensor in saved.named_parameters() if "lora_B" in name} == {True}


def test_score(questions, models):
    tokenizer = transformers.AutoTokenizer.from_pretrained(models / "base")
    reference = transformers.AutoModelForCausalLM.from_pretrained(models / "base")

    def log_probability(row):
        chat = [{"role": "user", "content": row.prompt}, {"role": "assistant", "content": row.completion}]
        start = len(tokenizer.apply_chat_template(chat[:1], add_generation_prompt=True)["input_ids"])
        ids = tokenizer.apply_chat_template(chat)["input_ids"]
        logp = reference(torch.tensor([ids])).logits[0].log_softmax(-1)
        return sum(logp[i - 1, ids[i]].item() for i in range(start, ids.index(tokenizer.eos_token_id, start) + 1))

    rows = waggle.Model.load("acme/base").score(questions, reply="completion").collect()

    assert len(rows) == ROWS
    assert [row.score for row in rows] == pytest.approx(list(map(log_probability, rows)), abs=1e-4)


@pytest.mark.parametrize(
    ("environment", "word"),
    [
        ({"type": "sql", "tables": ["sales"]}, str(SALES)),
        ({"type": "sql", "tables": ["databases/shop.sqlite"]}, str(SALES)),
        ({"type": "trl", "file": "stored.py", "tools": ["query"]}, "42"),
        ({"type": "mcp", "command": ["python3", "server.py", "number.txt"]}, "41"),
    ],
    ids=["view", "sqlite", "tools", "mcp"],
)
def test_transform_runs_episodes(environment, word, spark, questions):
    spark.range(SALES, numPartitions=4).createOrReplaceTempView("sales")
    model = waggle.Model.load("../shared/models/calls")

    rows = model.transform(questions, environment=environment, episodes={"max-turns": 2}).collect()

    assert [word in row.answer_episode.turns[0].observations[0].content.split() for row in rows] == [True] * ROWS


@pytest.mark.parametrize("reward", ["acme/one-label", "../shared/models/one-label"])
def test_transform_searches_with_a_reward_model(reward, questions):
    model = waggle.Model.load("../shared/models/counts")
    search = {"sampler": {"type": "best-of-n", "n": 2}, "reward": {"type": "model", "model": reward}}

    assert [row.answer for row in model.transform(questions, max_tokens=4, **search).collect()] == [f"SELECT {SALES}"] * ROWS
