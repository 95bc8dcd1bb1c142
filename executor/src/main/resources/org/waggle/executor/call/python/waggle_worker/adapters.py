"""Runs the calling conventions that plugins bring; see PythonAdapter.java."""

from __future__ import annotations

import functools
from types import ModuleType
from typing import Any

from waggle_worker.user_code import Code


@functools.cache
def load(source: str) -> ModuleType:
    module = ModuleType("waggle_worker.adapter")
    exec(compile(source, "<adapter>", "exec"), vars(module))
    return module


def call_adapter(code: Code, request: dict[str, Any]) -> dict[str, Any]:
    function = code.named(request["function"], "select one with the key function")
    return dict(load(request["source"]).call(function, request["arguments"]))
