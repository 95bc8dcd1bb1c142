"""Loads a model of Waggle's mlflow tracker. The tracker stores this file with the model, so it must not need Waggle."""

from __future__ import annotations

import json
import os
import re
import shutil
import threading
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
        limits = _settings(folder, "limits")
        self._limits = {} if limits.get("episodes") else limits
        self._tokenizer = import_module("transformers").AutoTokenizer.from_pretrained(folder)
        self._model = _model(folder, config, self._scores)
        stated = _settings(folder, "prompts").get("prompts") or getattr(self._model.config, "waggle_prompts", None)
        self._is_plain = stated in ("plain", {"type": "plain"}) or not self._tokenizer.chat_template
        self._turn = threading.Lock()

    def predict(self, data: Any, params: dict[str, Any] | None = None) -> Any:
        """Returns a pandas DataFrame with a result for each row, and the reason for a missing one."""
        rows = _as_written([_plain(row) for row in data.to_dict("records")], self._prompt)
        given = {name: value for name, value in (params or {}).items() if value is not None}
        with self._turn, import_module("torch").inference_mode():
            results = [self._result(row, given) for row in rows]
        frame = type(data)(results, columns=self._outputs, index=data.index if len(rows) == len(data) else None, dtype=object)
        return frame.astype({"score": float}) if self._scores else frame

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
        return list(self._tokenizer.apply_chat_template(messages, tools=tools, return_dict=True, **variables)["input_ids"])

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
