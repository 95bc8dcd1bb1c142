"""With every chat template of TRL's collection, a trained last turn follows the generation prompt and has the row's content."""

import json
import re
from datetime import datetime
from functools import cache
from types import SimpleNamespace

import pytest
from tokenizers import Tokenizer
from transformers import PreTrainedTokenizerFast
from trl import chat_template_utils as trl

from differential.syntax_templates import FOLDER, IMITATED
from differential.syntax_turns import Json
from differential.test_syntax import JavaClasses
from support.cli import SharedJvm
from support.slices import sliced
from support.tool_models import TINY

TEMPLATES = {file.stem: file.read_text(encoding="utf-8") for file in sorted(FOLDER.glob("*.jinja"))} | IMITATED
# These write only lists of content parts, which they get when the folder has an image processor.
NEED_PARTS = re.compile(r"(idefics[23]|llava_next|smolvlm)(_training)?")
NAMES = [name for name in TEMPLATES if not NEED_PARTS.fullmatch(name)]
TAGS = {"<think>": "</think>", "<|channel>thought": "<channel|>", "[THINK]": "[/THINK]"}
MARKER = re.compile(r"<[|\uff5c][^<>\s]+>|<\w+\|>|<\w+_of_\w+>|</assistant>|\[/?INST]")

ANSWER, REASONING = "Yes it floats.", "Ice is light."
REPLIES = {
    "plain": {"content": ANSWER},
    "tags": {"content": f"<think>\n{REASONING}\n</think>\n\n{ANSWER}"},
    "tight tags": {"content": f"<think>{REASONING}</think>{ANSWER}"},
    "field": {"content": ANSWER, "reasoning_content": REASONING},
}
QUESTION = {"role": "user", "content": "Does ice float?"}
HISTORY = [{"role": "user", "content": "And iron?"}, {"role": "assistant", "content": "No it sinks."}, QUESTION]


@pytest.fixture(autouse=True)
def _day_of_training(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("transformers.utils.chat_template_utils.datetime", SimpleNamespace(now=lambda: datetime(2024, 7, 26)))


@cache
def rules() -> Tokenizer:
    tokenizer = Tokenizer.from_file(str(TINY / "tokenizer.json"))
    tokenizer.add_special_tokens(["<s>", "</s>", *sorted({tag for text in TEMPLATES.values() for tag in MARKER.findall(text)})])
    return tokenizer


class Model:
    """One template, opened by Waggle and by transformers."""

    def __init__(self, waggle: SharedJvm, name: str) -> None:
        special = {"bos_token": "<s>", "eos_token": "</s>"}
        self.source = TEMPLATES[name]
        self.reference = PreTrainedTokenizerFast(tokenizer_object=rules(), chat_template=self.source, **special)
        stops = [rules().token_to_id(token) for token in ("</s>", "<|return|>")]
        files = {
            "tokenizer.json": rules().to_str(),
            "tokenizer_config.json": json.dumps(special),
            "generation_config.json": json.dumps({"eos_token_id": stops}),
        }
        self.java, root = JavaClasses.of(waggle), waggle.jvm.org.waggle
        files = self.java.read(files | {"chat_template.jinja": self.source}, self.java.HashMap._java_lang_class)
        self.prompts = self.java.prompts(files, self.java.ChatRecipe("", self.java.HashMap()))
        self.encoder = root.executor.learn.gradient.CompletionEncoder(self.prompts)
        self._problem, self._preference = root.common.data.Problem, root.common.data.Preference
        self._trl, self._tree = root.executor.prompt.TrlTokens, root.common.storage.Json.parse

    def render(self, messages: list[Json], **variables: object) -> str:
        return self.reference.apply_chat_template(messages, tokenize=False, **variables)

    def problem(self, messages: list[Json], variables: Json, **replies: Json) -> object:
        extra = {f"whole-{key}": json.dumps({"role": "assistant", **reply}) for key, reply in replies.items()}
        chat = self.java.Chat(json.dumps({"messages": messages, **variables}))
        return self._problem("id", "", chat, "", self.java.read(extra, self.java.HashMap._java_lang_class))

    def decode(self, ids: list[int]) -> str:
        return rules().decode(ids, skip_special_tokens=False)

    def sft(self, messages: list[Json], variables: Json, reply: Json) -> tuple[str, str]:
        """Returns the text before the last trained turn, and that turn."""
        passages = self.java.plain(self.prompts.conversation(self.problem(messages, variables, reply=reply), reply["content"]))
        last = max(index for index, passage in enumerate(passages) if passage["said"])
        texts = [self.decode(passage["tokens"]) for passage in passages]
        return "".join(texts[:last]), "".join(texts[last:])

    def pair(self, messages: list[Json], variables: Json, chosen: Json, rejected: Json) -> list[tuple[list[int], str]]:
        """Returns the prompt's tokens and the completion's text of each side."""
        problem = self.problem(messages, variables, chosen=chosen, rejected=rejected)
        sides = self.encoder.pair(problem, self._preference(chosen["content"], rejected["content"]))
        return [(self.java.plain(side.promptTokens()), self.decode(self.java.plain(side.tokens()))) for side in sides]

    def assistant_only(self, messages: list[Json]) -> Json:
        tokens = self._trl(self.prompts, self._tree("{}"))
        return self.java.plain(tokens.assistantTurns(self._tree(json.dumps(messages)), self._tree("[]")))

    def settings(self) -> list[Json]:
        switches = [name for name in ("enable_thinking", "thinking") if re.search(rf"\b{name} (is|\|) ?def", self.source)]
        switches = switches or ["enable_thinking"] * ("enable_thinking" in self.source)
        return [{}, *({name: value} for name in switches[:1] for value in (True, False))]


def assert_well_formed(prompt: str, turn: str, reasons: bool) -> None:
    """The answer is outside any block, and an empty block is not followed by another, unless the prompt wrote it."""
    text = prompt[prompt.rindex(QUESTION["content"]) :] + turn
    before_answer = text[: text.index(ANSWER)]
    for opening, closing in TAGS.items():
        assert before_answer.rfind(opening) <= before_answer.rfind(closing)
        if not (reasons and prompt.rstrip().endswith(closing)):
            assert before_answer.count(opening) <= 1 and before_answer.count(closing) <= 1


@pytest.mark.parametrize("name", sliced(NAMES, "deepseek_r1_distill", "gemma4_v10", "qwen3_5_nothink", "olmo3_think"))
def test_the_last_turn_follows_the_generation_prompt_and_has_the_content(waggle: SharedJvm, name: str) -> None:
    model = Model(waggle, name)
    for variables in model.settings():
        for messages in ([QUESTION], HISTORY):
            prompt = model.render(messages, add_generation_prompt=True, **variables)
            sampled = model.java.plain(model.prompts.tokens(model.problem(messages, variables)))
            for kind, reply in REPLIES.items():
                case = f"{kind}, {len(messages)} messages, {variables}"

                context, turn = model.sft(messages, variables, reply)
                chosen, rejected = model.pair(messages, variables, reply, {"content": "No."})

                assert context == prompt, case
                assert chosen[0] == rejected[0] == sampled, case
                assert ANSWER in chosen[1] and turn.startswith(chosen[1]) and "No." in rejected[1], case
                whole = model.render([*messages, {"role": "assistant", **reply}], **variables)
                assert turn.partition(ANSWER)[2] == whole.partition(ANSWER)[2], case
                assert_well_formed(prompt, turn, kind != "plain")
                if kind == "plain" and whole.startswith(prompt) and not whole.partition(ANSWER)[0].endswith("<think>"):
                    assert prompt + turn == whole, case
                elif kind == "field" and REASONING not in turn:
                    # A model without reasoning tags gets none, and the run is told.
                    assert not any(closing in model.source for closing in TAGS.values()), case
                    assert "reasoning" in model.prompts.omitted(model.problem(messages, variables, reply=reply))[0], case
                elif kind != "plain":
                    assert REASONING in turn.partition(ANSWER)[0], case


@pytest.mark.parametrize(
    ("name", "kind", "expected"),
    [
        ("deepseek_r1_distill", "plain", "\n</think>\n\n"),
        ("deepseek_r1_distill", "tags", f"{REASONING}\n</think>\n\n"),
        ("deepseek_r1_distill", "field", f"{REASONING}\n</think>\n\n"),
        ("deepseek_r1_distill_v2", "tags", f"<think>\n{REASONING}\n</think>\n\n"),
        ("gemma4_v10", "plain", ""),
        ("gemma4", "field", f"<|channel>thought\n{REASONING}\n<channel|>"),
        ("glm4_7", "plain", "</think>"),
        ("qwen3_8", "tags", f"{REASONING}\n</think>\n\n"),
    ],
)
def test_what_precedes_the_answer(waggle: SharedJvm, name: str, kind: str, expected: str) -> None:
    _, turn = Model(waggle, name).sft([QUESTION], {}, REPLIES[kind])

    assert turn.partition(ANSWER)[0] == expected


@pytest.mark.parametrize("name", ["deepseek_r1_distill", "deepseek_r1_distill_v2"])
@pytest.mark.parametrize("kind", ["plain", "tags"])
def test_an_assistant_only_loss_keeps_the_reasoning_as_trl_does(waggle: SharedJvm, name: str, kind: str) -> None:
    model = Model(waggle, name)
    chat = [QUESTION, {"role": "assistant", **REPLIES[kind]}] * 2
    template = trl.get_training_chat_template(model.reference)

    expected = model.reference.apply_chat_template(chat, chat_template=template, return_assistant_tokens_mask=True)

    tokens = model.assistant_only(chat)
    assert tokens["ids"] == expected["input_ids"]
    assert tokens["mask"] == list(map(bool, expected["assistant_masks"]))
