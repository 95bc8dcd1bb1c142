"""Generated rows give TRL's token ids and loss masks, for each chat template and in each container."""

import json
import re
from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from functools import cache, partial
from importlib.resources import files
from itertools import cycle
from pathlib import Path

import pandas
import pytest
from datasets import Dataset, Features, Json, List
from hypothesis import given
from jinja2 import TemplateError
from py4j.protocol import Py4JJavaError
from pyspark.sql import DataFrame, SparkSession
from transformers import PreTrainedTokenizerFast
from trl import apply_chat_template
from trl.chat_template_utils import get_training_chat_template
from waggle._tables import data_frame

from differential import row_cases
from differential.batches import batches
from differential.row_tokens import Tokens, Waggle, by_trl, shown, tokenizer_of
from support.cli import Row, to_jsonl
from support.differences import intended

_SUPPORTED = re.compile(r"(llama3|smollm|qwen|phi|granite|olmo2|deepseek_r1_distill)\w*|(gemma3?|mistral)(_v\d)?")
TEMPLATES = sorted(
    name
    for name in (file.name.removesuffix(".jinja") for file in (files("trl") / "chat_templates").iterdir())
    if _SUPPORTED.fullmatch(name) and not re.search("_training|_vl|coder_next", name)
)


# TRL renders several conversations to choose a training template.
_training_template = cache(get_training_chat_template)


@cache
def _reader(spark: SparkSession, name: str, **options: bool | str) -> Waggle:
    """Opens a template's tokenizer once for all batches."""
    return Waggle(spark._jvm, tokenizer_of(name), **options)


@intended("sft-newline-after-turn")
def _up_to_eos(tokens: Tokens, eos: int) -> Tokens:
    return tokens[: max(index for index, (token, _) in enumerate(tokens) if token == eos) + 1]


@intended("fixed-date")
def _undated(text: str) -> str:
    return re.sub(r"Today Date: .*", "Today Date:", text)


def _turns(text: str, eos: str) -> list[str]:
    """Returns what is trained of each turn, up to its EOS."""
    with intended("earlier-turns-without-reasoning"):
        spans = [re.sub(r"^(<think>)?\s*</think>\s*", "", span) for span in re.findall(r"\[\[(.*?)]](?!])", text, re.DOTALL)]
    with intended("sft-newline-after-turn"):
        return ["".join(span.partition(eos)[:2]) for span in spans]


def _view(sequences: list[Tokens], tokenizer: PreTrainedTokenizerFast, row: Row) -> list[object]:
    """Returns sequences in a form that can be compared. The text and the turns of a whole conversation stand apart."""
    texts = [_undated(text) for text in shown(sequences, tokenizer)]
    if "messages" not in row:
        return texts
    unmasked = [[(token, False) for token, _ in sequences[0]]]
    return [_undated(shown(unmasked, tokenizer)[0]), *_turns(texts[0], tokenizer.eos_token)]


def _expected(row: Row, tokenizer: PreTrainedTokenizerFast) -> list[object]:
    sequences = by_trl(row, tokenizer)
    if "messages" in row or isinstance(row.get("completion"), list):
        sequences = [_up_to_eos(sequences[0], tokenizer.eos_token_id)]
    if "messages" not in row:
        return _view(sequences, tokenizer, row)
    with intended("sft-assistant-only"):
        return [_view(sequences, tokenizer, row)[0], *_assistant_turns(row, tokenizer)]


@intended("whitespace-after-eos")
def _expected_of_rendered(row: Row, tokenizer: PreTrainedTokenizerFast) -> list[object]:
    texts = {key: row[key].rstrip() for key in ("text", "completion", "chosen", "rejected") if key in row}
    return _expected(row | {key: text for key, text in texts.items() if text.endswith(tokenizer.eos_token)}, tokenizer)


def _assistant_turns(row: Row, tokenizer: PreTrainedTokenizerFast) -> list[str]:
    if tokenizer is tokenizer_of("mistral_v2"):
        # TRL has no training template that masks this one's user turns, so each turn is taken as a completion.
        chat = row["messages"]
        ends = [index for index, message in enumerate(chat) if message["role"] == "assistant"]
        masked = [by_trl({"prompt": chat[:end], "completion": [chat[end]]}, tokenizer)[0] for end in ends]
    else:
        masked = by_trl(row, tokenizer, _training_template(tokenizer))
    return [turn for text in shown(masked, tokenizer) for turn in _turns(text, tokenizer.eos_token)]


def _continued(row: Row, tokenizer: PreTrainedTokenizerFast) -> list[object]:
    ids = tokenizer.apply_chat_template(row["prompt"], continue_final_message=True)["input_ids"]
    return _view([[(token, False) for token in ids]], tokenizer, row)


@intended("omitted-tool-calls")
def _with_tools_as_text(row: Row, name: str) -> Row:
    """Returns a row as TRL needs it for Phi-4-mini and SmolLM3, whose templates do not read `tool_calls`."""
    if "tools" not in row or not name.startswith(("phi4_mini", "smollm3")):
        return row
    question, reply, *rest = row["messages"]
    if name.startswith("smollm3"):
        blocks = (
            f"<tool_call>\n{json.dumps(call['function'], ensure_ascii=False)}\n</tool_call>" for call in reply["tool_calls"]
        )
        messages = [question, row_cases.message("assistant", "\n".join(blocks)), *rest]
        return {"messages": messages, "chat_template_kwargs": {"xml_tools": row["tools"]}}
    tools, calls = (
        json.dumps([each["function"] for each in listed], ensure_ascii=False) for listed in (row["tools"], reply["tool_calls"])
    )
    system = row_cases.message("system", "You are a helpful assistant with some tools.") | {"tools": tools}
    return {"messages": [system, question, row_cases.message("assistant", f"<|tool_call|>{calls}<|/tool_call|>"), *rest]}


def _compare(waggle: Waggle, row: Row, name: str, expected: Callable[..., list[object]] = _expected) -> None:
    tokenizer = tokenizer_of(name)
    try:
        wanted = expected(_with_tools_as_text(row, name), tokenizer)
    except TemplateError:
        with pytest.raises(Py4JJavaError, match="Cannot render"):
            waggle.of_row(row)
        return
    if "tools" in _with_tools_as_text(row, name) and _omits_tool_use(row, tokenizer):
        with intended("omitted-tool-calls"), pytest.raises(Py4JJavaError, match="chat template leaves it out"):
            waggle.of_row(row)
        return
    with intended("last-turn-follows-the-prompt"):
        # test_last_turn.py checks these.
        if _leaves_out_its_prompt(_with_tools_as_text(row, name), tokenizer):
            return
    assert _view(waggle.of_row(row), tokenizer, row) == wanted, (name, row)


def _leaves_out_its_prompt(row: Row, tokenizer: PreTrainedTokenizerFast) -> bool:
    """Whether the template renders a row's last turn after other text than its generation prompt."""
    last = next((row[key] for key in ("messages", "completion", "chosen") if key in row), None)
    if not isinstance(last, list):
        return False
    chat = row.get("prompt", []) + last
    render = partial(tokenizer.apply_chat_template, tools=row.get("tools"), tokenize=False, **row.get("chat_template_kwargs", {}))
    return not render(chat).startswith(render(chat[:-1], add_generation_prompt=True))


def _compare_exactly(waggle: Waggle, row: Row, name: str) -> None:
    """Compares `preprocessing: trl`, with and without assistant-only-loss."""
    tokenizer = tokenizer_of(name)
    with intended("assistant-mask-of-rewritten-templates"):
        has_mask = "messages" in row and name not in ("llama3_1_v2", "mistral_v2", "qwen3_6_v2", "qwen3_8_v2", "smollm3")
    for template in (None, _training_template(tokenizer)) if has_mask else (None,):
        wanted = shown(by_trl(_with_tools_as_text(row, name), tokenizer, template), tokenizer)
        found = shown(waggle.as_trl(row, assistant_only=bool(template)), tokenizer)
        assert list(map(_undated, found)) == list(map(_undated, wanted)), (name, row)


def _omits_tool_use(row: Row, tokenizer: PreTrainedTokenizerFast) -> bool:
    other = json.loads(json.dumps(row["messages"]))
    other[1]["tool_calls"][0]["function"]["name"] = "another_name"
    return "another_name" not in tokenizer.apply_chat_template(other, tools=row["tools"], tokenize=False)


@batches(2)
@given(row_cases.tables(row_cases.CONVERSATIONAL, 2), row_cases.rows(row_cases.PREFILLS, 2))
def test_conversations_and_their_rendered_text_have_trls_tokens(
    spark: SparkSession, tables: dict[str, list[Row]], prefills: list[Row]
) -> None:
    assert len(TEMPLATES) >= 30
    for name in TEMPLATES:
        waggle = _reader(spark, name)
        for kind, rows in tables.items():
            for row in rows:
                _compare(waggle, row, name)
            # A template that refuses the row has been compared above.
            with suppress(TemplateError):
                _compare_exactly(waggle, rows[-1], name)
                if kind != "tools":
                    _compare(waggle, apply_chat_template(rows[0], tokenizer_of(name)), name, _expected_of_rendered)
        waggle = _reader(spark, name, continue_final_message="true")
        for row in prefills:
            _compare(waggle, row, name, _continued)


@batches(3)
@given(row_cases.tables(row_cases.STANDARD, 4))
@pytest.mark.slice
def test_strings_have_trls_tokens(spark: SparkSession, tables: dict[str, list[Row]]) -> None:
    for name in ("qwen2_5", "llama3"):
        with intended("text-prompts-get-the-template"):
            waggle = _reader(spark, name, chat=False)
        with_template = _reader(spark, name)
        for rows in tables.values():
            for row in rows:
                _compare(waggle, row, name)
            _compare_exactly(with_template, rows[-1], name)
        for column in ("text", "prompt"):
            _compare_exactly(with_template, {column: "<s>starts with BOS"}, name)


def test_a_templates_generation_blocks_are_its_assistant_mask(spark: SparkSession) -> None:
    tokenizer = tokenizer_of("qwen3_6_v2")
    row = {"messages": [row_cases.message(role, "🙂 水") for role in ("user", "assistant") * 2]}
    assert Waggle(spark._jvm, tokenizer).as_trl(row, assistant_only=True) == by_trl(row, tokenizer, tokenizer.chat_template)


def _dataset(rows: list[Row]) -> Dataset:
    """Returns a Dataset with Json features, as TRL advises for tool calls."""
    names = list(dict.fromkeys(name for row in rows for name in row))
    columns = {name: [row.get(name) for row in rows] for name in names}
    features = {name: Json() for name in names if name in ("source", "meta")}
    features |= {name: List(Json()) for name in names if name not in features and isinstance(rows[0][name], list)}
    plain = Dataset.from_dict({name: values for name, values in columns.items() if name not in features})
    return Dataset.from_dict(columns, features=Features({**plain.features, **features}))


def _spark_table(rows: list[Row], spark: SparkSession) -> DataFrame:
    """Spark's types cannot hold arguments that differ in type, so rows with tools have JSON text."""
    names = [name for name in rows[0] if name not in ("source", "meta")]
    if "tools" in names:
        return spark.createDataFrame([[json.dumps(row[name]) for name in names] for row in rows], names)
    types = {list: "array<struct<role: string, content: string>>", str: "string", bool: "boolean"}
    schema = ", ".join(f"{name} {types[type(rows[0][name])]}" for name in names)
    return spark.createDataFrame([[row[name] for name in names] for row in rows], schema)


def _source(container: str, rows: list[Row], spark: SparkSession, folder: Path) -> object:
    if container == "spark":
        return _spark_table(rows, spark)
    if container in ("list", "pandas", "dataset"):
        return data_frame({"list": list, "pandas": pandas.DataFrame, "dataset": _dataset}[container](rows), exact=True)
    path = folder / f"rows.{container}"
    if container == "jsonl":
        path.write_text(to_jsonl(rows), encoding="utf-8")
    elif container == "parquet":
        _dataset(rows).to_parquet(path)
    else:
        path = folder / "saved"
        _dataset(rows).save_to_disk(path)
    return str(path)


CONTAINERS = ("list", "pandas", "dataset", "spark", "jsonl", "parquet", "arrow")


@batches(2)
@given(row_cases.tables(row_cases.CONVERSATIONAL, 12), row_cases.tables(row_cases.STANDARD, 6))
def test_a_row_is_the_same_in_every_container(
    spark: SparkSession, tmp_path_factory: pytest.TempPathFactory, chats: dict[str, list[Row]], texts: dict[str, list[Row]]
) -> None:
    tokenizer = tokenizer_of("qwen2_5")
    with_template, plain = _reader(spark, "qwen2_5"), _reader(spark, "qwen2_5", chat=False)
    others = [(with_template, rows) for kind, rows in chats.items() if kind != "tools"]
    others += [(plain, rows) for rows in texts.values()]
    cases = [((with_template, chats["tools"]), container) for container in CONTAINERS] + list(zip(others, cycle(CONTAINERS)))
    for (waggle, rows), container in cases:
        folder = tmp_path_factory.mktemp(container)
        read = waggle.of_source(spark, _source(container, rows, spark, folder), rows[0], str(folder / "snapshot"))
        wanted = Counter(tuple(_expected(row, tokenizer)) for row in rows)
        assert Counter(tuple(_view(sequences, tokenizer, rows[0])) for sequences in read) == wanted, (container, rows)
