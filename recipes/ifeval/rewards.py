"""The reward functions of ifeval.yaml. IFEval's checkers (arXiv:2311.07911) come from the package if-verifiable."""

import math
import random
import re
from typing import Any

import langdetect
import nltk
from if_verifiable import EvaluationScores, IFEvalSample, common, evaluate_output_for_sample
from if_verifiable.ifeval import instructions_registry, instructions_util

# Language detection samples at random.
langdetect.DetectorFactory.seed = 0
# Two checkers use NLTK's trained sentence splitter, which every executor would have to download. These need no data.
instructions_util._get_sentence_tokenizer = nltk.PunktSentenceTokenizer
nltk.word_tokenize = nltk.NLTKWordTokenizer().tokenize
# The benchmark checks the whole answer, whereas the package skips everything before a </think>.
common.strip_thinking = str.strip

MAX_REPETITION = 0.25


def check(prompt: str, answer: str, types: list[str], arguments: list[dict[str, Any]]) -> EvaluationScores:
    """Scores an answer against the prompt's instruction types, each with its checker's arguments."""
    if unknown := set(types) - instructions_registry.INSTRUCTION_DICT.keys():
        raise ValueError(f"IFEval has no instruction type {', '.join(sorted(unknown))} (correct instruction_id_list)")
    arguments = [{key: _whole(value) for key, value in each.items()} for each in arguments]
    # Checkers replace a missing or invalid argument with a random one, which all answers to a prompt must share.
    random.seed(prompt)
    return evaluate_output_for_sample("ifeval", IFEvalSample(0, prompt, types, arguments), answer)[1]


def _whole(value: object) -> object:
    """Restores the integers and nulls that pandas stores as floats."""
    if not isinstance(value, float):
        return value
    return None if math.isnan(value) else int(value)


def words(text: str) -> list[str]:
    return re.findall(r"\w+", text.lower())


def repetition(text: str) -> float:
    """Returns the fraction of the text's word 4-grams that repeat an earlier one."""
    grams = list(nltk.ngrams(words(text), 4))
    return 1 - len(set(grams)) / len(grams) if grams else 0.0


def is_substantial(text: str, distinct_words: int = 15) -> bool:
    """Returns whether the text is neither a stub nor a loop. Most checkers would accept both."""
    return len(set(words(text))) >= distinct_words and repetition(text) <= MAX_REPETITION


def followed(
    prompts: list[str], completions: list[str], instruction_id_list: list[list[str]], kwargs: list[list[dict[str, Any]]]
) -> list[float]:
    """Returns the fraction of its instructions that each completion follows strictly. `kwargs` is IFEval's column."""
    return [check(*row).partial_strict for row in zip(prompts, completions, instruction_id_list, kwargs, strict=True)]


def substantial(completions: list[str]) -> list[float]:
    return [float(is_substantial(text)) for text in completions]
