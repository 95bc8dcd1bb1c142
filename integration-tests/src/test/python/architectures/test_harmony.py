"""Conversations, loss masks and episodes in the message format of gpt-oss, with the template that TRL ships."""

import json
from collections.abc import Iterator, Sequence
from contextlib import closing
from datetime import datetime
from itertools import groupby
from types import SimpleNamespace

import pytest
from py4j.java_gateway import JavaObject
from transformers import PreTrainedTokenizerFast

from architectures.vocabularies import chatml
from support.chat_models import chat_template
from support.cli import Row, SharedJvm

MARKERS = ["<|start|>", "<|channel|>", "<|constrain|>", "<|message|>", "<|end|>", "<|call|>", "<|return|>"]
PARAMETERS = {
    "type": "object",
    "properties": {
        "city": {"type": "string", "description": "Where."},
        "days": {"type": "integer", "default": 1},
        "unit": {"type": "string", "enum": ["C", "F"], "default": "C"},
        "fields": {"type": "array", "items": {"type": "object", "properties": {"name": {"type": "string"}}}},
    },
    "required": ["city"],
}
TOOLS = [{"type": "function", "function": {"name": "weather", "description": "Tells it.", "parameters": PARAMETERS}}]
CALLS = [{"type": "function", "function": {"name": "weather", "arguments": {"city": "Oslo", "days": 2}}}]
OPENING = [{"role": "system", "content": "Be brief."}, {"role": "user", "content": "Is Oslo cold?"}]
CALL = {"role": "assistant", "content": "", "thinking": "Look it up.", "tool_calls": CALLS}
RESULT = {"role": "tool", "name": "weather", "content": "3 °C"}
FIRST = {"role": "assistant", "thinking": "It is.", "content": "Yes."}
AGAIN = {"role": "user", "content": "And Rome?"}
LAST = {"role": "assistant", "thinking": "It is south.", "content": "No."}

WRITTEN_CALL = ' to=functions.weather<|channel|>commentary json<|message|>{"city": "Oslo", "days": 2}<|call|>'
WRITTEN_LAST = "<|channel|>analysis<|message|>It is south.<|end|><|start|>assistant<|channel|>final<|message|>No.<|return|>"
ANALYSIS = "<|channel|>analysis<|message|>Look it up.<|end|><|start|>assistant"
CHATS = {
    "one turn": ([*OPENING, LAST], [WRITTEN_LAST]),
    "two turns": ([*OPENING, FIRST, AGAIN, LAST], ["<|channel|>final<|message|>Yes.", WRITTEN_LAST]),
    "a call": ([*OPENING, CALL], [ANALYSIS + WRITTEN_CALL]),
    "an answered call": ([*OPENING, CALL, RESULT, LAST], [ANALYSIS + WRITTEN_CALL, WRITTEN_LAST]),
    "two answered calls": (
        [*OPENING, CALL, RESULT, FIRST, AGAIN, CALL, RESULT, LAST],
        [WRITTEN_CALL, "<|channel|>final<|message|>Yes.", ANALYSIS + WRITTEN_CALL, WRITTEN_LAST],
    ),
    "calls around an answer": (
        [*OPENING, CALL, RESULT, FIRST, AGAIN, CALL],
        [WRITTEN_CALL, "<|channel|>final<|message|>Yes.", ANALYSIS + WRITTEN_CALL],
    ),
}


@pytest.fixture(autouse=True)
def _training_date(monkeypatch: pytest.MonkeyPatch) -> None:
    """Gives transformers the date that training gives to templates."""
    clock = SimpleNamespace(now=lambda *zone: datetime(2024, 7, 26))
    monkeypatch.setattr("transformers.utils.chat_template_utils.datetime", clock)


@pytest.fixture(scope="module")
def tokenizer() -> PreTrainedTokenizerFast:
    made = chatml()
    made.add_special_tokens({"eos_token": "<|return|>", "additional_special_tokens": MARKERS})
    made.chat_template = chat_template("gptoss")
    return made


@pytest.fixture(scope="module")
def prompts(waggle: SharedJvm, tokenizer: PreTrainedTokenizerFast) -> Iterator[JavaObject]:
    root, files = waggle.jvm.org.waggle, waggle.jvm.java.util.HashMap()
    files["tokenizer.json"] = tokenizer.backend_tokenizer.to_str()
    files["tokenizer_config.json"] = json.dumps({"eos_token": tokenizer.eos_token, "chat_template": tokenizer.chat_template})
    with closing(root.executor.text.tokenizer.Tokenizer.of(files)) as opened:
        template = root.executor.prompt.ChatTemplate.of(files)
        yield root.executor.prompt.Prompts(opened, template, root.common.recipe.PromptRecipe.Plain())


def rendered(tokenizer: PreTrainedTokenizerFast, messages: Sequence[Row], **options: object) -> str:
    return tokenizer.apply_chat_template(messages, TOOLS, tokenize=False, **options)


def chat(waggle: SharedJvm, messages: Sequence[Row]) -> JavaObject:
    return waggle.jvm.org.waggle.common.data.Chat(json.dumps({"messages": messages, "tools": TOOLS}))


def example(waggle: SharedJvm, prompts: JavaObject, messages: Sequence[Row]) -> list[tuple[int, bool]]:
    """Returns the token ids of an SFT example, each with its loss mask."""
    root, extra = waggle.jvm.org.waggle, waggle.jvm.java.util.HashMap()
    extra[root.executor.prompt.Prompts.REPLY] = json.dumps(messages[-1])
    problem = root.common.data.Problem("id", "", chat(waggle, messages[:-1]), "", extra)
    prompts.validate(problem)
    assert list(prompts.omitted(problem)) == []
    passages = prompts.conversation(problem, messages[-1]["content"])
    return [(token, passage.said()) for passage in passages for token in listed(waggle, passage.tokens())]


def listed(waggle: SharedJvm, array: JavaObject) -> list[int]:
    return json.loads(waggle.jvm.java.util.Arrays.toString(array))


@pytest.mark.parametrize("case", CHATS)
def test_sft_has_transformers_prompt_and_trains_the_assistants_turns(waggle, prompts, tokenizer, case):
    messages, expected = CHATS[case]

    tokens = example(waggle, prompts, messages)

    prompt = rendered(tokenizer, messages[:-1], add_generation_prompt=True)
    assert tokenizer.decode([token for token, _ in tokens]) == prompt + expected[-1]
    runs = [[token for token, _ in run] for trained, run in groupby(tokens, lambda pair: pair[1]) if trained]
    assert [tokenizer.decode(run) for run in runs] == expected


@pytest.mark.parametrize("case", CHATS)
def test_assistant_only_loss_has_the_mask_of_trls_training_template(waggle, prompts, tokenizer, case):
    messages, _ = CHATS[case]
    training = chat_template("gptoss_training")
    expected = tokenizer.apply_chat_template(messages, TOOLS, chat_template=training, return_assistant_tokens_mask=True)
    tree = waggle.jvm.com.fasterxml.jackson.databind.ObjectMapper().readTree
    trl = waggle.jvm.org.waggle.executor.prompt.TrlTokens(prompts, tree(json.dumps({"tools": TOOLS})))

    actual = trl.assistantTurns(tree(json.dumps(messages)), tree("[]"))

    assert listed(waggle, actual.ids()) == expected["input_ids"]
    assert listed(waggle, actual.mask()) == [bool(trained) for trained in expected["assistant_masks"]]


def test_the_text_of_a_sampled_turn_is_trained_as_the_same_messages(waggle, prompts, tokenizer):
    text = prompts.tokenizer().decode(waggle.array(waggle.jvm.int, tokenizer.encode(WRITTEN_LAST)))

    tokens = example(waggle, prompts, [*OPENING, {"role": "assistant", "content": text}])

    assert text == "<think>It is south.</think>No."
    assert tokenizer.decode([token for token, trained in tokens if trained]) == WRITTEN_LAST


def test_an_episode_has_the_text_of_the_whole_conversation(waggle, prompts, tokenizer):
    root = waggle.jvm.org.waggle
    episode = root.executor.prompt.EpisodeFormat(prompts, chat(waggle, OPENING))
    ids = tokenizer.encode(ANALYSIS + WRITTEN_CALL)
    sampled = waggle.array(waggle.jvm.int, ids)

    prompt = listed(waggle, episode.prompt())
    action = episode.action(sampled, prompts.tokenizer().decode(sampled))
    results = waggle.jvm.java.util.Collections.singletonList(root.common.data.Observation.result("weather", RESULT["content"]))
    bridge = listed(waggle, episode.bridge(results, episode.hasEnded(sampled)))

    assert not episode.bypassesTemplateTools()
    assert action.text() == "<think>Look it up.</think>"
    assert [(call.name(), json.loads(call.arguments())) for call in action.calls()] == [tuple(CALLS[0]["function"].values())]
    assert tokenizer.decode(prompt + ids + bridge) == rendered(tokenizer, [*OPENING, CALL, RESULT], add_generation_prompt=True)
