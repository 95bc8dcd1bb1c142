"""Tiny chat models: random weights and a small byte-level vocabulary, with the templates of published models."""

from collections.abc import Iterable
from dataclasses import dataclass
from importlib.resources import files
from pathlib import Path

import torch
from tokenizers import Tokenizer, decoders, models, pre_tokenizers, processors, trainers
from transformers import AutoConfig, AutoModelForCausalLM, AutoModelForSequenceClassification, PreTrainedTokenizerFast


def chat_template(name: str) -> str:
    """Returns a chat template from TRL's collection."""
    return (files("trl") / "chat_templates" / f"{name}.jinja").read_text(encoding="utf-8")


@dataclass(frozen=True)
class Family:
    """An architecture with a chat template and its special tokens."""

    name: str
    model_type: str
    template: str
    eos: str
    pad: str | None
    markers: tuple[str, ...]
    bos: str | None = None
    added_tokens: tuple[str, ...] = ()

    def save_policy(self, folder: Path, corpus: Iterable[str]) -> Path:
        """Saves a language model whose vocabulary is learned from the corpus."""
        return self._save(AutoModelForCausalLM, folder, corpus)

    def save_classifier(self, folder: Path, corpus: Iterable[str], labels: tuple[str, ...] = ("LABEL_0",)) -> Path:
        """Saves a sequence classifier whose vocabulary is learned from the corpus."""
        return self._save(AutoModelForSequenceClassification, folder, corpus, id2label=dict(enumerate(labels)))

    def _save(self, auto_class: type, folder: Path, corpus: Iterable[str], **settings: object) -> Path:
        tokenizer = self._tokenizer(corpus)
        config = AutoConfig.for_model(
            self.model_type,
            vocab_size=len(tokenizer),
            hidden_size=32,
            intermediate_size=64,
            num_hidden_layers=2,
            num_attention_heads=4,
            num_key_value_heads=2,
            head_dim=8,
            max_position_embeddings=1024,
            # With the default of 0.02 all tokens have nearly the same loss, and a wrong mask would not show in it.
            initializer_range=0.2,
            bos_token_id=tokenizer.bos_token_id,
            eos_token_id=tokenizer.eos_token_id,
            pad_token_id=tokenizer.pad_token_id,
            **settings,
        )
        torch.manual_seed(0)
        model = auto_class.from_config(config)
        # transformers zeroes the padding token's embedding; in a published model it is a row like any other.
        torch.nn.init.normal_(model.get_input_embeddings().weight, std=config.initializer_range)
        model.save_pretrained(folder)
        tokenizer.save_pretrained(folder)
        return folder

    def _tokenizer(self, corpus: Iterable[str]) -> PreTrainedTokenizerFast:
        special = [token for token in (self.bos, self.eos, self.pad, *self.markers) if token]
        bpe = Tokenizer(models.BPE())
        bpe.pre_tokenizer = pre_tokenizers.ByteLevel(add_prefix_space=False)
        bpe.decoder = decoders.ByteLevel()
        alphabet = pre_tokenizers.ByteLevel.alphabet()
        trainer = trainers.BpeTrainer(vocab_size=384, special_tokens=special, initial_alphabet=alphabet, show_progress=False)
        bpe.train_from_iterator(corpus, trainer)
        bpe.add_tokens(list(self.added_tokens))
        if self.bos:
            bos = (self.bos, bpe.token_to_id(self.bos))
            bpe.post_processor = processors.TemplateProcessing(single=f"{self.bos} $A", special_tokens=[bos])
        return PreTrainedTokenizerFast(
            tokenizer_object=bpe,
            bos_token=self.bos,
            eos_token=self.eos,
            pad_token=self.pad,
            chat_template=chat_template(self.template),
        )


CHATML_PAD_EOS = Family("chatml-pad-eos", "llama", "smollm2", "<|im_end|>", "<|im_end|>", ("<|im_start|>",))
CHATML = Family("chatml", "llama", "qwen2_5", "<|im_end|>", "<|endoftext|>", ("<|im_start|>",))
# Llama 3 has no padding token. TRL then pads with EOS, which is also the last token of a conversation.
LLAMA3 = Family(
    "llama3", "llama", "llama3", "<|eot_id|>", None, ("<|start_header_id|>", "<|end_header_id|>"), "<|begin_of_text|>"
)
QWEN3 = Family("qwen3", "qwen3", "qwen3", "<|im_end|>", "<|endoftext|>", ("<|im_start|>",), added_tokens=("<think>", "</think>"))
FAMILIES = (CHATML_PAD_EOS, CHATML, LLAMA3, QWEN3)
