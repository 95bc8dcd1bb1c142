"""Gemma 4's chat templates, reasoning and tool calls, against transformers and TRL."""

import json
import re
from itertools import groupby

import pytest
from tokenizers import Tokenizer
from transformers import PreTrainedTokenizerFast
from trl import chat_template_utils as trl

from differential.syntax_turns import Json
from differential.test_syntax import JavaClasses, Played
from support.chat_models import chat_template
from support.cli import SharedJvm
from support.tool_models import TINY

# The releases' own templates, v2 and v6, have no training template, and write tool results as turns.
RELEASED = ["gemma4_v2", "gemma4_v6"]
REVISED = ["gemma4", *(f"gemma4_v{number}" for number in (3, 4, 5, 7, 8, 9, 10))]
ENDS = ["<eos>", "<turn|>", "<|tool_response>"]
MARKERS = ["<bos>", "<|turn>", "<|think|>", "<|channel>", "<channel|>", "<|tool>", "<tool|>", '<|"|>']
MARKERS += ["<|tool_call>", "<tool_call|>", "<tool_response|>"]


def tool(name: str, **properties: Json) -> Json:
    parameters = {"type": "object", "properties": properties, "required": list(properties)[:1]}
    return {"type": "function", "function": {"name": name, "description": f"Runs {name}.", "parameters": parameters}}


def call(name: str, **arguments: object) -> Json:
    return {"type": "function", "function": {"name": name, "arguments": arguments}}


def user(text: str) -> Json:
    return {"role": "user", "content": text}


def assistant(text: str, reasoning: str = "", *calls: Json) -> Json:
    further = {"reasoning_content": reasoning, "tool_calls": [each | {"id": each["function"]["name"]} for each in calls]}
    return {"role": "assistant", "content": text} | {key: value for key, value in further.items() if value}


def result(name: str, text: str) -> Json:
    return {"role": "tool", "name": name, "tool_call_id": name, "content": text}


TOOLS = [
    tool("add", terms={"type": "array", "items": {"type": "number"}}, exact={"type": "boolean", "nullable": True}),
    tool("find", text={"type": "string", "enum": ["a", "b"]}, near={"type": "object", "properties": {"x": {"type": "integer"}}}),
]
ADD, FIND = call("add", exact=True, terms=[1, -2.5]), call("find", near={"x": 3}, text='a "b", {c}:\\n\n')
CHATS = {
    "plain": [{"role": "system", "content": "Be brief."}, user("Ice?"), assistant("Floats."), user("Iron?"), assistant("Sinks.")],
    "reasoning": [user("Ice?"), assistant("Floats.", "It is light."), user("Iron?"), assistant("Sinks.", "It is heavy.")],
    "last call": [user("Sum?"), assistant("", "I add.", ADD)],
    "calls": [user("Sum?"), assistant("", "I add.", ADD, FIND), result("add", "7"), result("find", "8"), assistant("7.", "So.")],
    "earlier call": [user("Sum?"), assistant("", "I add.", ADD), result("add", "7"), assistant("7."), user("?"), assistant("8")],
    "text with calls": [
        *(user("Sum?"), assistant("One moment.", "", ADD), result("add", "7")),
        *(assistant("", "", FIND), result("find", "8"), assistant("7.")),
    ],
}


class Gemma4:
    """A tokenizer with Gemma 4's special tokens and one of its templates, opened by both libraries."""

    def __init__(self, waggle: SharedJvm, name: str) -> None:
        rules = Tokenizer.from_file(str(TINY / "tokenizer.json"))
        rules.add_special_tokens(ENDS + MARKERS)
        special = {"bos_token": "<bos>", "eos_token": "<eos>"}
        self.tokenizer = PreTrainedTokenizerFast(tokenizer_object=rules, chat_template=chat_template(name), **special)
        files = {
            "tokenizer.json": rules.to_str(),
            "tokenizer_config.json": json.dumps(special | {"soc_token": "<|channel>", "eoc_token": "<channel|>"}),
            "generation_config.json": json.dumps({"eos_token_id": [rules.token_to_id(end) for end in ENDS]}),
            "chat_template.jinja": chat_template(name),
        }
        self.root, self.java = waggle.jvm.org.waggle, JavaClasses.of(waggle)
        recipe = self.java.ChatRecipe("", self.java.HashMap())
        self.prompts = self.java.prompts(self.java.read(files, self.java.HashMap._java_lang_class), recipe)

    def encode(self, text: str) -> list[int]:
        return self.tokenizer.encode(text, add_special_tokens=False)

    def render(self, messages: list[Json], **variables: object) -> str:
        return self.tokenizer.apply_chat_template(messages, tokenize=False, **variables)

    def trained(self, ids: list[int], mask: list[bool]) -> list[str]:
        """Returns the text of each run of trained tokens."""
        runs = groupby(zip(ids, mask, strict=True), lambda pair: bool(pair[1]))
        return [self.tokenizer.decode([token for token, _ in run]) for is_trained, run in runs if is_trained]

    def sft_example(self, messages: list[Json], variables: Json) -> Json:
        chat = self.java.Chat(json.dumps({"messages": messages[:-1], **variables}))
        extra = self.java.HashMap()
        extra[self.root.executor.prompt.Prompts.REPLY] = json.dumps(messages[-1])
        problem = self.root.common.data.Problem("id", "", chat, "", extra)
        self.prompts.validate(problem)
        passages = self.prompts.conversation(problem, messages[-1]["content"])
        return self.java.plain(self.root.executor.text.tokenizer.MaskedTokens.of(passages))

    def assistant_only(self, messages: list[Json], variables: Json) -> Json:
        tree = self.root.common.storage.Json.parse
        tokens = self.root.executor.prompt.TrlTokens(self.prompts, tree(json.dumps(variables)))
        return self.java.plain(tokens.assistantTurns(tree(json.dumps(messages)), tree("[]")))


@pytest.fixture(scope="module")
def model(waggle: SharedJvm, request: pytest.FixtureRequest) -> Gemma4:
    return Gemma4(waggle, request.param)


def without_block(text: str, reasoning: str) -> str:
    """Removes the last turn's reasoning and all tags, which Waggle writes where the template leaves them out."""
    return re.sub(r"<\|channel>thought\n|\n?<channel\|>", "", text).replace(reasoning, "")


@pytest.mark.parametrize("model", REVISED, indirect=True)
@pytest.mark.parametrize("thinks", [False, True])
def test_sft_trains_what_trl_does_and_no_tool_result(model: Gemma4, thinks: bool) -> None:
    variables = {"tools": TOOLS, "enable_thinking": thinks}
    masking = {"chat_template": trl.get_training_chat_template(model.tokenizer), "return_assistant_tokens_mask": True}
    for name, chat in CHATS.items():
        expected = model.tokenizer.apply_chat_template(chat, **masking, **variables)
        turns = model.trained(expected["input_ids"], expected["assistant_masks"])

        as_trl, own = model.assistant_only(chat, variables), model.sft_example(chat, variables)

        assert as_trl["ids"] == expected["input_ids"], name
        assert model.trained(as_trl["ids"], as_trl["mask"]) == turns, name
        text, trained = model.tokenizer.decode(own["ids"]), "".join(model.trained(own["ids"], own["mask"]))
        reasoning = chat[-1].get("reasoning_content", "")
        assert text.startswith(model.render(chat[:-1], add_generation_prompt=True, **variables)), name
        assert without_block(text, reasoning) == without_block(model.render(chat, **variables), reasoning), name
        assert reasoning in trained, name
        # Waggle's own preprocessing does not train the line break after a turn.
        assert without_block(trained, reasoning) == without_block("".join(turns), reasoning).replace("<turn|>\n", "<turn|>"), name


@pytest.mark.parametrize("model", RELEASED, indirect=True)
def test_sft_trains_the_turns_of_the_first_templates(model: Gemma4) -> None:
    chat = CHATS["earlier call"]

    example = model.sft_example(chat, {"tools": TOOLS})

    assert (
        model.tokenizer.decode(example["ids"]) == model.render(chat[:-1], tools=TOOLS, add_generation_prompt=True) + "8<turn|>\n"
    )
    calls = "<|tool_call>call:add{exact:true,terms:[1,-2.5]}<tool_call|>"
    assert model.trained(example["ids"], example["mask"]) == [text + "<turn|>" for text in (calls, "7.", "8")]


@pytest.mark.parametrize("model", RELEASED + REVISED, indirect=True)
@pytest.mark.parametrize("thinks", [False, True])
def test_an_episode_reads_calls_back_and_continues_as_the_template_does(model: Gemma4, thinks: bool) -> None:
    variables = {"tools": TOOLS, "enable_thinking": thinks}
    messages = [user("Sum?")]
    played = Played(model, messages, variables)
    assert played.text() == model.render(messages, add_generation_prompt=True, **variables)

    for calls in ([ADD, FIND], [FIND]):
        messages = [*messages, assistant("", "", *calls)]
        through = model.render(messages, **variables).removesuffix("\n")
        written = through[through.rindex("<|tool_call>call:" + calls[0]["function"]["name"]) :]
        results = [result(each["function"]["name"], "7") for each in calls]
        messages += results
        # A call inside the reasoning is only a draft.
        opening = "" if played.text().endswith("<|channel>thought\n") else "<|channel>thought\n"
        thought = f"{opening}<|tool_call>call:add{{}}<tool_call|>\n<channel|>" if thinks else ""

        assert played.act(thought + written) == (thought, calls)
        bridge = model.tokenizer.decode(played.observe(results))

        assert through + bridge == model.render(messages, add_generation_prompt=True, **variables)


@pytest.mark.parametrize("model", ["gemma4_v5"], indirect=True)
@pytest.mark.parametrize("sampled", ["<|channel>thought\nIs it 3?\n<channel|>It is 4.", "<|channel>thought\nIs it 3?", "4"])
def test_a_completion_is_split_as_by_trl(model: Gemma4, sampled: str) -> None:
    prompt = model.render([user("2 + 2?")], add_generation_prompt=True, enable_thinking=True)
    tokens = model.encode(sampled + "<turn|>" * sampled.endswith(("4", ".")))
    expected = trl.parse_response(trl.add_response_schema(model.tokenizer), tokens, prefix=model.encode(prompt))

    text = model.prompts.tokenizer().decode(model.java.read(tokens, model.java.ints))

    assert text == sampled
    parts = model.java.plain(model.java.split(prompt, text))
    assert parts == {"reasoning": expected.get("reasoning_content", ""), "content": expected.get("content", "")}
