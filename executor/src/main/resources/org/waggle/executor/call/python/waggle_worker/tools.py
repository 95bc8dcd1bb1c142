"""Runs the tool calls of a turn."""

from __future__ import annotations

import functools
import inspect
import json
import re
import sys
from collections.abc import Callable
from typing import Any

from waggle_worker.errors import UsageError, masked
from waggle_worker.results import as_json
from waggle_worker.threads import Abandoned, EpisodeThread

# The errors of code that works in TRL, which calls tools on the main thread. The policy must not learn from them.
WRONG_THREAD = ("signal only works in main thread", "SQLite objects created in a thread", "There is no current event loop in")

# Far more than a model reads, and little enough that the JVM can hold it for all open episodes.
MAX_CHARACTERS = 1 << 20

# How a result begins if a tool has caught its own exception. A field such as "error": null says that it has not.
ERROR = re.compile(
    r"\s*\[?(?:(?i:(?:an )?(?:error|exception)|fail(?:ed|ure)?|traceback)|[\w.]*(?:Error|Exception)"
    r"|(?:\w+ ){1,2}(?i:error|exception|failed)(?=:| \d{3})"
    r"""|\{\s*["'](?i:errors?)(?=["']))\b"""
    r"""(?!["']?\s*[:=]\s*(?i:null|none|false|0|""|''|\[\]|\{\})\s*[,})])"""
)

# What a call returned, and what it raised.
Result = tuple[Any, "BaseException | None"]


class Tools:
    """The tools of one instance."""

    def __init__(self, functions: list[Any], settings: dict[str, Any], thread: EpisodeThread) -> None:
        self.settings, self.thread = settings, thread
        self.functions: dict[str, Callable[..., Any]] = {function.__name__: function for function in functions}
        if len(self.functions) < len(functions):
            raise UsageError(f"its tools must have different names: {', '.join(function.__name__ for function in functions)}")
        self.coroutines = {name for name, function in self.functions.items() if inspect.iscoroutinefunction(function)}

    def run_in_order(self, calls: list[dict[str, Any]]) -> list[dict[str, Any]]:
        """Returns the observations of calls that run one after another."""
        return [self.observation(call, self.attempt(call, self.thread.invoke)) for call in calls]

    def run_as_trl(self, calls: list[dict[str, Any]]) -> list[dict[str, Any]]:
        """Returns the observations of the synchronous calls, then those of the async ones, which run together."""
        observations, started = [], []
        for call in calls:
            is_async = call["name"] in self.coroutines
            value, failure = self.attempt(call, self.thread.call if is_async else self.thread.invoke)
            if is_async and failure is None:
                started.append((call, value))
            else:
                observations.append(self.observation(call, (value, failure)))
        results = self.thread.gather([coroutine for _, coroutine in started]) if started else []
        return observations + [self.observation(started[index][0], result) for index, result in enumerate(results)]

    def attempt(self, call: dict[str, Any], run: Callable[[Callable[[], Any]], Any]) -> Result:
        try:
            if call["error"] or call["name"] not in self.functions:
                raise ValueError(call["error"] or f"Tool {call['name']} not found.")
            return run(functools.partial(self.functions[call["name"]], **json.loads(call["arguments"]))), None
        except Abandoned:
            raise
        except BaseException as failure:  # Code that the policy wrote may call exit().
            return None, failure

    def observation(self, call: dict[str, Any], result: Result) -> dict[str, Any]:
        """Returns a tool message. Its key `list` has a result that TRL would pass to reward functions as it is."""
        value, failure = result
        if failure is not None:
            if self.settings["threads"] and str(failure).startswith(WRONG_THREAD):
                raise UsageError(f"{failure} (set the environment's key threads to false)") from None
            value = {"error": masked(str(failure) if isinstance(failure, Exception) else repr(failure))}
        text = text_of(value)
        try:
            text = str(value) if text is None else text
        except ValueError as unprintable:  # Python refuses to print huge integers.
            return self.observation(call, (None, unprintable))
        shown = text if failure is not None else without_secrets(text)
        message = {"role": "tool", "name": call["name"], "content": bounded(shown), "failed": failure is not None}
        if isinstance(value, list) and shown == text:
            message["list"] = as_json(value) if len(text) <= MAX_CHARACTERS else ""
        return message


def without_secrets(text: str) -> str:
    """Returns what the policy may see of a text that a tool or an environment has returned."""
    return masked(text, is_error=bool(ERROR.match(text)))


def bounded(text: str) -> str:
    """Returns an observation that the JVM can hold and encode."""
    kept = text[:MAX_CHARACTERS].encode(errors="replace").decode()
    return kept + "\n[truncated]" if len(text) > MAX_CHARACTERS else kept


def text_of(value: Any) -> str | None:
    """Returns a string, or the text of a list of content blocks; None for anything else."""
    if isinstance(value, str):
        return value
    if has_image(value):
        raise UsageError("it returned an image, but only text is supported")
    if not isinstance(value, list) or not value or not all(isinstance(part, dict) for part in value):
        return None
    is_text = all(part.get("type") == "text" and isinstance(part.get("text"), str) for part in value)
    return "".join(part["text"] for part in value) if is_text else None


def has_image(value: Any) -> bool:
    """Returns whether a value or one of its items is a Pillow image, or it is a list with an image's content block."""
    blocks = [part for part in value if isinstance(part, dict)] if isinstance(value, list) else []
    items = value.values() if isinstance(value, dict) else value if isinstance(value, (list, tuple)) else [value]
    # Code that has made an image has imported Pillow.
    image = getattr(sys.modules.get("PIL.Image"), "Image", ())
    return any(isinstance(item, image) for item in items) or any(
        part.get("type") == "image" and "image" in part for part in blocks
    )
