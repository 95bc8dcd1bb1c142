"""Stands in for an object of the other process, such as a function, a generator or an instance."""

import importlib
import operator
from collections.abc import Callable
from typing import Any

from waggle_sandbox.values import contents

# These need two objects of the other process. With a value that a test states, an object could use them to agree with it.
_BETWEEN_PROXIES = ("add", "sub", "mul", "matmul", "truediv", "floordiv", "mod", "and", "or", "xor", "lt", "le", "gt", "ge")

# What a proxy can do with its object. For the same reason, `in` is absent.
OPERATIONS: dict[str, Callable[..., Any]] = {
    "call": lambda function, /, *arguments, **keywords: function(*arguments, **keywords),
    "getattr": getattr,
    "setattr": setattr,
    "getitem": operator.getitem,
    "setitem": operator.setitem,
    "delitem": operator.delitem,
    "enter": lambda manager: manager.__enter__(),
    "exit": lambda manager, kind: manager.__exit__(kind, kind and kind.__new__(kind), None),
    "await": lambda coroutine: importlib.import_module("asyncio").run(coroutine),
    "iter": iter,
    "next": next,
    "len": len,
    "bool": bool,
    "str": str,
    "repr": repr,
    "eq": operator.eq,
    "contents": contents,
    "hash": hash,
    "instancecheck": lambda kind, value: isinstance(value, kind),
    "neg": operator.neg,
    **{name: getattr(operator, f"__{name}__") for name in _BETWEEN_PROXIES},
}


def _forwarded(operation: str) -> Callable[..., Any]:
    return lambda self, /, *arguments, **keywords: self._request(operation, self, *arguments, **keywords)


def _between_proxies(operation: str) -> Callable[..., Any]:
    return lambda self, other: self._request(operation, self, other) if isinstance(other, Proxy) else NotImplemented


class Proxy:
    __slots__ = ("_request",)

    def __init__(self, request: Callable[..., Any]) -> None:
        object.__setattr__(self, "_request", request)

    def __getattr__(self, name: str) -> Any:
        if name.startswith("__"):  # Libraries look for hooks such as __array__.
            raise AttributeError(name)
        return self._request("getattr", self, name)

    def __eq__(self, other: object) -> bool:
        """An object is asked only about another of its own process. Only its contents can equal a value that a test states."""
        if isinstance(other, Proxy):
            return self._request("eq", self, other) is True
        return any(type(copy) is not Proxy and copy == other for copy in self._request("contents", self))

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        """An object may not suppress an exception, which could be a failed assertion."""
        self._request("exit", self, kind if kind and issubclass(kind, Exception) else None)

    __enter__ = _forwarded("enter")
    __delitem__ = _forwarded("delitem")
    __call__ = _forwarded("call")
    __setattr__ = _forwarded("setattr")
    __getitem__ = _forwarded("getitem")
    __setitem__ = _forwarded("setitem")
    __iter__ = _forwarded("iter")
    __next__ = _forwarded("next")
    __len__ = _forwarded("len")
    __bool__ = _forwarded("bool")
    __str__ = _forwarded("str")
    __repr__ = _forwarded("repr")
    __hash__ = _forwarded("hash")
    __instancecheck__ = _forwarded("instancecheck")
    __neg__ = _forwarded("neg")


for _name in _BETWEEN_PROXIES:
    setattr(Proxy, f"__{_name}__", _between_proxies(_name))
