"""Edits a draft so that it follows one of IFEval's instruction types.

Each edit changes the draft in place and returns the arguments of that type's checker. Edits can undo each other, so the
caller verifies the result. They work at fixed places, since greedy decoding never produces what is unlikely at every place.
"""

import json
import re
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from random import Random
from typing import Any

import tomllib

WORDING = tomllib.loads(Path(__file__).with_name("wording.toml").read_text(encoding="utf-8"))

Arguments = dict[str, Any]


@dataclass
class Draft:
    """An answer to a request. Its parts are sentences until an edit sets the whole text."""

    topic: str
    request: str
    parts: list[str]

    @property
    def text(self) -> str:
        return " ".join(self.parts)

    @text.setter
    def text(self, value: str) -> None:
        self.parts = [value]

    def restyle(self, count: int, style: Callable[[str], str]) -> None:
        """Applies a style to each of the first `count` words."""
        self.parts[0] = re.sub(r"[\w'-]+", lambda word: style(word[0]), self.parts[0], count=count)


def long_words(text: str) -> list[str]:
    return re.findall(r"\b[a-z]{5,}\b", text)


def bound(count: int, rng: Random) -> tuple[str, int]:
    """Returns a relation and a number that the count satisfies."""
    slack = rng.randint(0, count // 4)
    return ("at least", count - slack) if count > 1 and rng.random() < 0.5 else ("less than", count + slack + 1)


def keywords(draft: Draft, rng: Random) -> Arguments:
    words = rng.sample(sorted({*WORDING["words"], *long_words(draft.text)}), 2)
    draft.parts[0] = f"On {' and '.join(words)}: {draft.parts[0]}"
    return {"keywords": words}


def placeholders(draft: Draft, rng: Random) -> Arguments:
    names = rng.sample(WORDING["placeholders"], rng.randint(2, 7))
    draft.parts[0] = "".join(f"[{name}] " for name in names) + draft.parts[0]
    return {"num_placeholders": max(2, len(names) - rng.randint(0, 2))}


def highlights(draft: Draft, rng: Random) -> Arguments:
    count = rng.randint(2, 5)
    draft.restyle(count + 1, "*{}*".format)
    return {"num_highlights": count}


def capital_words(draft: Draft, rng: Random) -> Arguments:
    count = rng.randint(2, 6)
    draft.restyle(count, str.upper)
    relation, number = bound(count, rng)
    return {"capital_relation": relation, "capital_frequency": number}


def bullets(draft: Draft, rng: Random) -> Arguments:
    count = len(draft.parts)
    draft.text = "\n".join(f"* {part}" for part in draft.parts)
    return {"num_bullets": count}


def paragraphs(draft: Draft, rng: Random) -> Arguments:
    count = len(draft.parts)
    draft.text = "\n***\n".join(draft.parts)
    return {"num_paragraphs": count}


def first_word(draft: Draft, rng: Random) -> Arguments:
    count, index = len(draft.parts), rng.randrange(len(draft.parts))
    word = draft.parts[index].split()[0].strip(",").lower()
    draft.text = "\n\n".join(draft.parts)
    return {"num_paragraphs": count, "nth_paragraph": index + 1, "first_word": word}


def sections(draft: Draft, rng: Random) -> Arguments:
    count, heading = len(draft.parts), rng.choice(["Section", "SECTION", "Part", "CHAPTER", "Step"])
    draft.text = "\n\n".join(f"{heading} {number}\n{part}" for number, part in enumerate(draft.parts, 1))
    return {"num_sections": count, "section_spliter": heading}


def two_responses(draft: Draft, rng: Random) -> Arguments:
    half = len(draft.parts) // 2
    draft.text = " ".join(draft.parts[:half]) + "\n******\n" + " ".join(draft.parts[half:])
    return {}


def postscript(draft: Draft, rng: Random) -> Arguments:
    marker = rng.choice(["P.S.", "P.P.S"])
    draft.text += f"\n\n{marker} {rng.choice(WORDING['postscripts'])}"
    return {"postscript_marker": marker}


def ending(draft: Draft, rng: Random) -> Arguments:
    phrase = rng.choice(WORDING["endings"]).format(rng.choice(WORDING["words"]))
    draft.text += f" {phrase}"
    return {"end_phrase": phrase}


def keyword_frequency(draft: Draft, rng: Random) -> Arguments:
    word, count = Counter(re.findall(r"\w{4,}", draft.text.lower()) or [draft.topic]).most_common(1)[0]
    relation, number = bound(count, rng)
    return {"keyword": word, "relation": relation, "frequency": number}


def forbidden_words(draft: Draft, rng: Random) -> Arguments:
    # The request's own words are the hard ones to avoid.
    unused = [word for word in long_words(draft.request) if word not in draft.text.lower()]
    return {"forbidden_words": [*unused[-2:], *rng.sample(WORDING["words"], 2)][: rng.randint(2, 3)]}


def letter_frequency(draft: Draft, rng: Random) -> Arguments:
    letter = rng.choice("bcdfglmoptuw")
    relation, number = bound(draft.text.lower().count(letter), rng)
    return {"letter": letter, "let_relation": relation, "let_frequency": number}


def sentence_count(draft: Draft, rng: Random) -> Arguments:
    relation, number = bound(len(re.findall(r"[.!?]+", draft.text)), rng)
    return {"relation": relation, "num_sentences": number}


def word_count(draft: Draft, rng: Random) -> Arguments:
    relation, number = bound(len(draft.text.split()), rng)
    return {"relation": relation, "num_words": number}


Edit = Callable[[Draft, Random], Arguments]


def rewrite(new_text: Callable[[Draft], str]) -> Edit:
    """Returns the edit for an instruction without arguments."""

    def edit(draft: Draft, rng: Random) -> Arguments:
        draft.text = new_text(draft)
        return {}

    return edit


# These ask for a number of parts. An answer has at most one of them.
LAYOUTS: dict[str, Edit] = {
    "detectable_format:number_bullet_lists": bullets,
    "length_constraints:number_paragraphs": paragraphs,
    "length_constraints:nth_paragraph_first_word": first_word,
    "detectable_format:multiple_sections": sections,
}

# In the order of application: words, layout, what surrounds the text, its characters, and last those that only measure it.
EDITS: dict[str, Edit] = {
    "keywords:existence": keywords,
    "detectable_format:number_highlighted_sections": highlights,
    "change_case:capital_word_frequency": capital_words,
    "detectable_content:number_placeholders": placeholders,
    **LAYOUTS,
    "combination:two_responses": two_responses,
    "detectable_format:json_format": rewrite(lambda draft: json.dumps({"answer": draft.text}, ensure_ascii=False)),
    "detectable_format:constrained_response": rewrite(lambda draft: f"My answer is yes. {draft.text}"),
    "detectable_format:title": rewrite(lambda draft: f"<<{draft.topic.title()}>>\n\n{draft.text}"),
    "detectable_content:postscript": postscript,
    "startend:end_checker": ending,
    "combination:repeat_prompt": lambda draft, rng: {},  # Needs the finished prompt, so prepare.py completes it.
    "startend:quotation": rewrite(lambda draft: f'"{draft.text}"'),
    "punctuation:no_comma": rewrite(lambda draft: draft.text.replace(",", "")),
    "change_case:english_capital": rewrite(lambda draft: draft.text.upper()),
    "change_case:english_lowercase": rewrite(lambda draft: draft.text.lower()),
    "keywords:frequency": keyword_frequency,
    "keywords:forbidden_words": forbidden_words,
    "keywords:letter_frequency": letter_frequency,
    "length_constraints:number_sentences": sentence_count,
    "length_constraints:number_words": word_count,
}

# How often a type is drawn, if not 4. A small model learns little from counting, and needs many examples to learn copying.
WEIGHTS = {
    "change_case:capital_word_frequency": 1,
    "combination:repeat_prompt": 8,
    "detectable_format:constrained_response": 2,
    "keywords:forbidden_words": 2,
    "keywords:frequency": 1,
    "keywords:letter_frequency": 1,
    "length_constraints:nth_paragraph_first_word": 1,
    "length_constraints:number_sentences": 1,
    "length_constraints:number_words": 1,
    "punctuation:no_comma": 6,
}
