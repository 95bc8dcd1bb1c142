"""Where Waggle differs from TRL on purpose. Each function makes one narrow change to TRL's side of a comparison.

1. ChatML and Qwen3 write a newline after the end-of-turn token. TRL's SFT loss counts it. Waggle's does not,
   because generation has stopped by then.
2. For an assistant-only loss TRL replaces Qwen3's template with one that adds an empty reasoning block to earlier turns.
   Waggle keeps the model's template, so earlier turns look as they do at inference.
3. transformers gives the padding token's input embedding no gradient. Waggle trains it like any other, which only shows
   when that token also ends turns.
"""

from transformers import PreTrainedModel, PreTrainedTokenizerBase

from support.chat_models import chat_template
from support.cli import Row

IGNORED = -100


def sft_without_newlines(row: Row, tokenizer: PreTrainedTokenizerBase) -> Row:
    ids, end = row["input_ids"], tokenizer.encode(tokenizer.eos_token + "\n", add_special_tokens=False)
    return {"labels": [IGNORED if ids[index - 1 : index + 1] == end else label for index, label in enumerate(row["labels"])]}


def qwen3_template_with_masks() -> str:
    """Returns TRL's training template for Qwen3 with the original's rule: reasoning only after the last user message."""
    template, always = chat_template("qwen3_training"), "think_completion + content"
    assert template.count(always) == 1
    return template.replace(always, "(think_completion if loop.index0 > ns.last_query_index else '') + content")


def train_padding_embedding(model: PreTrainedModel) -> None:
    model.get_input_embeddings().padding_idx = None
