"""Lets a reward function use an environment's instance that lives in another worker process.

The function receives a proxy. Each operation on it travels through the JVM and runs where the instance is. A result is
copied if it can be pickled, and otherwise is another proxy. Changes to the copy of an attribute are sent back before the next
operation, so that the function's result does not depend on where the instance is.
"""

from __future__ import annotations

import base64
import collections
import contextlib
import functools
import io
import operator
import pickle
import sys
from collections.abc import Callable, MutableMapping
from typing import Any

from waggle_worker.errors import UsageError

# Sends a message to the worker that has an episode, and returns the reply.
Ask = Callable[[str], str]

# A larger result stays where it is, and is read through a proxy.
COPIED_BYTES = 8 << 20

IMMUTABLE = (type(None), bool, int, float, str, bytes, type)

OPERATIONS: dict[str, Callable[..., Any]] = {
    "getattr": getattr,
    "setattr": setattr,
    "call": lambda function, *arguments, **keywords: function(*arguments, **keywords),
    "enter": lambda manager: manager.__enter__(),
    "exit": lambda manager, *failure: manager.__exit__(*failure),
    **{function.__name__: function for function in (bool, dir, float, format, hash, int, iter, len, next, repr, reversed, str)},
    **{
        name: getattr(operator, name)
        for name in ("contains", "delitem", "getitem", "setitem", "eq", "ne", "lt", "le", "gt", "ge")
    },
}


class Link:
    """The connection of one episode's proxies, with the copies of attributes that the function may have changed."""

    def __init__(self, ask: Ask) -> None:
        self.ask = ask
        # By an object's number and an attribute's name: the copy, and its pickle when it last equaled the original.
        self.copies: dict[tuple[int, str], tuple[Any, str]] = {}

    def proxy(self, number: int, type_name: str = "Proxy") -> Any:
        """Returns the proxy of an object. It has a type of its own, because `dataclasses` inspects the type."""
        proxy = type(type_name, (Proxy,), {"__slots__": ()})(self, number)
        type(proxy).__dataclass_fields__ = DataclassFields(proxy)
        return proxy

    def send(self, operation: str, arguments: tuple[Any, ...], keywords: dict[str, Any]) -> Any:
        value, failure = loads(self.ask(dumps((operation, arguments, keywords), self)), self.proxy)
        if failure is not None:
            raise failure
        return value

    def attribute(self, proxy: Proxy, name: str) -> Any:
        key = (proxy._waggle_number, name)  # type: ignore[attr-defined]
        if key in self.copies:
            return self.copies[key][0]
        self.write_back()
        value = self.send("getattr", (proxy, name), {})
        if not issubclass(type(value), (Proxy, *IMMUTABLE)):
            self.copies[key] = value, dumps(value, self)
        return value

    def write_back(self) -> None:
        for (number, name), (value, before) in list(self.copies.items()):
            if (now := dumps(value, self)) != before:
                self.send("overwrite", (Reference(number), name, value), {})
                self.copies[number, name] = value, now


def overwrite(owner: Any, name: str, changed: Any) -> None:
    """Gives an attribute the content of its changed copy, in place where possible, since others may refer to it."""
    original = getattr(owner, name)
    if isinstance(original, (MutableMapping, set)):
        original.clear()
        original.update(changed)
    elif isinstance(original, (list, collections.deque)):
        original.clear()
        original.extend(changed)
    else:
        setattr(owner, name, changed)


def write_back(environments: list[Any]) -> None:
    """Sends what a reward function has changed to the instances, where the next function sees it."""
    for each in environments:
        if issubclass(type(each), Proxy):
            each._waggle_link.write_back()


class Proxy:
    """Stands for the object of some number in an episode's `Loan`."""

    __slots__ = ("_waggle_link", "_waggle_number")

    def __init__(self, link: Link, number: int) -> None:
        object.__setattr__(self, "_waggle_link", link)
        object.__setattr__(self, "_waggle_number", number)

    @property  # type: ignore[misc]
    def __class__(self) -> Any:
        """isinstance consults it."""
        return applied(self, "getattr", "__class__")


class DataclassFields:
    """Reads a proxy's fields from this worker's copy of its class, since `dataclasses` compares their kinds by identity."""

    def __init__(self, proxy: Proxy) -> None:
        self.proxy = proxy

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return self.proxy.__class__.__dataclass_fields__


def applied(proxy: Proxy, operation: str, /, *arguments: Any, **keywords: Any) -> Any:
    link: Link = proxy._waggle_link  # type: ignore[attr-defined]
    if operation == "getattr":
        return link.attribute(proxy, *arguments)
    if operation == "exit":
        arguments = (*arguments[:2], None)  # A traceback cannot be pickled.
    link.write_back()
    link.copies.clear()  # The operation may change the originals.
    return link.send(operation, (proxy, *arguments), keywords)


def forwarding(operation: str) -> Callable[..., Any]:
    return lambda proxy, /, *arguments, **keywords: applied(proxy, operation, *arguments, **keywords)


for _operation in OPERATIONS:
    setattr(Proxy, f"__{_operation}__", forwarding(_operation))


def proxy_of(name: str, ask: Ask) -> Any:
    """Returns the proxy of an instance, whose type has the name of the instance's class."""
    return Link(ask).proxy(0, name)


class Loan:
    """The objects of one episode that proxies stand for; the first is the instance."""

    def __init__(self, instance: Any) -> None:
        self.objects = [instance]

    def reply(self, message: str, invoke: Callable[[Callable[[], Any]], Any]) -> str:
        operation, arguments, keywords = loads(message, self.objects.__getitem__)
        function = overwrite if operation == "overwrite" else OPERATIONS[operation]
        try:
            value = invoke(lambda: function(*arguments, **keywords))
        except Exception as failure:
            return self.copied((None, failure)) or dumps((None, RuntimeError(f"{type(failure).__name__}: {failure}")))
        # A method must run on the instance itself, and an iterator must advance.
        stays = hasattr(type(value), "__next__") or (callable(value) and not isinstance(value, type))
        if not stays and (copy := self.copied((value, None))):
            return copy
        self.objects.append(value)
        return dumps((Reference(len(self.objects) - 1), None))

    def copied(self, value: Any) -> str:
        with contextlib.suppress(Exception):
            copy = dumps(value)
            if len(copy) <= COPIED_BYTES:
                loads(copy, self.objects.__getitem__)
                return copy
        return ""


class Reference:
    def __init__(self, number: int) -> None:
        self.number = number


def dumps(value: Any, link: Link | None = None) -> str:
    class Pickler(pickle.Pickler):
        def persistent_id(self, part: Any) -> Any:
            kind = type(part)
            if issubclass(kind, Proxy):
                if part._waggle_link is not link:
                    raise UsageError("it passed one episode's environment to another's (set the environment's key workers to 1)")
                return part._waggle_number
            if kind is Reference:
                return part.number
            # The classes of a script or a notebook cannot be imported, but each worker has unpickled its own.
            is_local = issubclass(kind, type) and getattr(sys.modules.get(part.__module__), part.__qualname__, None) is not part
            return f"{part.__module__} {part.__qualname__}" if is_local else None

    output = io.BytesIO()
    Pickler(output).dump(value)
    return base64.b64encode(output.getvalue()).decode()


def loads(text: str, referenced: Callable[[int], Any]) -> Any:
    class Unpickler(pickle.Unpickler):
        def persistent_load(self, key: Any) -> Any:
            return class_named(key) if isinstance(key, str) else referenced(key)

    return Unpickler(io.BytesIO(base64.b64decode(text))).load()


@functools.cache
def class_named(name: str) -> type:
    pending: list[type] = [object]
    while pending:
        kind = pending.pop()
        if f"{getattr(kind, '__module__', '')} {kind.__qualname__}" == name:
            return kind
        pending += type.__subclasses__(kind)
    raise UsageError(f"the class {name} exists only where the episode ran (set the environment's key workers to 1)")
