"""A config and a dataset give TRL's examples: the same rows, order, truncation and packs."""

from pathlib import Path
from typing import Any

import pytest
from datasets import Dataset
from py4j.protocol import Py4JJavaError
from pyspark.sql import SparkSession
from transformers import AutoTokenizer
from waggle import Error
from waggle.trl import _data, _former
from waggle.trl._configs import CONFIGS
from waggle.trl._plan import Plan

from differential.row_cases import message
from differential.row_examples import Examples, of_trl, of_waggle
from support.chat_models import CHATML, LLAMA3, chat_template
from support.cli import Row
from support.differences import intended

# The last rows repeat the first. A token spans the end of each prompt.
TEXTS = [{"prompt": "水 ice " * (n % 9) + "flo", "completion": "ats" + " well" * (n % 9 * 5 % 7)} for n in range(12)]
CHATS = [{"prompt": [message("user", row["prompt"])], "completion": [message("assistant", row["completion"])]} for row in TEXTS]
TURNS = [{"messages": (row["prompt"] + row["completion"]) * 2 + row["prompt"], "system": "no", "text": "no"} for row in CHATS]
PAIRS = [{"prompt": row["prompt"], "chosen": row["completion"], "rejected": " sinks"} for row in TEXTS]
# With a tie and an empty reply, which the standard preprocessing drops.
CHAT_PAIRS = [
    {"chosen": row["prompt"] + row["completion"], "rejected": [*row["prompt"], message("assistant", "" if n else "ats")]}
    for n, row in enumerate(CHATS)
]
IDS = [{"input_ids": list(range(5, 9 + n)), "labels": [-100, 6, -100, *range(8, 9 + n)]} for n in range(6)]
MANY = [{"input_ids": [5 + n % 250] * (2 + n * n % 11)} for n in range(1030)]
PACKED = {"packing": True, "max_length": 12}

CASES: dict[str, tuple[str, list[Row], dict[str, Any]]] = {
    "keep start": ("sft", TEXTS, {"max_length": 12}),
    "keep end": ("sft", CHATS, {"max_length": 16, "truncation_mode": "keep_end", "completion_only_loss": False}),
    "assistant turns": ("sft", TURNS, {"max_length": None, "assistant_only_loss": True}),
    "token ids": ("sft", IDS, {"max_length": 7}),
    "best fit": ("sft", MANY, PACKED | {"max_length": 10}),
    "split": ("sft", TEXTS, PACKED | {"packing_strategy": "bfd_split"}),
    "wrapped": ("sft", TURNS, PACKED | {"packing_strategy": "wrapped", "max_length": 100}),
    "text pairs": ("dpo", PAIRS, {"max_length": 12}),
    "implicit prompts": ("dpo", CHAT_PAIRS, {"max_length": 20, "truncation_mode": "keep_end"}),
    "scored pairs": ("reward", PAIRS, {"max_length": 16}),
    "final assistant turn": ("grpo", [{"prompt": row["prompt"] + row["completion"], "context": "no"} for row in CHATS], {}),
}
HINTS = {
    "keep start": "dropped with no token left to train on",
    "assistant turns": "columns that are not read: system (",
    "token ids": "end each row with the EOS token",
    "wrapped": "columns that are not read: system (",
    "text pairs": "dropped with no token left to train on",
    "scored pairs": "dropped as too long",
    "final assistant turn": "columns that are not read: context (",
}


@pytest.fixture(scope="module")
def model(tmp_path_factory: pytest.TempPathFactory) -> str:
    return str(CHATML.save_policy(tmp_path_factory.mktemp("policy"), ["水 ice floats well 水 sinks"]))


def _plan(kind: str, model: str, **fields: Any) -> Plan:
    in_order = {"shuffle_dataset": False} if kind == "grpo" else {"train_sampling_strategy": "sequential"}
    return Plan(kind, CONFIGS[kind](**in_order | fields), {"model": model})


@intended("examples-without-loss")
def _with_loss(packs: Examples) -> Examples:
    return [kept for pack in packs if (kept := [tokens for tokens in pack if any(trained for _, trained in tokens)])]


@pytest.mark.parametrize("case", CASES)
def test_a_dataset_has_trls_examples_in_their_order(spark: SparkSession, model: str, case: str) -> None:
    kind, rows, fields = CASES[case]
    plan = _plan(kind, model, **fields)
    wanted = of_trl(kind, plan.args, rows, AutoTokenizer.from_pretrained(model))
    examples, printed = of_waggle(spark, plan, rows)
    assert examples == (_with_loss(wanted) if case == "split" else wanted)
    hints = [line for line in printed.splitlines() if "hint" in line]
    assert [HINTS.get(case, "") in hint for hint in hints] == [True] * (case in HINTS), hints


def test_a_formatted_spark_table_keeps_rows_that_are_also_held_out(spark: SparkSession, model: str) -> None:
    rows = [{"question": row["prompt"], "answer": row["completion"]} for row in TEXTS]
    plan = _plan("sft", model, max_length=12, train_sampling_strategy="random")
    plan.given["formatting_func"] = formatted = "{question}{answer}".format_map
    tokenizer = AutoTokenizer.from_pretrained(model)
    examples, printed = of_waggle(spark, plan, spark.createDataFrame(rows), rows)
    assert sorted(examples) == sorted(of_trl("sft", plan.args, rows, tokenizer, formatted))
    long = sum(len(tokenizer(formatted(row))["input_ids"]) + 1 > 12 for row in rows)
    assert "24 rows: 12 to train on, 12 held out" in printed
    assert f"truncated: {long} of 12 held-out rows, to their first 12 tokens" in printed


@pytest.mark.parametrize(("kind", "mode"), [("sft", "keep_start"), ("dpo", "keep_end")])
def test_the_standard_preprocessing_truncates_alike(spark: SparkSession, model: str, kind: str, mode: str) -> None:
    rows = [row | {"prompt": row["prompt"] + "\n"} for row in (TEXTS if kind == "sft" else PAIRS)[:9]]
    plan = _plan(kind, model, max_length=12, truncation_mode=mode)
    plan.settings["task.preprocessing"] = "standard"
    wanted = of_trl(kind, plan.args, rows, AutoTokenizer.from_pretrained(model))
    examples, printed = of_waggle(spark, plan, rows)
    assert sorted(examples) == sorted(wanted)
    assert (f"{9 - len(wanted)} dropped with no token left to train on" in printed) == (mode == "keep_start")


@pytest.mark.parametrize("kind", ["grpo", "dpo"])
def test_max_prompt_length_keeps_the_end_of_a_prompt(spark: SparkSession, model: str, kind: str) -> None:
    plan = _plan(kind, model, max_prompt_length=5)
    whole = of_trl(kind, plan.args, PAIRS, AutoTokenizer.from_pretrained(model))
    wanted = [[[t for t in tokens if not t[1]][-5:] + [t for t in tokens if t[1]] for tokens in example] for example in whole]
    assert of_waggle(spark, plan, PAIRS)[0] == wanted != whole


def test_max_completion_length_keeps_the_start_of_a_pairs_completions(spark: SparkSession, model: str) -> None:
    plan = _plan("dpo", model, max_completion_length=2)
    _former.translate(plan)
    whole = of_trl("dpo", plan.args, PAIRS, AutoTokenizer.from_pretrained(model))
    wanted = [[[t for t in tokens if not t[1]] + [t for t in tokens if t[1]][:2] for tokens in example] for example in whole]
    assert of_waggle(spark, plan, PAIRS)[0] == wanted != whole


def test_a_template_file_and_a_padding_token_replace_the_models(spark: SparkSession, model: str, tmp_path: Path) -> None:
    tokenizer = AutoTokenizer.from_pretrained(model)
    tokenizer.chat_template = chat_template("smollm2")
    (tmp_path / "own.jinja").write_text(tokenizer.chat_template + "<|im_start|>")
    plan = _plan("reward", model, chat_template_path=str(tmp_path / "own.jinja"), pad_token="<|im_start|>")
    assert of_waggle(spark, plan, CHAT_PAIRS)[0] == of_trl("reward", plan.args, CHAT_PAIRS, tokenizer)


def test_a_template_file_is_utf_8_with_or_without_a_mark(model: str, tmp_path: Path) -> None:
    file = tmp_path / "own.jinja"
    file.write_text("{{ bos_token }}\nGrüße", encoding="utf-8-sig")
    plan = _plan("sft", model, chat_template_path=str(file))
    _data.translate(plan)
    assert plan.settings["models.policy.chat-template"] == "{{ bos_token }}\nGrüße"

    file.write_text("{{ bos_token }}\nGrüße", encoding="latin-1")
    _data.translate(plan)
    assert plan.refusals[-1].endswith(f"save the template of {file} as UTF-8 (line 2 is not)")


def test_another_tokenizer_brings_its_template_and_eos(model: str) -> None:
    plan = _plan("sft", model, chat_template_path=model)
    _data.translate(plan)
    plan.check()
    assert plan.settings == {"models.policy.chat-template": chat_template("qwen2_5"), "models.policy.eos-token": "<|im_end|>"}


def test_what_cannot_be_honored_is_refused_together(model: str, tmp_path: Path) -> None:
    plan = _plan("sft", model, packing=True, max_length=None, chat_template_path=str(LLAMA3.save_policy(tmp_path, ["ice"])))
    stream = Dataset.from_list(TEXTS).to_iterable_dataset()
    plan.given |= {"train_dataset": {"a": TEXTS, "b": TEXTS}, "eval_dataset": {"a": stream}, "data_collator": "pad"}
    _data.translate(plan)
    with pytest.raises(Error, match=r"(?s)needs a length.*\(a, b\).*take\(n\).*data_collator: .*lacks the tokens <\|eot_id"):
        plan.check()


def test_shifted_labels_are_refused(spark: SparkSession, model: str) -> None:
    with pytest.raises(Py4JJavaError, match="column 'labels' must have each token's own id"):
        of_waggle(spark, _plan("sft", model), [{"input_ids": [5, 6, 7], "labels": [6, 7, -100]}])
