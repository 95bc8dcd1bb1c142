"""`transform` and `score` against transformers, and against what `fit` trains on."""

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import datasets
import pandas as pd
import pytest
import torch
from hypothesis import given
from hypothesis import strategies as st
from pyspark.sql import SparkSession
from transformers import AutoModelForCausalLM, AutoTokenizer
from trl.data_utils import maybe_extract_prompt
from waggle import Model, Sft

from differential.batches import batches
from differential.inference_tables import LAYOUTS, WORDS, Case, tables
from support.chat_models import CHATML, LLAMA3, Family
from support.differences import intended

MAX_TOKENS = 4
KINDS = ("list", "pandas", "dataset", "file", "partitions")


@dataclass(frozen=True)
class Pair:
    """One folder of float32 weights, opened by both libraries."""

    ours: Model
    theirs: Any
    tokenizer: Any

    def prompt(self, case: Case) -> list[int]:
        # TRL finds the prompt of a pair that has none.
        messages = maybe_extract_prompt(case.row)["prompt"] if "chosen" in case.row else case.prompt
        return self.tokenizer.apply_chat_template(messages, tools=case.tools, add_generation_prompt=True)["input_ids"]

    def greedy(self, case: Case) -> str:
        prompt = torch.tensor([self.prompt(case)])
        tokens = self.theirs.generate(prompt, attention_mask=torch.ones_like(prompt), max_new_tokens=MAX_TOKENS, do_sample=False)
        return self.tokenizer.decode(tokens[0, prompt.shape[1] :], skip_special_tokens=True)

    def logps(self, case: Case) -> torch.Tensor:
        """Returns the log-probabilities of the completion's tokens and of the token that ends the turn."""
        prompt = self.prompt(case)
        reply = [*self.tokenizer.encode(case.reply, add_special_tokens=False), self.tokenizer.eos_token_id]
        with torch.no_grad():
            logits = self.theirs(torch.tensor([prompt + reply])).logits[0, len(prompt) - 1 : -1]
        return logits.log_softmax(-1)[range(len(reply)), reply]


def opened(family: Family, folder: Path) -> Pair:
    family.save_policy(folder, [" ".join(WORDS), "system user assistant You are a helpful function"])
    return Pair(Model.load(folder), AutoModelForCausalLM.from_pretrained(folder), AutoTokenizer.from_pretrained(folder))


@pytest.fixture(scope="module")
def chatml(spark: SparkSession, tmp_path_factory: pytest.TempPathFactory) -> Pair:
    return opened(CHATML, tmp_path_factory.mktemp("chatml"))


@pytest.fixture(scope="module")
def llama(spark: SparkSession, tmp_path_factory: pytest.TempPathFactory) -> Pair:
    return opened(LLAMA3, tmp_path_factory.mktemp("llama"))


def as_kind(cases: list[Case], kind: str, folder: Path) -> object:
    rows = [case.row for case in cases]
    if kind == "file":
        (folder / "rows.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
        return folder / "rows.jsonl"
    if kind == "partitions":
        for row in rows:
            (part := folder / f"index={row['index']}").mkdir()
            (part / "rows.jsonl").write_text(json.dumps({key: value for key, value in row.items() if key != "index"}))
        return folder
    return {"list": list, "pandas": pd.DataFrame, "dataset": datasets.Dataset.from_list}[kind](rows)


@pytest.mark.parametrize("layout", LAYOUTS)
@batches(2)
@given(data=st.data())
def test_completions_and_scores_are_those_of_transformers(
    chatml: Pair, tmp_path_factory: pytest.TempPathFactory, layout: str, data: st.DataObject
) -> None:
    cases, kind = data.draw(tables(layout)), data.draw(st.sampled_from(KINDS))
    table = as_kind(cases, kind, tmp_path_factory.mktemp("table"))

    scored = chatml.ours.score(table, reply="chosen" if layout == "implicit-prompt" else None)
    rows = chatml.ours.transform(scored, answer="said", max_tokens=MAX_TOKENS).collect()

    for case, row in zip(cases, sorted(rows, key=lambda row: row["index"]), strict=True):
        if case.prompt is None:
            assert (row.said, row.said_reason, row.score, row.score_reason) == (None, "no text") * 2, (kind, case)
        else:
            assert row.said == chatml.greedy(case), (kind, case, row)
            assert row.score == pytest.approx(chatml.logps(case).sum().item(), rel=1e-5), (kind, case, row)


@pytest.mark.parametrize("layout", ["mapped-gsm8k", "context"])
@batches(1)
@given(data=st.data())
def test_fit_trains_on_what_is_scored(
    llama: Pair, tmp_path_factory: pytest.TempPathFactory, layout: str, data: st.DataObject
) -> None:
    cases = data.draw(tables(layout, with_nulls=False))
    rows = [case.row for case in cases]
    # The question differs from the prompt, to show that it is not read.
    keys = {"task.held-out": 0, "engine.lanes": 1, "warnings.allow": ["ambiguous-column"]}
    trainer = Sft(model=llama.ours, steps=1, batch_size=len(rows), learning_rate=1e-12, bf16=False, settings=keys)

    fitted = trainer.fit(rows, tmp_path_factory.mktemp("runs") / "run")

    tokens = sum(len(llama.logps(case)) for case in cases)
    for model in (llama.ours, fitted):
        total = sum(row.score for row in model.score(rows).collect())
        assert fitted.metrics.first().loss == pytest.approx(-total / tokens, rel=1e-4)


def test_repeated_prompts_get_independent_samples_on_request(chatml: Pair) -> None:
    rows = [{"prompt": [{"role": "user", "content": "tea"}], "copy": copy} for copy in range(6)]
    prompt = torch.tensor([chatml.prompt(Case({}, rows[0]["prompt"], ""))] * len(rows))
    torch.manual_seed(0)
    theirs = chatml.theirs.generate(prompt, attention_mask=torch.ones_like(prompt), max_new_tokens=8, do_sample=True, top_k=0)

    def distinct(table: object, **keys: Any) -> int:
        return len({row.answer for row in chatml.ours.transform(table, temperature=1, max_tokens=8, **keys).collect()})

    assert distinct(rows, seed_column="copy") == distinct(rows[:1], n=len(rows)) == len(theirs.unique(dim=0)) == len(rows)
    with intended("transform-seeds-by-prompt"):
        assert distinct(rows) == 1
