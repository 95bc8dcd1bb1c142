"""Calls reward functions."""

from __future__ import annotations

import contextlib
import copy
import dataclasses
import functools
import inspect
import json
import math
import random
import sys
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from waggle_worker.columns import accepted, columns_of
from waggle_worker.errors import UsageError
from waggle_worker.images import PromptImages
from waggle_worker.outputs import output_keywords, require_outputs
from waggle_worker.results import decoded
from waggle_worker.roles import with_types
from waggle_worker.texts import AS_MESSAGES, READS, Text
from waggle_worker.threads import MAIN

# The functions that have parsed a list or a dict as JSON text, and get that text from then on.
PARSING: list[Callable[..., Any]] = []

CALLING_CONVENTION = (
    "a reward function takes lists by keyword, as in def reward(prompts, completions, **kwargs), and returns a list of scores"
)
TRL_PARAMETERS = {"completion_ids", "trainer_state", "log_metric", "log_extra"}


def missing_parameters(signature: inspect.Signature, keywords: Mapping[str, Any]) -> list[str]:
    """Returns the required parameters that a call with these keywords leaves without a value."""
    return [
        name
        for name, parameter in signature.parameters.items()
        if parameter.kind in (parameter.POSITIONAL_OR_KEYWORD, parameter.KEYWORD_ONLY)
        and parameter.default is parameter.empty
        and name not in keywords
    ]


def unknown_parameter(name: str, available: Iterable[str]) -> UsageError:
    listed = ", ".join(sorted(available))
    return UsageError(f"its parameter '{name}' is not a column of the data; available: {listed} ({CALLING_CONVENTION})")


def image_keyword(signature: inspect.Signature, images: PromptImages, size: int) -> dict[str, Any]:
    """A parameter `images` gets the prompt's images, wherever the row had them. A column of that name takes precedence."""
    return {"images": [images.all() for _ in range(size)]} if images and "images" in signature.parameters else {}


def text_keywords(function: Callable[..., Any], request: dict[str, Any]) -> dict[str, Any]:
    """Returns the arguments of a reward of `type: python`, with the roles as text."""
    keywords = {**request["text"], **output_keywords(function, request)}
    try:
        typed = accepted(inspect.signature(function), request["typed"])
        signature = inspect.signature(function, follow_wrapped=False)
    except ValueError:  # Compiled functions may have no signature.
        return keywords
    images = PromptImages(request)
    keywords = {**image_keyword(signature, images, len(keywords["completions"])), **images.inserted({**typed, **keywords})}
    if missing := missing_parameters(signature, keywords):
        raise unknown_parameter(missing[0], {*request["typed"], *keywords})
    return accepted(signature, keywords)


def requires_trl(function: Callable[..., Any], request: dict[str, Any]) -> bool:
    """Returns whether a function has a required parameter that only TRL's convention fills."""
    try:
        signature = inspect.signature(function, follow_wrapped=False)
    except ValueError:  # Compiled functions may have no signature.
        return False
    return not TRL_PARAMETERS.isdisjoint(missing_parameters(signature, {**request["text"], **request["typed"]}))


def python_keywords(function: Callable[..., Any], request: dict[str, Any]) -> dict[str, Any]:
    return trl_keywords(function, request, Logs()) if requires_trl(function, request) else text_keywords(function, request)


def call_as_python(function: Callable[..., Any], request: dict[str, Any]) -> dict[str, Any]:
    """Calls a reward of `type: python` with strings, or as a TRL function if it turns out to be one.

    Each call decides anew, so that no score depends on what this process has scored before.
    """
    if requires_trl(function, request):
        return call_as_trl(function, request)
    arguments = request["arguments"]
    if any(isinstance(completion, list) for completion in arguments["completions"]):
        if (response := probed(function, request)) is not None:
            return response
        return call_as_trl(function, request) if AS_MESSAGES in READS else call_with_text(function, request)
    try:
        return call_with_text(function, request)
    except (TypeError, AttributeError, IndexError):
        probed(function, request)
        if AS_MESSAGES not in READS:
            raise
    for name, role in (("prompts", "user"), ("completions", "assistant")):
        arguments[name] = [[{"role": role, "content": text}] for text in arguments[name]]
    return call_as_trl(function, request)


def probed(function: Callable[..., Any], request: dict[str, Any]) -> dict[str, Any] | None:
    """Calls a function with strings that record in READS how it reads them. Returns its response if it read them as text."""
    READS.clear()
    # A failure is left to the next call, since some libraries refuse a subclass of str.
    with contextlib.suppress(Exception):
        response = call_with_text(function, copy.deepcopy(request), Text)
        return None if READS else response
    return None


def call_with_text(function: Callable[..., Any], request: dict[str, Any], string: type[str] = str) -> dict[str, Any]:
    """Calls a function with its prompts and completions as instances of `string`. It must return a number for each."""
    request["text"].update({name: list(map(string, request["text"][name])) for name in ("prompts", "completions")})
    response = trl_response(plain_result(function, request), size_of(request), Logs())
    if None in response["scores"]:
        raise UsageError("it returned None or NaN, but must return a number (only with type: trl does None skip a completion)")
    return response


def plain_result(function: Callable[..., Any], request: dict[str, Any]) -> Any:
    """Calls a function with typed roles, and again with the JSON text of lists and dicts if it tried to parse one."""

    def call(report: Callable[[], None] | None) -> Any:
        seed_generators(request["seed"])
        return MAIN.wait(function(**with_types(text_keywords(function, request), request, report)))

    if function not in PARSING:
        try:
            result = call(lambda: PARSING.append(function))
        except Exception:
            if function not in PARSING:
                raise
    return call(None) if function in PARSING else result


def scores_of(result: Any) -> Any:
    """Drops the details from a pair of scores and details, which the rewards of DDPO and Flow-GRPO return."""
    has_details = isinstance(result, tuple) and len(result) == 2 and isinstance(result[1], Mapping)
    return result[0] if has_details and isinstance(result[0], Iterable) else result


@dataclasses.dataclass
class TrainerState:
    """The fields of transformers.TrainerState that have a meaning here."""

    global_step: int
    max_steps: int
    epoch: float
    num_train_epochs: int
    is_local_process_zero: bool = True
    is_world_process_zero: bool = True


class Logs:
    """Collects what one call passes to log_metric and log_extra."""

    def __init__(self) -> None:
        self.metrics: dict[str, list[float]] = {}
        self.columns: dict[str, list[str | None]] = {}

    def log_metric(self, name: str, value: float) -> None:
        if math.isfinite(value):
            self.metrics.setdefault(str(name), []).append(float(value))

    def log_extra(self, column: str, values: Iterable[Any]) -> None:
        texts = (value if value is None or isinstance(value, str) else json.dumps(value, default=plain) for value in values)
        self.columns.setdefault(str(column), []).extend(texts)


def plain(value: Any) -> Any:
    return value.tolist() if hasattr(value, "tolist") else str(value)


def size_of(request: dict[str, Any]) -> int:
    return len(request["arguments"]["completions"])


def trl_keywords(function: Callable[..., Any], request: dict[str, Any], logs: Logs) -> dict[str, Any]:
    """Returns the arguments that GRPOTrainer passes, less those that the function does not take."""
    columns = columns_of(request, size_of(request))
    for completion, message, result in request.get("lists", []):
        request["arguments"]["completions"][completion][message]["content"] = decoded(json.loads(result))
    keywords: dict[str, Any] = {name: values for name, values in columns.items() if name not in ("prompt", "completion")}
    keywords.update(
        request["arguments"], trainer_state=TrainerState(**request["state"]), log_metric=logs.log_metric, log_extra=logs.log_extra
    )
    keywords.update(output_keywords(function, request))
    images = PromptImages(request)
    if images or json.loads(request["row"]).get("multimodal"):
        keywords["prompts"] = [images.in_prompt(prompt) for prompt in keywords["prompts"]]
    try:
        signature = inspect.signature(function, follow_wrapped=False)
    except ValueError:  # Compiled functions may have no signature.
        return keywords
    keywords = {**image_keyword(signature, images, size_of(request)), **keywords}
    for name in missing_parameters(signature, keywords):
        if name == "environments":
            raise UsageError(
                "its parameter 'environments' needs an environment with a factory; in a recipe, both must name the same file"
            )
        if name not in request["text"]:
            raise unknown_parameter(name, keywords)
        keywords[name] = request["text"][name]
    return accepted(signature, keywords)


def trl_score(value: Any) -> float | None:
    if value is None:
        return None
    if not hasattr(value, "__float__") or math.prod(getattr(value, "shape", ())) != 1:
        raise UsageError(f"it returned {value!r:.80} as a reward, which must be a number or None")
    return None if math.isnan(value) else float(value)


def call_as_trl(function: Callable[..., Any], request: dict[str, Any]) -> dict[str, Any]:
    """Calls a reward of `type: trl`."""
    logs = Logs()
    return trl_response(MAIN.wait(seeded_call(function, request, logs)), size_of(request), logs)


async def await_as_trl(function: Callable[..., Any], request: dict[str, Any]) -> dict[str, Any]:
    logs = Logs()
    return trl_response(await seeded_call(function, request, logs), size_of(request), logs)


def seed_generators(seed: int) -> None:
    random.seed(seed)
    if "numpy" in sys.modules:
        sys.modules["numpy"].random.seed(seed % 2**32)


def seeded_call(function: Callable[..., Any], request: dict[str, Any], logs: Logs) -> Any:
    seed_generators(request["seed"])
    return function(**trl_keywords(function, request, logs))


def trl_response(result: Any, size: int, logs: Logs) -> dict[str, Any]:
    result = scores_of(result)
    if isinstance(result, (str, Mapping)) or not isinstance(result, Iterable):
        raise UsageError(f"it returned {result!r:.80}, but must return a list with one reward for each completion")
    scores = [trl_score(value) for value in result]
    if len(scores) != size:
        raise UsageError(f"it returned {len(scores)} rewards for {size} completions")
    for column, values in logs.columns.items():
        if len(values) != size:
            raise UsageError(f"it passed {len(values)} values to log_extra('{column}') for {size} completions")
    return {"scores": scores, "metrics": logs.metrics, "columns": logs.columns}


def inspected(function: Callable[..., Any], request: dict[str, Any]) -> dict[str, Any]:
    while isinstance(function, functools.partial):
        function = function.func
    if not callable(function):
        raise UsageError(f"it is a {type(function).__name__}, not a function")
    return {"async": inspect.iscoroutinefunction(function) or inspect.iscoroutinefunction(type(function).__call__)}


def check_signature(keywords_of: Callable[..., Any], function: Callable[..., Any], request: dict[str, Any]) -> dict[str, Any]:
    """Builds a function's arguments without calling it. The response has a `mismatch` if it cannot take them."""
    try:
        inspected(function, request)
        if request["scores_media"]:
            require_outputs(function)
            request["text"].update(images=[], outputs=[])
        keywords_of(function, request)
    except UsageError as mismatch:
        return {"mismatch": str(mismatch)}
    return {}


CONVENTIONS: dict[str, Any] = {
    "python": call_as_python,
    "trl": call_as_trl,
    "trl-async": await_as_trl,
    "inspect": inspected,
    "check-python": functools.partial(check_signature, python_keywords),
    "check-trl": functools.partial(check_signature, functools.partial(trl_keywords, logs=Logs())),
}
