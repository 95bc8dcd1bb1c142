"""Each function makes one narrow change to TRL's side of a comparison, for an entry of docs/reference/differences.md."""

from transformers import PreTrainedModel, PreTrainedTokenizerBase

from support.chat_models import chat_template
from support.cli import Row
from support.differences import intended

IGNORED = -100


@intended("sft-newline-after-turn")
def sft_without_newlines(row: Row, tokenizer: PreTrainedTokenizerBase) -> Row:
    ids, end = row["input_ids"], tokenizer.encode(tokenizer.eos_token + "\n", add_special_tokens=False)
    return {"labels": [IGNORED if ids[index - 1 : index + 1] == end else label for index, label in enumerate(row["labels"])]}


@intended("earlier-turns-without-reasoning")
def qwen3_template_with_masks() -> str:
    """Returns TRL's training template for Qwen3 with the original's rule: reasoning only after the last user message."""
    template, always = chat_template("qwen3_training"), "think_completion + content"
    assert template.count(always) == 1
    return template.replace(always, "(think_completion if loop.index0 > ns.last_query_index else '') + content")


@intended("padding-embedding")
def train_padding_embedding(model: PreTrainedModel) -> None:
    model.get_input_embeddings().padding_idx = None
