"""With an export's standard files alone, transformers prompts a model as training did. Waggle sees the originals."""

import json
import shutil
from pathlib import Path

import pytest
import torch
from jinja2 import TemplateError
from peft import AutoPeftModel, AutoPeftModelForCausalLM
from tokenizers import Tokenizer, processors
from transformers import AutoModelForCausalLM, AutoTokenizer, pipeline

from architectures.test_adapters import save_adapter
from architectures.test_export import export
from differential.syntax_templates import FOLDER
from support.cli import ROOT, from_jsonl
from support.slices import sliced

BASE = ROOT / "driver/src/test/resources/reward-models/base"
JINJA = "chat_template.jinja"
SYSTEM = 'It\'s "{{ a }}" {% b %} #} \\n\\é\r\n\t😀'
USER = [{"role": "user", "content": "What is 5 + 1?"}]
TOOLS = [{"type": "function", "function": {"name": "add", "description": "Adds é.", "parameters": {"type": "object"}}}]
CALLS = [{"type": "function", "function": {"name": "add", "arguments": arguments}} for arguments in ({"a": "<5>"}, {})]
EPISODE = [*USER, {"role": "assistant", "content": "", "tool_calls": CALLS}, *({"role": "tool", "content": n} for n in "67")]
TEMPLATES = sorted(file.stem for file in FOLDER.glob("*.jinja") if "training" not in file.stem)


def trained(folder: Path, template: str | None = None, **settings: object) -> Path:
    """Returns a model with the settings that training leaves. An empty template is none."""
    shutil.copytree(BASE, folder, dirs_exist_ok=True)
    if template is not None:
        (folder / JINJA).write_bytes(template.encode()) if template else (folder / JINJA).unlink()
    for name, value in settings.items():
        content = {"prompts": {"prompts": value}, "columns": {"task": {"columns": value}}}.get(name, value)
        (folder / f"waggle_{name}.yaml").write_text(json.dumps(content, ensure_ascii=False), encoding="utf-8")
    return folder


def rendered(folder: Path, messages: list = USER, **variables: object) -> str:
    options = {"tokenize": False, "add_generation_prompt": True} | variables
    return AutoTokenizer.from_pretrained(folder).apply_chat_template(messages, **options)


def system(text: str) -> list:
    return [{"role": "system", "content": text}, *USER]


def chatml(*turns: tuple[str, str]) -> str:
    return "".join(f"<|im_start|>{role}\n{text}<|im_end|>\n" for role, text in turns) + "<|im_start|>assistant\n"


def standard_files(folder: Path) -> dict[str, object]:
    files = (file for file in folder.iterdir() if file.suffix in (".json", ".jinja") and "waggle" not in file.name)
    return {file.name: json.loads(file.read_bytes()) if file.suffix == ".json" else file.read_bytes() for file in files}


@pytest.mark.parametrize("name", sliced(TEMPLATES, "qwen3"))
def test_the_template_has_the_settings_unless_the_caller_has_others(waggle, name, tmp_path):
    prompts = {"type": "chat", "system": SYSTEM, "variables": {"enable_thinking": "false", "reasoning_effort": '"low"'}}
    model, out = trained(tmp_path / "model", (FOLDER / f"{name}.jinja").read_text("utf-8"), prompts=prompts), tmp_path / "out"
    try:
        expected = rendered(model, system(SYSTEM), enable_thinking=False, reasoning_effort="low")
    except TemplateError:
        expected = None  # It takes no system message, so no such model can be trained.

    hints = export(waggle, model, out)

    assert "other tokens" not in hints and "llama.cpp sets enable_thinking" in hints
    if expected is not None:
        assert rendered(out) == expected
        own = {"enable_thinking": True, "reasoning_effort": "medium"}
        assert rendered(out, system("Mine."), **own) == rendered(model, system("Mine."), **own)


def test_variables_keep_their_types(waggle, tmp_path):
    values = {"a": {"b": {"c": [1, -2.5, 1e-7, 3.0, None, True, SYSTEM]}}, "documents": [{"title": "t"}], "no-name": 1}
    prompts = {"type": "chat", "variables": {name: json.dumps(value) for name, value in values.items()}}
    model = trained(tmp_path / "model", "  {{ a | tojson }}{{ documents | tojson }} \n", prompts=prompts)

    assert export(waggle, model, tmp_path / "out") == ""

    assert rendered(tmp_path / "out") == rendered(model, **values)


@pytest.mark.parametrize("template", [None, ""])
def test_plain_prompts_get_only_the_tokenizers_bos(waggle, template, tmp_path):
    model, out = trained(tmp_path / "model", template, prompts="plain", columns={"prompt": "ask"}), tmp_path / "out"
    rules = Tokenizer.from_file(str(model / "tokenizer.json"))
    rules.post_processor = processors.TemplateProcessing(
        "<|im_start|> $A", None, [("<|im_start|>", rules.token_to_id("<|im_start|>"))]
    )
    rules.save(str(model / "tokenizer.json"))

    assert export(waggle, model, out) == ""

    tokenizer = AutoTokenizer.from_pretrained(out)
    assert rendered(out, tokenize=True)["input_ids"] == tokenizer(USER[0]["content"]).input_ids
    answered = [*system("Add."), {"role": "assistant", "content": "6"}]
    assert rendered(out, answered) == f"<|im_start|>Add.\n\nWhat is 5 + 1?6{tokenizer.eos_token}"
    if template is None:
        assert rendered(out, plain_prompts=False) == rendered(model)
        assert rendered(out, answered + USER) == rendered(model, answered + USER)


def test_models_of_conversations_or_documents_keep_their_files(waggle, tmp_path):
    for name, template, columns in [("chat", None, {"messages": "turns"}), ("base", "", {"prompt": "text"})]:
        model = trained(tmp_path / name, template, prompts="plain", columns=columns)

        assert export(waggle, model, tmp_path / f"{name}-out") == ""

        assert standard_files(tmp_path / f"{name}-out").get(JINJA) == standard_files(model).get(JINJA)


HERMES = (
    '<tool_call>\n{"name": NAME, "arguments": JSON_OBJECT}\n</tool_call>',
    '<tool_call>\n{"name": "add", "arguments": {"a": "<5>"}}\n</tool_call>\n'
    '<tool_call>\n{"name": "add", "arguments": {}}\n</tool_call>',
    "<tool_response>\n6\n</tool_response>\n<tool_response>\n7\n</tool_response>",
)
LLAMA = (
    '{"name": NAME, "parameters": JSON_OBJECT}',
    '{"name": "add", "parameters": {"a": "<5>"}}\n{"name": "add", "parameters": {}}',
    "6\n7",
)


@pytest.mark.parametrize(("tool_format", "texts"), [("hermes", HERMES), ("llama3-json", LLAMA), ("template", HERMES)])
def test_tools_are_written_as_in_training(waggle, tool_format, texts, tmp_path):
    limits = {"max-tokens": 99, "stop": [], "episodes": tool_format == "template"}
    model = trained(tmp_path / "model", prompts={"type": "chat", "system": "Add.", "tool-format": tool_format}, limits=limits)

    assert export(waggle, model, tmp_path / "out") == ""

    listing = f"These tools are available:\n<tools>\n{json.dumps(TOOLS[0], ensure_ascii=False)}\n</tools>\nTo call one, write:\n"
    question = ("user", USER[0]["content"])
    turns = [("system", f"Add.\n\n{listing}{texts[0]}"), question, ("assistant", texts[1]), ("user", texts[2])]
    assert rendered(tmp_path / "out", EPISODE, tools=TOOLS) == chatml(*turns)
    assert rendered(tmp_path / "out") == chatml(("system", "Add."), question)


def test_what_no_file_can_hold_is_named_and_shown_in_the_card(waggle, tmp_path):
    prompts = {"type": "chat", "system": "Return JSON.", "variables": {"add_generation_prompt": "false"}}
    columns = {"prompt": "Extract {{x}}: {text}", "prompt_input": "more", "answer": "label"}
    model = trained(tmp_path / "model", prompts=prompts, columns=columns, limits={"max-tokens": 9, "stop": ["</a>"]})

    hints = export(waggle, model, tmp_path / "out")

    assert all(part in hints for part in ("other tokens than training", "built each prompt from columns", "stop strings"))
    card = (tmp_path / "out/README.md").read_text()
    assert '"Return JSON."' in card and str(tmp_path) not in card
    assert json.loads(card.split("```json")[-1].partition("```")[0]) == {
        "messages": [{"role": "user", "content": "Extract {x}: {text}\n\n{more}"}],
        "temperature": 0,
        "max_tokens": 9,
        "stop": ["</a>"],
        "chat_template_kwargs": {"add_generation_prompt": False},
    }


@pytest.mark.parametrize("has_file", [True, False])
def test_the_limits_leave_generate_and_pipelines_working(waggle, has_file, tmp_path):
    model, out = trained(tmp_path / "model", limits={"max-tokens": 3, "stop": ["</answer>", "7"]}), tmp_path / "out"
    if not has_file:
        (model / "generation_config.json").unlink(missing_ok=True)

    export(waggle, model, out)

    tokenizer, served = AutoTokenizer.from_pretrained(out), AutoModelForCausalLM.from_pretrained(out)
    assert served.generation_config.stop == ["</answer>", "7"]
    assert served.generation_config.eos_token_id[0] == served.config.eos_token_id
    assert served.generation_config.eos_token_id[-1] == tokenizer.convert_tokens_to_ids("7")
    assert served.generate(torch.tensor([[5, 6]]), min_new_tokens=3).shape == (1, 5)
    assert pipeline("text-generation", out)(USER)[0]["generated_text"][-1]["role"] == "assistant"


@pytest.mark.parametrize("prompts", ["plain", {"type": "chat", "system": SYSTEM, "tool-format": "hermes"}])
@pytest.mark.parametrize("place", ["file", "config", "list"])
def test_waggle_sees_the_original_files_of_its_export(waggle, prompts, place, tmp_path):
    template = (BASE / JINJA).read_text() + "\n"
    model = trained(tmp_path / "model", template if place == "file" else "")
    if place != "file":
        named = [{"name": name, "template": template} for name in ("default", "tool_use")]
        config = json.loads((model / "tokenizer_config.json").read_bytes())
        config["chat_template"] = named if place == "list" else template
        (model / "tokenizer_config.json").write_text(json.dumps(config))
    export(waggle, model, tmp_path / "untrained")
    (model / "waggle_prompts.yaml").write_text(json.dumps({"prompts": prompts}, ensure_ascii=False), encoding="utf-8")
    (model / "waggle_limits.yaml").write_text('{max-tokens: 3, stop: ["7"]}')

    export(waggle, model, tmp_path / "first")
    export(waggle, tmp_path / "first", tmp_path / "second")

    assert rendered(tmp_path / "first") != rendered(model)
    assert standard_files(tmp_path / "second") == standard_files(tmp_path / "first")
    (line,) = from_jsonl(
        waggle("tokenize", "--model", tmp_path / "second", rows=[{"messages": USER, "add_generation_prompt": True}])
    )
    assert line["text"] == rendered(model)
    for file in (tmp_path / "second").glob("waggle_*.yaml"):
        file.unlink()
    export(waggle, tmp_path / "second", tmp_path / "third")
    assert standard_files(tmp_path / "third") == standard_files(tmp_path / "untrained")


def test_edits_of_an_export_are_kept(waggle, tmp_path):
    model = trained(tmp_path / "model", prompts={"type": "chat", "system": "Add."}, limits={"max-tokens": 3, "stop": []})
    export(waggle, model, out := tmp_path / "out")
    (out / JINJA).write_text((out / JINJA).read_text().replace("im_start|>assistant", "im_start|>model"))
    (out / "generation_config.json").write_text('{"max_new_tokens": 8}')
    for file in [*out.glob("waggle_*.yaml"), *out.glob(".*.crc")]:
        file.unlink()

    export(waggle, out, tmp_path / "again")

    assert rendered(tmp_path / "again") == "<|im_start|>user\nWhat is 5 + 1?<|im_end|>\n<|im_start|>model\n"
    assert standard_files(tmp_path / "again")["generation_config.json"]["max_new_tokens"] == 8


@pytest.mark.parametrize(
    "name", sliced(["qwen3.5-multimodal", "qwen2.5-vl", "smolvlm", "gemma3-multimodal"], "qwen3.5-multimodal")
)
def test_a_multimodal_adapter_loads_with_the_class_that_it_declares(waggle, name, folder, tmp_path):
    ids = torch.tensor([[5, 6, 7, 8]])
    adapted = save_adapter(name, folder, tmp_path / "adapter", target_modules=r".*(language|text)_model.*up_proj").eval()
    loaders = [(AutoPeftModel, "out"), (AutoPeftModelForCausalLM, "out")]

    assert "load the adapter with PEFT's AutoPeftModel," in export(
        waggle, tmp_path / "adapter", tmp_path / "out", "--adapter-only"
    )
    if name.startswith("qwen3.5"):
        assert "note" not in export(waggle, tmp_path / "adapter", tmp_path / "text", "--text-adapter")
        export(waggle, tmp_path / "text", tmp_path / "back", "--adapter-only")
        loaders += [(AutoPeftModelForCausalLM, "text"), (AutoPeftModel, "back")]
    else:
        assert "loads none from a" in export(waggle, tmp_path / "adapter", tmp_path / "text", "--text-adapter", code=2)

    for loader, out in loaders:
        logits = loader.from_pretrained(tmp_path / out)(input_ids=ids).logits
        torch.testing.assert_close(logits, adapted(input_ids=ids).logits, rtol=0, atol=1e-4)
