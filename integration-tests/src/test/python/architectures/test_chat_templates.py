"""Each family's published chat template gives transformers' token ids, with the loss on the assistant turns."""

import json
import re
import string
from collections.abc import Iterator
from contextlib import closing, contextmanager
from itertools import groupby

import pytest
from py4j.java_gateway import JavaObject
from tokenizers import AddedToken, Tokenizer, decoders, models, normalizers, pre_tokenizers, trainers
from transformers import PreTrainedTokenizerFast

from support.chat_models import chat_template
from support.cli import Row, SharedJvm

TEXTS = ("Be brief.", "Does ice float?", "Yes it does.", "And iron?", "No it sinks.")
CHAT = [{"role": role, "content": text} for role, text in zip(("system", *["user", "assistant"] * 2), TEXTS, strict=True)]
CALL = {"type": "function", "function": {"name": "weigh", "arguments": {"what": "iron"}}}
CALLING = [{"role": "assistant", "content": "", "tool_calls": [CALL]}, {"role": "tool", "content": "7.9"}]
GLM_STOPS = ["<|endoftext|>", "<|user|>", "<|observation|>"]
# By template: EOS, the token that ends a turn, and the trained text of the last turn.
TEMPLATES = {
    "mistral": ("</s>", "</s>", "{}</s>"),
    "mistral_v2": ("</s>", "</s>", "{}</s>"),
    # The syntax of Ministral 3.
    "mistral_medium_3_5": ("</s>", "</s>", "{}</s>"),
    "phi3": ("<|endoftext|>", "<|end|>", "{}<|end|><|endoftext|>"),
    "phi4": ("<|im_end|>", "<|im_end|>", "{}<|im_end|>"),
    "phi4_mini": ("<|endoftext|>", "<|end|>", "{}<|end|><|endoftext|>"),
    "gemma": ("<eos>", "<end_of_turn>", "{}<end_of_turn>"),
    "gemma3": ("<eos>", "<end_of_turn>", "{}<end_of_turn>"),
    **dict.fromkeys(("lfm2", "lfm2_v2", "lfm2_2_5", "lfm2_2_5_v4"), ("<|im_end|>", "<|im_end|>", "{}<|im_end|>")),
    "olmo3_instruct": ("<|endoftext|>", "<|im_end|>", "{}<|endoftext|>"),
    "qwen3": ("<|im_end|>", "<|im_end|>", "<think></think>{}<|im_end|>"),
    "qwen3_5_nothink": ("<|im_end|>", "<|im_end|>", "{}<|im_end|>"),
    "qwen3_5_think": ("<|im_end|>", "<|im_end|>", "</think>{}<|im_end|>"),
}


def sentencepiece(template: str, eos: str, style: str) -> PreTrainedTokenizerFast:
    """A tokenizer that inserts a space at the start of a text, as Mistral's, or also after special tokens, as Phi-3's."""
    bpe = Tokenizer(models.BPE())
    bpe.pre_tokenizer, bpe.decoder = pre_tokenizers.Metaspace(prepend_scheme="first"), decoders.Metaspace()
    bpe.train_from_iterator(TEXTS, trainers.BpeTrainer(initial_alphabet=list(string.printable), show_progress=False))
    if style == "phi3":
        bpe.pre_tokenizer = None
        bpe.normalizer = normalizers.Sequence([normalizers.Prepend("▁"), normalizers.Replace(" ", "▁")])
    markers = sorted(set(re.findall(r"<\|\w+\|>|<\w+_of_turn>", template)))
    bpe.add_special_tokens([AddedToken(marker, rstrip=style == "phi3", normalized=False) for marker in markers])
    return PreTrainedTokenizerFast(tokenizer_object=bpe, bos_token="<s>", eos_token=eos, chat_template=template)


@contextmanager
def open_prompts(waggle: SharedJvm, tokenizer: PreTrainedTokenizerFast, stops: list[str]) -> Iterator[JavaObject]:
    root, java = waggle.jvm.org.waggle, waggle.jvm.java
    files = java.util.HashMap()
    files["tokenizer.json"] = tokenizer.backend_tokenizer.to_str()
    files["tokenizer_config.json"] = json.dumps({**tokenizer.special_tokens_map, "chat_template": tokenizer.chat_template})
    files["generation_config.json"] = json.dumps({"eos_token_id": tokenizer.convert_tokens_to_ids(stops)})
    package = root.executor.prompt
    with closing(root.executor.text.tokenizer.Tokenizer.of(files)) as opened:
        yield package.Prompts(opened, package.ChatTemplate.of(files), root.common.recipe.PromptRecipe.Plain())


def sft_example(
    waggle: SharedJvm, tokenizer: PreTrainedTokenizerFast, stops: list[str], chat: list[Row]
) -> list[tuple[int, bool]]:
    """Returns Waggle's token ids of a conversation, each with its loss mask."""
    data, java = waggle.jvm.org.waggle.common.data, waggle.jvm.java
    problem = data.Problem("id", "", data.Chat(json.dumps({"messages": chat[:-1]})), "", java.util.HashMap())
    with open_prompts(waggle, tokenizer, stops) as prompts:
        passages = [(passage.tokens(), passage.said()) for passage in prompts.conversation(problem, chat[-1]["content"])]
        return [(token, trained) for tokens, trained in passages for token in json.loads(java.util.Arrays.toString(tokens))]


@pytest.mark.parametrize("style", ["mistral", "phi3"])
@pytest.mark.parametrize("name", TEMPLATES)
def test_token_ids_and_loss_mask(waggle, name, style):
    eos, stop, last = TEMPLATES[name]
    tokenizer = sentencepiece(chat_template(name), eos, style)
    # Gemma 2's template refuses a system message.
    chat = CHAT[1:] if name == "gemma" else CHAT

    example = sft_example(waggle, tokenizer, [stop], chat)

    assert [token for token, _ in example] == tokenizer.apply_chat_template(chat)["input_ids"]
    turns = [tokenizer.decode([token for token, _ in run]) for trained, run in groupby(example, lambda pair: pair[1]) if trained]
    assert [turn.replace("\n", "").strip() for turn in turns] == [TEXTS[2] + stop, last.format(TEXTS[4])]


def test_reasoning_is_trained_when_the_template_changes_its_whitespace(waggle):
    tokenizer = sentencepiece(chat_template("qwen3_5_nothink"), "<|im_end|>", "mistral")
    chat = [*CHAT[:2], {"role": "assistant", "content": "<think>It is light.</think>Yes"}]

    trained = [token for token, mask in sft_example(waggle, tokenizer, ["<|im_end|>"], chat) if mask]

    assert tokenizer.decode(trained) == "<think>\nIt is light.\n</think>\n\nYes<|im_end|>"


@pytest.mark.parametrize("reasoning", ["", "It is dense.</think>"])
def test_glm_learns_the_next_role_as_its_stop_token(waggle, reasoning):
    tokenizer = sentencepiece(chat_template("glm4_7"), "<|endoftext|>", "mistral")
    chat = [*CHAT[:4], *CALLING, {"role": "assistant", "content": reasoning + TEXTS[4]}]

    example = sft_example(waggle, tokenizer, GLM_STOPS, chat)

    # The generation prompt opens a reasoning block, which a plain reply closes.
    last = (reasoning or "</think>") + TEXTS[4] + "<|user|>"
    prompt = tokenizer.apply_chat_template(chat[:-1], add_generation_prompt=True)["input_ids"]
    assert tokenizer.decode([token for token, _ in example]) == tokenizer.decode(prompt) + last
    turns = [tokenizer.decode([token for token, _ in run]) for trained, run in groupby(example, lambda pair: pair[1]) if trained]
    assert turns == [
        TEXTS[2] + "<|user|>",
        "<tool_call>weigh<arg_key>what</arg_key><arg_value>iron</arg_value></tool_call><|observation|>",
        last,
    ]


@pytest.mark.parametrize("chat", [CHAT, [*CHAT[:2], CALLING[0]], [*CHAT[:2], *CALLING, CHAT[2]]], ids=["text", "call", "result"])
def test_glms_assistant_only_loss_has_the_stop_tokens_of_trls_training_template(waggle, chat):
    tokenizer = sentencepiece(chat_template("glm4_7"), "<|endoftext|>", "mistral")
    parse = waggle.jvm.org.waggle.common.storage.Json.parse

    with open_prompts(waggle, tokenizer, GLM_STOPS) as prompts:
        trl_tokens = waggle.jvm.org.waggle.executor.prompt.TrlTokens(prompts, parse("{}"))
        ours = trl_tokens.assistantTurns(parse(json.dumps(chat[:-1])), parse(json.dumps(chat[-1:])))

    theirs = tokenizer.apply_chat_template(
        chat, chat_template=chat_template("glm4_7_training"), return_assistant_tokens_mask=True
    )
    assert list(ours.ids()) == theirs["input_ids"]
    stops = [index for index, token in enumerate(ours.ids()) if token in tokenizer.convert_tokens_to_ids(GLM_STOPS)]
    assert [ours.mask()[index] for index in stops] == [theirs["assistant_masks"][index] for index in stops]
