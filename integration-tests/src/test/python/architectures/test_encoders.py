"""Encoder reward models read a prompt and its completion as transformers does, and train into folders that it opens."""

import json
import shutil
from pathlib import Path

import pytest
import torch
from peft import AutoPeftModelForSequenceClassification
from transformers import AutoConfig, AutoModelForMaskedLM, AutoModelForSequenceClassification, AutoTokenizer

from architectures.generate import TOLERANCE, load
from architectures.test_adapters import save_adapter
from support.cli import SPARK, Row, SharedJvm, from_jsonl, to_jsonl

SST2 = "distilbert/distilbert-base-uncased-finetuned-sst-2-english"
RERANKER = "cross-encoder/ms-marco-MiniLM-L6-v2"

TURNS = [("system", "Let's think."), ("user", "12 + 34?"), ("assistant", "46"), ("user", "The lazy dog?")]
CONVERSATION = [{"role": role, "content": text} for role, text in TURNS]
TRANSCRIPT = "System: Let's think.\n\nUser: 12 + 34?\n\nAssistant: 46\n\nUser: The lazy dog?"
LONG = "The quick brown fox jumps over the lazy dog. " * 30
ROWS = [
    {"prompt": prompt, "completion": completion}
    for prompt, completion in [
        ("This MOVIE was", " a naïve Café 東京 😀\tdon't\u00a0miss it!"),
        ("special [SEP] tokens </s>", "inside <pad> a [PAD] text"),
        ("", "no prompt"),
        ("no completion", ""),
        ("blank completion", " "),
        ("", ""),
        (CONVERSATION, "jumps"),
    ]
]
OVERLONG = [
    {"prompt": prompt, "completion": completion}
    for prompt, completion in [(LONG, "fox"), ("fox", LONG), (LONG, LONG), (LONG + "dog", LONG), ("", LONG)]
]


def texts(row: Row, mode: str) -> tuple[str, ...]:
    prompt, glue = (TRANSCRIPT, "\n\nAssistant: ") if row["prompt"] == CONVERSATION else (row["prompt"], "")
    if mode == "completion" or not prompt:
        return (row["completion"],)
    return (prompt, row["completion"]) if mode == "pair" else (prompt + glue + row["completion"],)


@torch.no_grad()
def expected(model: torch.nn.Module, source: str | Path, rows: list[Row], mode: str = "pair") -> object:
    """Returns the last label's logit for each row, to compare with."""
    tokenizer = AutoTokenizer.from_pretrained(source)
    inputs = [tokenizer(*texts(row, mode), truncation=True, return_tensors="pt") for row in rows]
    return pytest.approx([model.eval()(**encoded).logits[0, -1].item() for encoded in inputs], abs=TOLERANCE)


def reward(model: str | Path, **keys: object) -> str:
    return json.dumps({"type": "model", "model": str(model), **keys})


def scores(waggle: SharedJvm, model: str | Path, rows: list[Row], **keys: object) -> list[float]:
    return [row["reward"] for row in from_jsonl(waggle("reward", reward(model, **keys), rows=rows))]


def refusal(waggle: SharedJvm, *arguments: str | Path, row: Row = ROWS[0]) -> str:
    code, _, message = waggle.execute([str(argument) for argument in arguments], to_jsonl([row]).encode())
    assert code != 0 and "\tat " not in message
    return message


def write_recipe(folder: Path, model: Row, method: str, rows: list[Row]) -> Path:
    data, recipe = folder / "rows.jsonl", folder / "recipe.yaml"
    data.write_text(to_jsonl(rows))
    # At a high rate, Adam's first steps shift all scores, which only a pairwise loss ignores.
    optimizer = {"learning-rate": 2e-5 if method == "verifier" else 2e-3, "schedule": {"shape": "constant", "warm-up": 0}}
    phase = {"type": method, "steps": 3, "batch-size": len(rows), "optimizer": optimizer}
    task = {"path": str(data), "held-out": 0}
    recipe.write_text(json.dumps({"models": {"rm": model}, "task": task, "engine": {"precision": "float32"}, "phases": [phase]}))
    return recipe


def save_base(name: str, classifier: Path, folder: Path) -> Path:
    """Saves a classifier's encoder as a masked language model, which has neither a pooler nor a classification head."""
    model = AutoModelForMaskedLM.from_config(AutoConfig.from_pretrained(classifier, num_labels=2))
    model.base_model.load_state_dict(load(name, classifier).base_model.state_dict(), strict=False)
    model.save_pretrained(folder)
    AutoTokenizer.from_pretrained(classifier).save_pretrained(folder)
    return folder


@pytest.mark.usefixtures("sst2")
@pytest.mark.parametrize(("source", "label"), [(SST2, "POSITIVE"), (RERANKER, "")])
def test_a_published_classifier_agrees(waggle, source, label):
    actual = scores(waggle, source, ROWS, label=label)

    assert actual == expected(AutoModelForSequenceClassification.from_pretrained(source), source, ROWS)


@pytest.mark.parametrize("mode", ["pair", "joined", "completion"])
@pytest.mark.parametrize("name", ["bert", "roberta", "deberta-v2"])
def test_inputs_and_truncation_agree(waggle, name, folder, mode):
    rows = ROWS + OVERLONG if mode == "pair" else ROWS

    assert scores(waggle, folder, rows, input=mode, truncate=True) == expected(load(name, folder), folder, rows, mode)


@pytest.mark.parametrize("name", ["bert", "deberta-v2"])
def test_a_peft_adapter_may_have_its_own_pooler(waggle, name, folder, tmp_path):
    model = save_adapter(name, folder, tmp_path, modules_to_save=["pooler"])

    assert scores(waggle, tmp_path, ROWS) == expected(model, folder, ROWS)


@pytest.mark.usefixtures("shared_spark")
@pytest.mark.filterwarnings("error:.*missing adapter keys")
@pytest.mark.parametrize(
    ("name", "from_base", "method", "adapter", "mode"),
    [
        ("bert", False, "reward-model", "lora", "pair"),
        ("distilbert", True, "reward-model", "none", "joined"),
        ("roberta", True, "verifier", "lora", "completion"),
        ("deberta-v2", True, "reward-model", "lora", "pair"),
        ("deberta-v2-convolution", False, "verifier", "none", "pair"),
    ],
)
def test_training_lowers_the_loss_and_exports(waggle, name, folder, from_base, method, adapter, mode, tmp_path):
    good, bad = "The answer is 46.", "fox"
    prompts = [CONVERSATION, [{"role": "user", "content": LONG}]]
    pairs = [{"prompt": prompt, "chosen": good, "rejected": bad} for prompt in prompts]
    labelled = [{"prompt": prompt, "completion": text, "label": text == good} for prompt in prompts for text in (good, bad)]
    start = save_base(name, folder, tmp_path / "base") if from_base else folder
    keys = {"path": str(start), "adapter": adapter, "input": mode, "truncate": True}
    run, exported = tmp_path / "run", tmp_path / "exported"

    waggle("train", write_recipe(tmp_path, keys, method, labelled if method == "verifier" else pairs), "--run", run, *SPARK)
    waggle("export", run, "--out", exported)

    losses = [step["loss"] for step in from_jsonl((run / "metrics.jsonl").read_text())]
    assert losses[-1] < losses[0]
    if not from_base:
        # One padded batch in training, against one sequence at a time.
        rows = [{"prompt": prompt, "completion": text} for prompt in (CONVERSATION, LONG) for text in (good, bad)]
        signed = torch.tensor(scores(waggle, folder, rows, truncate=True)).view(2, 2) * torch.tensor([1, -1])
        margins = signed if method == "verifier" else signed.sum(1)
        assert losses[0] == pytest.approx(-margins.sigmoid().log().mean().item(), abs=TOLERANCE)
    rows = ROWS + OVERLONG[1:2]
    actual, of_export = scores(waggle, run, rows), scores(waggle, exported, rows)
    assert actual == expected(load(name, exported), exported, rows, mode) == of_export
    # A run computes its adapter beside the base, which rounds differently from the merged export.
    assert adapter == "lora" or actual == of_export
    if adapter == "lora":
        checkpoint = run / "checkpoints" / "step-000003" / "rm"
        assert actual == expected(
            AutoPeftModelForSequenceClassification.from_pretrained(checkpoint, num_labels=1), checkpoint, rows, mode
        )


@pytest.mark.usefixtures("shared_spark")
@pytest.mark.parametrize("name", ["llama"])
def test_one_recipe_trains_an_encoder_and_then_a_policy_on_its_scores(waggle, folder, reference, tmp_path):
    pair = {"prompt": CONVERSATION, "chosen": "jumps", "rejected": "fox"}
    file = write_recipe(tmp_path, {"path": str(reference("bert"))}, "reward-model", [pair])
    recipe = json.loads(file.read_text()) | {"rewards": {"score": {"type": "model", "model": "rm"}}}
    policy = shutil.copytree(folder, tmp_path / "policy")
    config = json.loads((policy / "config.json").read_text())
    (policy / "config.json").write_text(json.dumps(config | {"max_position_embeddings": 300}))
    recipe["models"]["policy"] = str(policy)
    recipe["phases"] = [
        {"type": "reward-model", "model": "rm", "steps": 1, "batch-size": 1},
        {"type": "grpo", "model": "policy", "steps": 1, "problems": 1},
    ]
    file.write_text(json.dumps(recipe))

    waggle("train", file, "--run", tmp_path / "run", *SPARK)

    assert [step["grad_norm"] > 0 for step in from_jsonl((tmp_path / "run" / "metrics.jsonl").read_text())] == [True, True]
    # Half of the policy's context, whereas the encoder's is 256 tokens.
    assert "max-tokens: 150" in (tmp_path / "run" / "recipe.yaml").read_text()


@pytest.mark.usefixtures("shared_spark")
@pytest.mark.parametrize("name", ["bert"])
def test_what_an_encoder_cannot_do_is_refused(waggle, name, folder, tmp_path):
    def training(method: str, row: Row) -> str:
        recipe = write_recipe(tmp_path, {"path": str(folder)}, method, [row])
        return refusal(waggle, "train", recipe, "--run", tmp_path / method, *SPARK)

    assert "context length of 256 tokens (set truncate: true" in refusal(waggle, "reward", reward(folder), row=OVERLONG[0])
    assert "Invalid separator" in refusal(waggle, "reward", reward(folder, separator="\n"))
    assert "train a head" in refusal(waggle, "reward", reward(save_base(name, folder, tmp_path / "base")))
    assert "model_type bert as a language model" in refusal(waggle, "logprobs", "--model", folder)
    assert "model_type bert as a language model" in training("sft", ROWS[0])
    assert "scores only whole texts" in training("verifier", {"prompt": "1", "completions": ["2", "3"], "labels": [True, False]})


@pytest.mark.parametrize("keys", [{"input": "joined"}, {"truncate": True}])
@pytest.mark.parametrize("name", ["llama-classifier"])
def test_a_decoder_refuses_the_keys_of_encoders(waggle, folder, keys):
    assert "applies only to encoders" in refusal(waggle, "reward", reward(folder, **keys))
