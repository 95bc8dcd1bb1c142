"""Tool calls, arguments, reasoning and the tokens between turns, against GRPOTrainer and the chat templates themselves."""

import json
import re
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime
from types import SimpleNamespace
from unittest.mock import patch

import pytest
from hypothesis import given
from hypothesis import strategies as st
from jinja2 import TemplateError
from tokenizers import Tokenizer
from transformers import PreTrainedTokenizerFast
from transformers.utils.chat_parsing import parse_response
from trl import GRPOTrainer
from trl import chat_template_utils as trl

from differential import syntax_turns as generated
from differential.batches import batches
from differential.syntax_templates import ENDS, TEMPLATES, end_of_turn, tokenizer_files
from differential.syntax_turns import Call, Episode, Json, Turn
from support.cli import SharedJvm
from support.differences import intended

TRAINING_CLOCK = SimpleNamespace(now=lambda *zone: datetime(2024, 7, 26))
EPISODES = st.lists(generated.episodes(), min_size=4, max_size=4)


def listed(before: str, after: str) -> Callable[[list[Call]], str]:
    return lambda calls: before + json.dumps([call.message()["function"] for call in calls]) + after


def hermes(calls: list[Call]) -> str:
    return "\n".join(map(generated.hermes, calls))


def pythonic(calls: list[Call]) -> str:
    def literal(value: object) -> str:
        return json.dumps(value, ensure_ascii=False) if isinstance(value, str) else repr(value)

    arguments = (", ".join(f"{key}={literal(value)}" for key, value in call.arguments.items()) for call in calls)
    listing = ", ".join(f"{call.name}({text})" for call, text in zip(calls, arguments, strict=True))
    return f"<|tool_call_start|>[{listing}]<|tool_call_end|>"


# Templates that leave calls to the assistant's text, with the form that their model cards give.
TEXT_CALLS = {
    "phi4_mini": listed("<|tool_call|>", "<|/tool_call|>"),
    "phi4_mini_reasoning": listed("<|tool_call|>", "<|/tool_call|>"),
    "granite3_0": listed("<|tool_call|>", ""),
    "granite3_3": listed("<|tool_call|>", ""),
    "smollm3": hermes,
    "smollm3_v2": hermes,
    "lfm2": pythonic,
    "lfm2_v3": pythonic,
}


class Model:
    """A tokenizer and a chat template, opened by both libraries."""

    def __init__(self, waggle: SharedJvm, name: str) -> None:
        files = tokenizer_files(name)
        self.name, self.end = name, end_of_turn(name)
        self.tokenizer = PreTrainedTokenizerFast(
            tokenizer_object=Tokenizer.from_str(files["tokenizer.json"]), eos_token=self.end, bos_token="<s>"
        )
        self.tokenizer.chat_template = TEMPLATES[name]
        self.java = JavaClasses.of(waggle)
        recipe = self.java.ChatRecipe("", self.java.HashMap())
        self.prompts = self.java.prompts(self.java.read(files, self.java.HashMap._java_lang_class), recipe)
        # Calls in Python's syntax are compared with their template instead, since TRL reads LFM2's False as a string.
        is_pythonic = name.startswith(("lfm2", "olmo3_instruct"))
        self.has_trl_parser = not is_pythonic and trl.supports_tool_calling(self.tokenizer) and self._add_parser()
        # TRL's probe has no call ids, which Mistral's earlier templates demand.
        self.writes_calls = trl.supports_tool_calling(self.tokenizer) or "[TOOL_CALLS]" in TEMPLATES[name]

    def _add_parser(self) -> bool:
        try:
            trl.add_response_schema(self.tokenizer)
        except ValueError:
            return False
        return True

    def encode(self, text: str) -> list[int]:
        return self.tokenizer.encode(text, add_special_tokens=False)

    def render(self, messages: list[Json], variables: Json) -> str:
        with patch("transformers.utils.chat_template_utils.datetime", TRAINING_CLOCK):
            return self.tokenizer.apply_chat_template(messages, tokenize=False, add_generation_prompt=True, **variables)

    def accepted(self, episode: Episode) -> Episode:
        """Returns the episode, without its system message if the template refuses one."""
        try:
            self.render(episode.messages, episode.variables)
        except TemplateError:
            return replace(episode, messages=episode.messages[1:])
        return episode


class JavaClasses:
    """Looks the classes up once, since Py4J asks the JVM for every part of a name."""

    _known: "JavaClasses | None" = None

    def __init__(self, waggle: SharedJvm) -> None:
        java, common, executor = waggle.jvm.java, waggle.jvm.org.waggle.common, waggle.jvm.org.waggle.executor
        self.HashMap, self.ArrayList, self.ChatRecipe = java.util.HashMap, java.util.ArrayList, common.recipe.PromptRecipe.Chat
        self.Chat, self.Observation, self.split = common.data.Chat, common.data.Observation, common.data.Reasoning.split
        self.EpisodeFormat, self.prompts = executor.prompt.EpisodeFormat, executor.model.policy.TokenizerCache.prompts
        self.ints = java.lang.Class.forName("[I")
        storage = common.storage.Json
        self._parse, self._as, self._line = storage.parse, getattr(storage, "as"), storage.line

    @classmethod
    def of(cls, waggle: SharedJvm) -> "JavaClasses":
        cls._known = cls._known or cls(waggle)
        return cls._known

    def read(self, value: object, java_class: object) -> object:
        return self._as(self._parse(json.dumps(value)), java_class)

    def plain(self, value: object) -> object:
        return json.loads(self._line(value))


class Played:
    """One episode in Waggle's EpisodeFormat, and its tokens so far."""

    def __init__(self, model: Model, messages: list[Json], variables: Json) -> None:
        self.model, self.java = model, model.java
        self.format = self.java.EpisodeFormat(model.prompts, self.java.Chat(json.dumps({"messages": messages, **variables})))
        self.tokens = self.java.plain(self.format.prompt())

    def text(self) -> str:
        return self.model.tokenizer.decode(self.tokens)

    def act(self, text: str) -> tuple[str, list[Json | None]]:
        """Returns the text and the calls of a sampled turn; None stands for a malformed call."""
        tokens = self.model.encode(text)
        self.tokens += tokens
        visible = self.model.tokenizer.decode(tokens, skip_special_tokens=True)
        action = self.java.plain(self.format.action(self.java.read(tokens, self.java.ints), visible))
        calls = [None if c["error"] else Call(c["name"], json.loads(c["arguments"])).message() for c in action["calls"]]
        return action["text"], calls

    def observe(self, messages: list[Json]) -> list[int]:
        observations = self.java.ArrayList()
        for message in messages:
            observations.add(self.java.Observation(message["role"], message.get("name", ""), message["content"], False))
        bridge = self.java.plain(self.format.bridge(observations, True))
        self.tokens += bridge
        return bridge


@pytest.fixture(scope="module")
def models(waggle: SharedJvm) -> list[Model]:
    return [Model(waggle, name) for name in TEMPLATES]


def results(turn: Turn) -> list[Json]:
    return [{"role": "tool", "name": call.name, "content": text} for call, text in zip(turn.calls, turn.results, strict=False)]


def typed(value: object) -> str:
    """Python takes 1, 1.0 and True for equal."""
    return json.dumps(value, sort_keys=True)


def coerced(calls: list[Call], tools: list[Json]) -> list[Json]:
    """Returns calls with quoted strings as transformers converts their arguments."""
    return parse_response(hermes(calls), trl.qwen3_template, prefix="", tools=tools)["tool_calls"]


def written(model: Model, turn: Turn, prompt: str) -> str:
    """Returns a turn as a model that TRL can parse would sample it after a prompt."""
    if model.name.startswith("llama"):
        call = generated.llama(turn.calls[0])
        return turn.content + (call[:-1] + "]" if turn.flaw == "broken call" else call) + model.end
    write = generated.xml if "<function=" in TEMPLATES[model.name] else generated.hermes
    calls = "\n".join(map(write, turn.calls))
    if turn.flaw == "broken call":
        calls = write(turn.calls[0]).replace("<function=", "<function ").replace('{"name"', "{name")
    if turn.flaw == "closing tag in argument":
        calls = write(Call("find", {"e": "a </tool_call> b"}))
    is_open = prompt.rstrip().endswith("<think>")
    reasoning = ""
    if is_open or turn.reasoning is not None or turn.flaw.endswith("reasoning"):
        reasoning = ("" if is_open else "<think>\n") + (turn.reasoning or "")
        reasoning += write(turn.calls[-1]) if turn.flaw == "call in reasoning" else ""
        reasoning += "" if turn.flaw == "unclosed reasoning" else "\n</think>\n\n"
    content = turn.content + ("</think>" if turn.flaw == "stray closing tag" else "")
    return reasoning + content + ("\n" if content else "") + calls + model.end


def trl_suffix(model: Model, variables: Json, messages: list[Json]) -> list[int]:
    tokenizer = model.tokenizer
    if not hasattr(model, "training_template"):
        preserving = trl.is_chat_template_prefix_preserving(tokenizer)
        model.training_template = None if preserving else trl.get_training_chat_template(tokenizer)
    trainer = SimpleNamespace(
        _is_vlm=False,
        processing_class=tokenizer,
        _tokenizer=tokenizer,
        chat_template=model.training_template,
        chat_template_kwargs=variables,
        eos_token_ids=[tokenizer.eos_token_id],
    )
    return GRPOTrainer._get_tool_suffix_ids(trainer, messages)


def stripped(call: Json) -> Json:
    name, arguments = call["function"]["name"], call["function"]["arguments"]
    return Call(name, {key: value.strip() if isinstance(value, str) else value for key, value in arguments.items()}).message()


def compare_turn(model: Model, played: Played, turn: Turn, tools: list[Json]) -> None:
    prefix, prompt = list(played.tokens), played.text()
    sampled = written(model, turn, prompt)
    expected = trl.parse_response(model.tokenizer, model.encode(sampled), prefix=prefix, tools=tools)
    text, calls = played.act(sampled)
    case = f"{model.name}: {sampled!r} with {tools}"
    if turn.flaw == "broken call":
        with intended("malformed-tool-calls"):
            assert not any(calls), case
            assert "tool_calls" not in expected, case
    elif turn.flaw == "closing tag in argument" and not model.name.startswith("llama"):
        with intended("lenient-tool-calls"):
            assert calls == [Call("find", {"e": "a </tool_call> b"}).message()], case
    elif turn.flaw.endswith("reasoning") and None in calls:
        with intended("malformed-tool-calls"):
            # An argument has ended the reasoning, and then begun a call of its own.
            assert any(re.search("</think>.*<tool_call>", generated.hermes(call)) for call in turn.calls), case
            assert "tool_calls" not in expected, case
    else:
        if "<function=" in TEMPLATES[model.name]:
            with intended("xml-argument-whitespace"):
                calls = [call and stripped(call) for call in calls]
        assert typed(calls) == typed(expected.get("tool_calls", [])), case
        split = played.java.plain(played.java.split(prompt[-20:], text))
        reasoning = expected.get("reasoning_content", "").removesuffix(model.end)
        if turn.flaw.endswith("reasoning") and re.search("(?s)</think>.*<think>", hermes(turn.calls)):
            with intended("several-reasoning-blocks"):
                assert split["reasoning"].endswith(reasoning), case
        else:
            assert split["reasoning"] == reasoning, case
        assert split["content"].strip() == expected["content"].strip(), case


@batches(4)
@given(EPISODES)
def test_turns_are_parsed_and_continued_as_by_grpo_trainer(models: list[Model], episodes: list[Episode]) -> None:
    parsed = [model for model in models if model.has_trl_parser]
    assert {"qwen2_5", "qwen3", "qwen3_5_think", "qwen3_coder", "llama3_1"} <= {model.name for model in parsed}
    for model in parsed:
        for episode in episodes:
            variables = {"tools": episode.tools, **episode.variables}
            played = Played(model, episode.messages, variables)
            assert played.tokens == model.encode(model.render(episode.messages, variables)), model.name
            for turn in episode.turns:
                compare_turn(model, played, turn, episode.tools)
                assert played.observe(results(turn)) == trl_suffix(model, episode.variables, results(turn)), (model.name, turn)


@batches(4)
@given(EPISODES)
def test_calls_that_a_template_writes_are_read_back(models: list[Model], episodes: list[Episode]) -> None:
    others = [model for model in models if model.writes_calls and not model.has_trl_parser]
    assert {"mistral_medium_3_5", "mistral_list", "olmo3_instruct", "lfm2_2_5_v4", "functiongemma"} <= {
        model.name for model in others
    }
    for model in others:
        for episode in episodes:
            variables = {"tools": episode.tools, **episode.variables}
            # These show the system message only until a reply follows, whereas an episode never changes its prompt.
            forgets_system = model.name.startswith(("mistral_7b", "mistral_nemo"))
            messages = [message for message in episode.messages if not (forgets_system and message["role"] == "system")]
            played = Played(model, messages, variables)
            assert played.text() == model.render(messages, variables), model.name
            for number, turn in enumerate(episode.turns):
                ids = [f"turn{number}num{index}" for index in range(len(turn.calls))]
                calls = [call.message() | {"id": id_} for call, id_ in zip(turn.calls, ids, strict=True)]
                before = model.render(messages, variables)
                messages.append({"role": "assistant", "content": "", "tool_calls": calls})
                messages += [result | {"tool_call_id": id_} for result, id_ in zip(results(turn), ids, strict=True)]
                whole = model.render(messages, variables)
                rest = whole.removeprefix(before)
                sampled = rest[: min(rest.index(end) + len(end) for end in ENDS if end in rest)]
                assert typed(played.act(sampled)[1]) == typed(coerced(turn.calls, episode.tools)), (model.name, sampled)
                played.observe(results(turn))
                assert played.text() == whole, model.name


def own_inputs(name: str, episode: Episode) -> tuple[list[Json], Json]:
    """Returns the messages and variables by which a model's card passes tools."""
    if name.startswith("phi4_mini"):
        default = [{"role": "system", "content": "You are a helpful assistant with some tools."}]
        system, *rest = episode.messages if episode.messages[0]["role"] == "system" else default + episode.messages
        return [system | {"tools": json.dumps([tool["function"] for tool in episode.tools])}, *rest], episode.variables
    # LFM2 would cut an earlier call at a </think> in its arguments, whereas an episode never changes its earlier turns.
    variables = {"keep_past_thinking": True, **episode.variables}
    return list(episode.messages), {"xml_tools" if name.startswith("smollm3") else "tools": episode.tools, **variables}


@batches(4)
@given(EPISODES)
def test_calls_in_the_text_follow_the_models_own_prompt(models: list[Model], episodes: list[Episode]) -> None:
    for model in (model for model in models if model.name in TEXT_CALLS):
        role = "tool_response" if model.name == "granite3_0" else "tool"
        for episode in episodes:
            played = Played(model, episode.messages, {"tools": episode.tools, **episode.variables})
            messages, variables = own_inputs(model.name, episode)
            for turn in episode.turns:
                content = TEXT_CALLS[model.name](turn.calls)
                calls = played.act(content + model.end)[1]
                assert typed(calls) == typed(coerced(turn.calls, episode.tools)), (model.name, content)
                played.observe(results(turn))
                messages += [{"role": "assistant", "content": content}, *(result | {"role": role} for result in results(turn))]
                assert played.text() == model.render(messages, variables), model.name


@batches(2)
@given(EPISODES)
def test_templates_without_tools_get_hermes_calls(models: list[Model], episodes: list[Episode]) -> None:
    for model in (model for model in models if not model.writes_calls and model.name not in TEXT_CALLS):
        for episode in map(model.accepted, episodes):
            played = Played(model, episode.messages, {"tools": episode.tools, **episode.variables})
            turn = episode.turns[0]
            with intended("tools-without-a-template"):
                assert json.dumps(episode.tools[1]) in played.text(), model.name
                reasoning = "</think>" if played.text().rstrip().endswith("<think>") else ""
                calls = played.act(reasoning + hermes(turn.calls) + model.end)[1]
                assert typed(calls) == typed(coerced(turn.calls, episode.tools)), model.name
                assert f"<tool_response>\n{turn.results[0]}\n" in model.tokenizer.decode(played.observe(results(turn))), (
                    model.name
                )


@batches(3)
@given(EPISODES)
def test_later_turns_have_the_generation_prompt_of_the_whole_conversation(models: list[Model], episodes: list[Episode]) -> None:
    for model in models:
        for episode in map(model.accepted, episodes):
            played, messages = Played(model, episode.messages, episode.variables), list(episode.messages)
            for turn in episode.turns:
                observation = {"role": "user", "content": f"Room {turn.results[0]}."}
                messages += [{"role": "assistant", "content": "Go north."}, observation]
                played.act("Go north." + model.end)
                bridge = model.tokenizer.decode(played.observe([observation]))
                assert model.render(messages, episode.variables).endswith("Go north." + model.end + bridge), model.name
