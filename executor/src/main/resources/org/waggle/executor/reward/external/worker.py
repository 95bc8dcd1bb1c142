"""Calls a reward function: reads one JSON request a line from standard input and writes one JSON response a line."""

import functools
import importlib.util
import inspect
import json
import os
import sys
import traceback


def described(failure):
    frames = traceback.extract_tb(failure.__traceback__)
    place = f" ({os.path.basename(frames[-1].filename)} line {frames[-1].lineno})" if frames else ""
    return traceback.format_exception_only(type(failure), failure)[-1].strip() + place


def module_name(path):
    """Returns the name under which a spawned process can import the file, unless another module has that name."""
    stem = os.path.splitext(os.path.basename(path))[0]
    found = None if "." in stem or stem in sys.modules else importlib.util.find_spec(stem)
    return stem if found and found.origin == path else "waggle_reward"


@functools.lru_cache(maxsize=1)
def load(path):
    spec = importlib.util.spec_from_file_location(module_name(path), path)
    module = importlib.util.module_from_spec(spec)
    sys.modules[spec.name] = module  # dataclasses, pickle and typing look it up there.
    try:
        spec.loader.exec_module(module)
    except Exception:
        del sys.modules[spec.name]
        raise
    return module


def accepted(signature, columns):
    takes_all = any(parameter.kind is parameter.VAR_KEYWORD for parameter in signature.parameters.values())
    return {name: values for name, values in columns.items() if takes_all or name in signature.parameters}


def keywords(function, request):
    """Returns the columns that the function takes. Text columns take precedence over typed ones of the same name."""
    try:
        outer = inspect.signature(function, follow_wrapped=False)
        inner = inspect.signature(function)
    except ValueError:  # Compiled functions may have no signature.
        return request["text"]
    return accepted(outer, {**accepted(inner, request["typed"]), **request["text"]})


@functools.lru_cache(maxsize=1)
def event_loop():
    """Returns one loop for all calls, because async clients are bound to the loop that they first ran on."""
    import asyncio

    return asyncio.new_event_loop()


def main(path, name):
    # The function and its child processes must neither consume requests nor print into the responses.
    requests = os.fdopen(os.dup(0), "rb")
    responses = os.fdopen(os.dup(1), "w", encoding="utf-8")
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    os.dup2(2, 1)
    path = os.path.abspath(path)
    sys.path.insert(0, os.path.dirname(path))
    for line in requests:
        try:
            function = getattr(load(path), name)
            scores = function(**keywords(function, json.loads(line)))
            if inspect.isawaitable(scores):
                scores = event_loop().run_until_complete(scores)
            response = {"scores": [None if score is None else float(score) for score in scores]}
        except Exception as failure:
            response = {"error": described(failure)}
        responses.write(json.dumps(response) + "\n")
        responses.flush()


main(*sys.argv[1:])
