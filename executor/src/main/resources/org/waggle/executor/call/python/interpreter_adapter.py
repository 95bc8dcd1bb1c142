"""Describes the interpreter that has loaded a function, without calling the function; see PythonImports.java."""

from __future__ import annotations

import platform
import sys


def call(function: object, arguments: object) -> dict[str, str]:
    return {"interpreter": f"Python {platform.python_version()} ({sys.executable})"}
