"""Loads a model of Waggle's mlflow tracker. The tracker stores this file with the model, so it must not need Waggle."""

from __future__ import annotations

import functools
import json
import os
import re
import shutil
import threading
from contextlib import suppress
from importlib import import_module, metadata
from pathlib import Path
from typing import Any

Row = dict[str, Any]

_USUAL_TOKENS = 256
# The syntax of a template in task.columns.
_PART = re.compile(r"""\{\{|}}|\{([^{}"':\s][^{}"':\n]*)}""")
_CHAT_AS_JSON = re.compile(r'\s*\[\s*\{\s*"(role|content)"')
# A context or an input of this length is not repeated if the prompt quotes it.
_QUOTED_CHARACTERS = 24
# Splits a special token that a message spells. No valid text has half of a surrogate pair.
_MARK = "\ufdd0\udc00"
_TEXT_KEYS = ("content", "text", "reasoning_content", "reasoning", "thinking")
# Data holds the special tokens of reasoning on purpose.
_OF_REASONING = re.compile(r"(?i)think|thought|reasoning|channel|<\|message\|>")


def _load_pyfunc(path: str, model_config: dict[str, Any] | None = None) -> Any:
    config = dict(model_config or {})
    runtime = config.pop("runtime", "auto")
    if runtime not in ("auto", "waggle", "transformers"):
        raise ValueError(f"Invalid runtime: {runtime} (must be auto, waggle or transformers)")
    if runtime == "waggle" or (runtime == "auto" and _has_waggle()):
        return import_module("waggle.pyfunc")._load_pyfunc(path, config)
    return Predictor(Path(path).resolve(), config)


def _has_waggle() -> bool:
    has_java = shutil.which("java") or shutil.which("java", path=os.path.join(os.environ.get("JAVA_HOME", "/"), "bin"))
    return bool(has_java and list(metadata.distributions(name="waggle-spark")))


class _BadRowError(Exception):
    """Says why a row has no result."""


class Predictor:
    """Answers with transformers, one row at a time."""

    def __init__(self, folder: Path, config: dict[str, Any]) -> None:
        self._outputs = import_module("mlflow.models").Model.load(str(folder)).signature.outputs.input_names()
        self._scores = "score" in self._outputs
        self._columns = _settings(folder, "columns").get("task", {}).get("columns", {})
        self._prompt = self._columns.get("prompt") or self._columns.get("messages") or "prompt"
        self._limits = _settings(folder, "limits")
        if self._limits.get("episodes"):
            raise ValueError("Cannot load the model: it was trained in an environment (run it with waggle.Model.transform)")
        self._tokenizer = import_module("transformers").AutoTokenizer.from_pretrained(folder)
        self._model = _model(folder, config, self._scores)
        stated = _settings(folder, "prompts").get("prompts") or getattr(self._model.config, "waggle_prompts", None)
        self._is_plain = stated in ("plain", {"type": "plain"}) or not self._tokenizer.chat_template
        self._has_system = isinstance(stated, dict) and bool(stated.get("system"))
        self._stops = self._tokenizer.convert_ids_to_tokens([self._tokenizer.eos_token_id] if self._scores else self._ends())
        self._turn_tokens = _turn_tokens(self._tokenizer, self._stops)
        self._turn = threading.Lock()

    def predict(self, data: Any, params: dict[str, Any] | None = None) -> Any:
        """Returns a pandas DataFrame with a result for each row, and the reason for a missing one."""
        rows = _as_written([_plain(row) for row in data.to_dict("records")], self._prompt)
        self._require_trained_parts(rows)
        given = {name: value for name, value in (params or {}).items() if value is not None}
        with self._turn, import_module("torch").inference_mode():
            results = [self._result(row, given) for row in rows]
        frame = type(data)(results, columns=self._outputs, index=data.index if len(rows) == len(data) else None, dtype=object)
        return frame.astype({"score": float}) if self._scores else frame

    def _require_trained_parts(self, rows: list[Row]) -> None:
        """A conversation holds its own parts, and the input and context of Alpaca's instructions are optional."""
        if not any(isinstance(_column(row, self._prompt), str) for row in rows):
            return
        roles = [] if self._has_system else ["system"]
        roles += [] if self._prompt.lower() == "instruction" else ["prompt_context", "prompt_input"]
        columns = [self._columns[role] for role in roles if role in self._columns]
        if missing := [column for column in columns if all(_column(row, column) is None for row in rows)]:
            raise ValueError(
                f"Missing value: the column {', '.join(missing)} (it was part of the model's prompts in training;"
                " rename a column, or add it with empty strings if the prompts are complete)"
            )

    def _result(self, row: Row, params: dict[str, Any]) -> tuple[Any, str | None]:
        try:
            tokens = self._tokens(row)
            context = getattr(self._model.config.get_text_config(), "max_position_embeddings", None) or 2**31
            if not tokens or len(tokens) + (not self._scores) > context:
                raise _BadRowError(
                    f"its {len(tokens)} tokens do not fit the context length of {context}" if tokens else "no text"
                )
        except (_BadRowError, import_module("jinja2").TemplateError) as reason:
            return None, str(reason)
        inputs = import_module("torch").tensor([tokens], device=self._model.device)
        if self._scores:
            return self._model(input_ids=inputs).logits[0, 0].item(), None
        length = params.get("max_tokens", self._limits.get("max-tokens", _USUAL_TOKENS))
        return self._answer(inputs, min(int(length), context - len(tokens)), params)

    def _tokens(self, row: Row) -> list[int]:
        prompt = _cell(row, self._prompt)
        prompt = _parsed(prompt) if isinstance(prompt, str) and _CHAT_AS_JSON.match(prompt) else prompt
        completion = row.get("completion") if self._scores else ""
        if prompt is None or completion is None:
            raise _BadRowError("no text")
        is_text = not isinstance(prompt, list)
        messages = [{"role": "user", "content": self._extended(row, _text(prompt))}] if is_text else _conversation(prompt)
        if system := self._part(row, "system"):
            own = messages.pop(0)["content"] if messages[0]["role"] == "system" else ""
            messages.insert(0, {"role": "system", "content": own if system.strip() in own else f"{system}\n\n{own}".strip()})
        if self._is_plain and is_text:
            text = "\n\n".join(message["content"] for message in messages)
            ending = [self._tokenizer.eos_token_id] if self._scores else []
            return [*self._tokenizer(text + _text(completion)).input_ids, *ending]
        if self._scores:
            messages += completion if isinstance(completion, list) else [{"role": "assistant", "content": completion}]
        variables = {"plain_prompts": is_text, "add_generation_prompt": not self._scores}
        variables |= _parsed(self._part(row, "chat_template_kwargs")) or {}
        tools = None if is_text else _parsed(self._part(row, "tools")) or None
        escaped = [self._escaped(message, message["role"] == "assistant") for message in messages]
        return _encoded(self._tokenizer, self._tokenizer.apply_chat_template(escaped, tools=tools, tokenize=False, **variables))

    def _escaped(self, value: Any, is_reply: bool) -> Any:
        """Keeps the texts of a message from ending or forging a turn. Datasets often end a reply with the stop token."""
        if isinstance(value, dict):
            return value | {name: self._escaped(value[name], is_reply) for name in _TEXT_KEYS if name in value}
        if isinstance(value, list):
            return [self._escaped(item, is_reply) for item in value]
        if not isinstance(value, str):
            return value
        endings = [stop for stop in self._stops if is_reply and stop and value.rstrip().endswith(stop)]
        end = min(map(value.rindex, endings), default=len(value))
        text = value[:end]
        for token in self._turn_tokens:
            text = text.replace(token, token[0] + _MARK + token[1:])
        return text + value[end:]

    def _part(self, row: Row, role: str) -> Any:
        return _cell(row, self._columns.get(role, role))

    def _extended(self, row: Row, text: str) -> str:
        def part(role: str) -> str:
            value = _text(self._part(row, role) or "") if role in self._columns else ""
            return "" if value == text or (len(value) >= _QUOTED_CHARACTERS and value in text) else value

        return "\n\n".join(filter(None, (part("prompt_context"), text, part("prompt_input"))))

    def _answer(self, inputs: Any, length: int, params: dict[str, Any]) -> tuple[str, str | None]:
        torch, stop = import_module("torch"), list(params.get("stop", ()))

        def text(tokens: Any) -> str:
            # A tokenizer may drop the leading space of a text, so the prompt's last token is decoded too.
            before, whole = (self._decoded(tokens[0, inputs.shape[1] - 1 : end]) for end in (inputs.shape[1], None))
            return whole[len(before) :] if whole.startswith(before) else self._decoded(tokens[0, inputs.shape[1] :])

        def has_stopped(tokens: Any, *_: Any, **__: Any) -> Any:
            return torch.tensor([any(each in text(tokens) for each in stop)], device=tokens.device)

        ends = self._ends()
        torch.manual_seed(params.get("seed", 1))
        tokens = self._model.generate(
            input_ids=inputs,
            attention_mask=torch.ones_like(inputs),
            max_new_tokens=length,
            eos_token_id=ends,
            stop_strings=None,
            stopping_criteria=[has_stopped],
            **_sampling(params),
        )
        answer = text(tokens[:, :-1] if tokens[0, -1].item() in ends else tokens)
        found = [answer.index(each) for each in stop if each in answer]
        is_cut = not found and tokens[0, -1].item() not in ends
        return answer[: min(found, default=None)], f"cut off at the limit of {length} tokens" if is_cut else None

    def _decoded(self, tokens: Any) -> str:
        return str(self._tokenizer.decode(tokens, skip_special_tokens=True, clean_up_tokenization_spaces=False))

    def _ends(self) -> list[int]:
        """The stop strings of training may be among the EOS tokens, but a call can replace them."""
        declared = self._model.generation_config.eos_token_id
        ends = [token for token in (declared if isinstance(declared, list) else [declared]) if token is not None]
        own = [token for token in ends if self._decoded([token]) not in self._limits.get("stop", ())]
        return [self._tokenizer.eos_token_id, *own]


def _turn_tokens(tokenizer: Any, stops: list[str]) -> list[str]:
    """Returns the special tokens that stop the model, or that its chat template writes around messages."""
    frame = ""
    for roles in ("system user", "user assistant", "user assistant user", "user assistant tool"):
        chat = [{"role": role, "content": "."} for role in roles.split()]
        # A template may refuse a role, and a base model has none.
        with suppress(TypeError, ValueError, import_module("jinja2").TemplateError):
            frame += tokenizer.apply_chat_template(chat, tokenize=False, add_generation_prompt=roles.endswith("user"))
    special = [token.content for token in tokenizer.added_tokens_decoder.values() if token.special]
    return [token for token in special if (token in stops or token in frame) and not _OF_REASONING.search(token)]


def _encoded(tokenizer: Any, text: str) -> list[int]:
    """Tokenizes the pieces between marks. Each follows a context, since a tokenizer may start a text with a space."""
    encode = functools.partial(tokenizer.encode, add_special_tokens=False)
    read, *pieces = text.split(_MARK)
    tokens = list(encode(read))
    for piece in pieces:
        pairs = ((encode(context), encode(context + piece)) for context in (read[-64:], "\n", ""))
        tokens += next(both[len(before) :] for before, both in pairs if both[: len(before)] == before)
        read += piece
    return tokens


def _sampling(params: dict[str, Any]) -> dict[str, Any]:
    if not params.get("temperature"):
        return {"do_sample": False}
    usual = {"temperature": 1.0, "top_k": 0, "top_p": 1.0, "min_p": None}
    return {"do_sample": True} | {name: params.get(name, value) for name, value in usual.items()}


def _settings(folder: Path, name: str) -> Any:
    file = folder / f"waggle_{name}.yaml"
    return import_module("yaml").safe_load(file.read_bytes()) if file.exists() else {}


def _word(folder: Path, name: str) -> str:
    file = folder / f"waggle_{name}.txt"
    return file.read_text().strip() if file.exists() else ""


def _model(folder: Path, config: dict[str, Any], scores: bool) -> Any:
    """Loads the model on a GPU if there is one, in the precision and with the quantization of training."""
    torch, transformers = import_module("torch"), import_module("transformers")
    adapter_file = folder / "adapter_config.json"
    adapter = json.loads(adapter_file.read_bytes()) if adapter_file.exists() else {}
    source, options = str(folder), {}
    if (folder / "base").is_dir():
        source = str(folder / "base")
    elif adapter:
        source, options = adapter["base_model_name_or_path"], {"revision": adapter.get("revision")}
    own = transformers.AutoConfig.from_pretrained(folder if (folder / "config.json").exists() else source, **options)
    kind = "SequenceClassification" if scores else "ImageTextToText" if hasattr(own, "vision_config") else "CausalLM"
    dtype = getattr(torch, config.get("precision") or _word(folder, "precision") or "float32")
    quantization = config.get("quantization", "auto").replace("auto", _word(folder, "quantization"))
    if quantization in ("nf4", "fp4"):
        options["quantization_config"] = transformers.BitsAndBytesConfig(
            load_in_4bit=True, bnb_4bit_quant_type=quantization, bnb_4bit_compute_dtype=dtype
        )
    device = "cuda" if torch.cuda.is_available() else "cpu"
    model = getattr(transformers, f"AutoModelFor{kind}").from_pretrained(
        source, config=own, dtype=dtype, device_map=device, **options
    )
    if adapter and not scores and (folder / "generation_config.json").exists():
        model.generation_config = transformers.GenerationConfig.from_pretrained(folder)
    return (import_module("peft").PeftModel.from_pretrained(model, folder) if adapter else model).eval()


def _plain(value: Any) -> Any:
    """Converts the values of NumPy and pandas to JSON's, and leaves out missing fields."""
    value = value.tolist() if hasattr(value, "tolist") else value
    if isinstance(value, dict):
        return {name: plain for name, field in value.items() if (plain := _plain(field)) is not None}
    if isinstance(value, list):
        return [_plain(item) for item in value]
    return None if import_module("pandas").isna(value) else value


def _cell(row: Row, column: str) -> Any:
    """Returns the value of a column, of a field in one, or of a template of those."""

    def filled(part: re.Match[str]) -> str:
        if part[1] is None:
            return part[0][0]
        if (value := _cell(row, part[1])) is None:
            raise _BadRowError(f"column '{part[1]}' is missing")
        return _text(value)

    if any(_PART.findall(column)):
        return _PART.sub(filled, column)
    value: Any = row
    for name in [column] if column in row else column.split("."):
        if isinstance(value, list) and name.isdigit():
            value = dict(enumerate(value)).get(int(name))
        else:
            value = value.get(name) if isinstance(value, dict) else None
    return value


def _column(row: Row, column: str) -> Any:
    """As `_cell`, but a template counts as an empty text, since each row reports the columns that it lacks."""
    return "" if any(_PART.findall(column)) else _cell(row, column)


def _text(value: Any) -> str:
    return value if isinstance(value, str) else json.dumps(value, ensure_ascii=False, default=str)


def _parsed(value: Any) -> Any:
    """Returns messages, tools or variables that a table holds as JSON text; anything else as it is."""
    try:
        return json.loads(value) if isinstance(value, str) and value.strip() else value
    except ValueError as error:
        raise _BadRowError(f"it has invalid JSON ({error})") from None


def _conversation(messages: list[Any]) -> list[Any]:
    if not messages or not all(isinstance(message, dict) and "role" in message for message in messages):
        raise _BadRowError("its list is no conversation (each message must have a role)")
    return messages[:-1] if len(messages) > 1 and messages[-1]["role"] == "assistant" else messages


def _as_written(rows: list[Row], prompt: str) -> list[Row]:
    """Undoes MLflow's reading of a dict, which makes one row of a list of texts, and a row of each message of a chat."""
    first = next(filter(None, _PART.findall(prompt)), prompt)
    cells: list[Any] = [row.get(first) for row in rows]
    if len(rows) == 1 and isinstance(cells[0], list) and all(isinstance(text, str) for text in cells[0]):
        if any(isinstance(value, list) and len(value) != len(cells[0]) for value in rows[0].values()):
            raise ValueError("Invalid input: its lists differ in length (pass a list with a dict for each row)")
        return [
            {name: value[index] if isinstance(value, list) else value for name, value in rows[0].items()}
            for index in range(len(cells[0]))
        ]
    if rows and all(isinstance(cell, dict) and "role" in cell for cell in cells):
        if any(row | {first: None} != rows[0] | {first: None} for row in rows):
            raise ValueError(f"Invalid input: {first} has single messages (pass a list with a dict for each conversation)")
        return [rows[0] | {first: cells}]
    return rows
