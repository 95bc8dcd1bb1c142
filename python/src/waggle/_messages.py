"""Rewrites the JVM's messages, which name flags and commands, in terms of the Python API."""

from __future__ import annotations

import json
import re
from collections.abc import Collection
from dataclasses import dataclass
from typing import Any

# Starts an override's label, so that messages can name the keyword that it came from.
KEYWORD = "--keyword:"
# The column that waggle.trl adds to sort the rows by.
ROW_ORDER = "waggle_row_order"

# Names that the user has never written, wherever they occur. These patterns must also be valid in Java.
# The runs of earlier releases name global views.
_INTERNAL = [
    (r", --set task\.(?:type=table|name=(?:global_temp\.\w+|waggle_table_[0-9a-f]{32}))", ""),
    (r"(?:(?:the )?(?:table|TABLE|dataset|data) )?(?:global_temp\.waggle_eval_\w+|waggle_eval_[0-9a-f]{32})", "eval_dataset"),
    (r"(?:(?:the )?(?:table|TABLE|dataset|data) )?(?:global_temp\.waggle_\w+|waggle_table_[0-9a-f]{32})", "the DataFrame"),
    (r"(?<![^\s\"'(])/[^\s\"']*/\.waggle-uploads/[0-9a-f-]{36}", ""),
    (f', {KEYWORD}method "[^"]*"', ""),
    (KEYWORD + r"(\w+) ", r"\1="),
    (rf", {ROW_ORDER}(?: \(\w+\))?|{ROW_ORDER}(?: \(\w+\))?, ", ""),
]
# Messages quote the user's own text, which stays as it is. An apostrophe within a word is no quotation mark, and a sample
# of the data is JSON that may be cut short.
_QUOTED = r"""(?<!\w)(?:'[^\n]*?'(?!\w)|"[^\n]*?(?:(?<!\\)"(?!\w)|…(?=[),;])))"""
_FOLDER = r"(?:'([^']+)'|([^\s,;)]+))"
_REWRITES = [
    (r"\bfile:(?=/)", ""),
    (r"is not a run folder: .*--task.*\)", "holds neither a model (config.json) nor a run (recipe.yaml)"),
    (r"(?<![-\w])set (task\.[\w.-]+=)", r"pass --set \1"),
    # A shell's quotes around an override.
    (r"""--set '([\w.-]+=[\[{"][^']*)'""", r"--set \1"),
    (r"--set '([\w.-]+)=([^']*)'", r'--set \1="\2"'),
    (r"(?:(?:waggle )?train )?--resume " + _FOLDER + r"(?: --master [^\s)]+)?", r'waggle.resume("\1\2")'),
    (r"(?:train )?--resume\b", "waggle.resume"),
    (r"run folder \(--run\)", "run folder (output_dir)"),
    (r"--run\b", "run folder"),
    (r"--jars\b", "spark.jars"),
    (r"--packages (?=\S+:)", "spark.jars.packages="),
    (r"(?<=use )--method\b", "the method"),
    # Elsewhere, max-tokens without a path is the length of a completion.
    (r"(?<=at most )max-tokens(?= \d)", "task.max-tokens"),
    (r"--allow-warnings ([a-z0-9,-]+)", r'allow_warnings="\1"'),
    (r"--conf (?=spark\.)", ""),
    (r"WAGGLE_JAVA_OPTS=-Xmx", "spark.driver.memory="),
    (r"rewards \(\S+ needs at least one, such as rewards: math\)", 'reward (pass a function, or a name such as "math")'),
]
_RULES = [*_INTERNAL, *((f"{_QUOTED}|{pattern}", replacement) for pattern, replacement in _REWRITES)]
_SET = re.compile(_QUOTED + r"|--set ([^\s=]+)=")


@dataclass(frozen=True)
class Interface:
    """The names that a script can use.

    Attributes:
        keywords: The keywords of its estimator, or the fields of its config.
        settings: The keyword that takes any other recipe key.
    """

    keywords: Collection[str]
    settings: str = "settings"

    def wording(self) -> dict[str, Any]:
        """Returns what the JVM's PythonWording needs, which rewrites a run's warnings before they are stored."""
        rules = [(pattern, re.sub(r"\\(\d)", r"$\1", replacement)) for pattern, replacement in _RULES]
        return {"keywords": list(self.keywords), "settings": self.settings, "quoted": _QUOTED, "rules": rules}


def for_python(text: str) -> str:
    """Rewrites a message or progress lines; quotations and a Python traceback in it stay as they are."""
    text, start, traceback = text.partition("Traceback (most recent call last)")
    for pattern, replacement in _RULES:
        text = _replaced(text, pattern, replacement)
    flags = [match for match in _SET.finditer(text) if match[1]]
    ends = [*(match.start() for match in flags), len(text)]
    settings = "".join(_setting(match[1], text[match.end() : end]) for match, end in zip(flags, ends[1:], strict=True))
    return text[: ends[0]] + settings.replace("} settings={", ", ") + start + traceback


def _replaced(text: str, pattern: str, replacement: str) -> str:
    return re.sub(pattern, lambda match: match[0] if match[0][0] in "'\"" else match.expand(replacement), text)


def _setting(path: str, after: str) -> str:
    try:
        value, end = json.JSONDecoder().raw_decode(after)
    except ValueError:
        value = re.split(r"[\s,;)]", after, maxsplit=1)[0]
        end = len(value)
    return f"settings={ {path: value}!r}{after[end:]}"
