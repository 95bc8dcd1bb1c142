"""Calls between a program and its tests, over two pipes. Either side may call back while it answers."""

import builtins
import json
import os
from collections.abc import Callable
from types import CoroutineType
from typing import Any

from waggle_sandbox.proxy import Proxy
from waggle_sandbox.values import decode, encode

# SystemExit is not among them, so a program cannot end its tests.
_ERRORS = {name: kind for name, kind in vars(builtins).items() if isinstance(kind, type) and issubclass(kind, Exception)}
_MUTABLE = (list, dict, set, bytearray)


class Disconnected(BaseException):
    """The other process has ended. A test's `except Exception` must not take that for an expected error."""


class Connection:
    """One side's end. The other side can request only the given operations."""

    def __init__(self, pipes: tuple[int, int], operations: dict[str, Callable[..., Any]]) -> None:
        self._reader, self._writer = os.fdopen(pipes[0], "rb"), os.fdopen(pipes[1], "wb")
        self._operations = operations
        self._lent: dict[int, Any] = {}
        self._borrowed: dict[int, Any] = {}
        self._numbers_of_borrowed: dict[int, int] = {}
        self.is_broken = False
        # Holds the result of the latest call, if it had one.
        self.last_result: list[Any] = []

    def request(self, operation: str, /, *arguments: Any, **keywords: Any) -> Any:
        """Runs an operation in the other process. Returns or raises what it did, and repeats its changes to the arguments."""
        self._send(["request", operation, self._encode(arguments), self._encode(keywords)])
        outcome, content, changes = self.serve()
        passed = [*arguments, *keywords.values()]
        for index, changed in changes:
            _overwrite(passed[index], self._decode(changed))
        if outcome == "raise":
            raise _error(operation, *self._decode(content))
        result = passed[content] if outcome == "argument" else self._decode(content)
        if operation == "call":
            self.last_result = [result]
        return result

    def serve(self) -> list[Any]:
        """Answers requests until a reply arrives, and returns that."""
        while line := self._reader.readline():
            message: list[Any] = json.loads(line)
            if message[0] != "request":
                return message
            self._send(self._answer(message[1], self._decode(message[2]), self._decode(message[3])))
        self.is_broken = True
        raise Disconnected

    def _answer(self, operation: str, arguments: tuple[Any, ...], keywords: dict[str, Any]) -> list[Any]:
        passed = [*arguments, *keywords.values()]
        before = {index: json.dumps(self._encode(value)) for index, value in enumerate(passed) if isinstance(value, _MUTABLE)}
        try:
            result = self._operations[operation](*arguments, **keywords)
            after = {index: self._encode(passed[index]) for index in before}
            changes = [(index, value) for index, value in after.items() if json.dumps(value) != before[index]]
            same = [index for index in before if passed[index] is result]
            return ["argument", same[0], changes] if same else ["return", self._encode(result), changes]
        except Exception as error:
            error.__traceback__ = None  # This frees the memory of a program that has run out of it.
            details = error.args if isinstance(error, KeyError) else (str(error),)
            return ["raise", self._encode((type(error), details)), []]

    def _send(self, message: list[Any]) -> None:
        try:
            self._writer.write(json.dumps(message).encode() + b"\n")
            self._writer.flush()
        except BrokenPipeError:
            self.is_broken = True
            raise Disconnected from None

    def _encode(self, value: Any) -> Any:
        return encode(value, self._refer)

    def _decode(self, value: Any) -> Any:
        return decode(value, self._resolve)

    def _refer(self, value: Any) -> tuple[str, Any]:
        if id(value) in self._numbers_of_borrowed:
            return "yours", self._numbers_of_borrowed[id(value)]
        self._lent[id(value)] = value
        if isinstance(value, CoroutineType):
            return "coroutine", [id(value)]
        if not (isinstance(value, type) and issubclass(value, Exception)):
            return "object", [id(value)]
        if _ERRORS.get(value.__name__) is value:
            return "built-in error", value.__name__
        return "error", [id(value), value.__name__, next(base for base in value.__bases__ if issubclass(base, Exception))]

    def _resolve(self, tag: str, content: Any) -> Any:
        if tag == "yours":
            return self._lent[content]
        if tag == "built-in error":
            return _ERRORS[content]
        if tag == "coroutine":
            return self._awaited(self._resolve("object", content))
        number = content[0]
        if number not in self._borrowed:
            # `except` needs a real class, so an exception class gets an empty copy instead of a proxy.
            self._borrowed[number] = type(content[1], (content[2],), {}) if tag == "error" else Proxy(self.request)
            self._numbers_of_borrowed[id(self._borrowed[number])] = number
        return self._borrowed[number]

    async def _awaited(self, coroutine: Proxy) -> Any:
        """Runs a coroutine of the other process to its end. asyncio accepts no proxy in its place."""
        return self.request("await", coroutine)


def _error(operation: str, kind: type[Exception], details: tuple[Any, ...]) -> Exception:
    if issubclass(kind, StopIteration) and operation != "next":
        return RuntimeError("StopIteration")  # It would end a test's loop over map() as if all cases had passed.
    error = kind.__new__(kind)  # Some constructors need other arguments.
    error.args = details
    return error


def _overwrite(target: Any, content: Any) -> None:
    if isinstance(target, list | bytearray):
        target[:] = content
    elif isinstance(target, dict | set):
        target.clear()
        target.update(content)
