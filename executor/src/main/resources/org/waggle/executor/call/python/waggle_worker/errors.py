"""Turns exceptions into responses."""

from __future__ import annotations

import os
import re
import sys
import traceback
from types import FrameType
from typing import Any
from urllib.parse import quote_plus

from waggle_worker.spark_files import is_not_added

MACHINERY = ("waggle_worker", "asyncio", "concurrent", "importlib", "threading")
MESSAGE_CHARACTERS = 20_000
SECRET_NAME = re.compile(r"(?i)(key|token|password|secret|credentials?|authorization)$")
# As in the JVM's Secrets. A shorter value occurs too often in other text.
SHORTEST_SECRET = 5
# A shorter value, such as the password postgres, may be data in a tool's ordinary result.
SHORTEST_KEY = 16


class UsageError(Exception):
    """A mistake that is reported without a traceback."""


def is_machinery(frame: FrameType) -> bool:
    """Returns whether a frame belongs to what calls the user's code."""
    is_launcher = frame.f_code.co_filename == "<string>" and frame.f_globals is vars(sys.modules["__main__"])
    return is_launcher or str(frame.f_globals.get("__name__")).partition(".")[0] in MACHINERY


def masked(text: str, *, is_error: bool = True) -> str:
    """Hides the values of the session's variables and of secret ones, since client libraries quote keys in their exceptions.

    In a text that is no error, it hides only the long values of secret ones.
    """
    of_session = os.environ.get("WAGGLE_SESSION_VARIABLES", "").split() if is_error else []
    shortest = SHORTEST_SECRET if is_error else SHORTEST_KEY
    values = (value for name, value in os.environ.items() if name in of_session or SECRET_NAME.search(name))
    # An HTTP client quotes its URL, in which a key is percent-encoded.
    secrets = (form for value in values if len(value) >= shortest for form in (value, quote_plus(os.fsencode(value))))
    for secret in sorted(secrets, key=len, reverse=True):
        text = text.replace(secret, "***")
    return text


def error_response(failure: BaseException) -> dict[str, Any]:
    """Returns a one-line summary, and the traceback from the user's first frame on."""
    if isinstance(failure, UsageError):
        return {"error": str(failure)}
    start = failure.__traceback__
    while start and is_machinery(start.tb_frame):
        start = start.tb_next
    frames = traceback.extract_tb(start)
    summary = next(line for line in traceback.format_exception_only(type(failure), failure) if not line.startswith(" ")).strip()
    summary = masked(summary)[:MESSAGE_CHARACTERS]
    if frames:
        summary += f" ({os.path.basename(frames[-1].filename)} line {frames[-1].lineno})"
    if isinstance(failure, ModuleNotFoundError):
        summary += f"; install it for {sys.executable} on every executor, or name another Python in the key executable"
    if is_not_added(failure):
        summary += "; add it to this session with addFile, addArchive or --files"
    if not frames and not isinstance(failure, SyntaxError):
        return {"error": summary}
    parts = traceback.format_exception(type(failure), failure, start)
    return {"error": summary, "traceback": "".join(masked(part)[:MESSAGE_CHARACTERS] for part in parts).rstrip()}
