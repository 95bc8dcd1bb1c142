"""Describes a tool by its type hints and Google-style docstring, with the same result as transformers' get_json_schema."""

from __future__ import annotations

import contextlib
import enum
import inspect
import json
import re
import types
import typing
from collections.abc import Callable
from typing import Any

from waggle_worker.errors import UsageError

if typing.TYPE_CHECKING:
    Schema = dict[str, Any]

SCALARS: dict[Any, str] = {bool: "boolean", int: "integer", float: "number", str: "string", type(None): "null"}
PLAIN: dict[Any, str] = {**SCALARS, list: "array", tuple: "array", dict: "object"}
UNIONS = (typing.Union, getattr(types, "UnionType", typing.Union))
ARGUMENT = re.compile(r"(?P<indent>[ \t]*)(?P<name>\w+)([ \t]*\([^()]*\))?:(?P<text>.*)")
CHOICES = re.compile(r"(?i)\(choices:(.*)\)$")


def tool_schema(tool: Callable[..., Any]) -> Schema:
    """Returns the schema that a chat template receives; raises UsageError if the definition is incomplete."""
    if not inspect.isfunction(tool) and not inspect.ismethod(tool):
        raise UsageError(f"the tool {tool!r:.80} must be a function or a method")
    try:
        return {"type": "function", "function": function_schema(tool)}
    except (UsageError, NameError) as failure:
        advice = "; start its name with _ if it is not a tool" if inspect.ismethod(tool) else ""
        raise UsageError(f"the tool {tool.__name__} cannot be described: {failure}{advice}") from None


def function_schema(tool: Callable[..., Any]) -> Schema:
    doc = (inspect.getdoc(tool) or "").strip()
    if not doc:
        raise UsageError("it has no docstring")
    hints = typing.get_type_hints(tool)
    schema = {
        "name": tool.__name__,
        "description": re.split("Args:|Returns:|Raises:", doc)[0].strip(),
        "parameters": parameters_schema(inspect.signature(tool), hints, descriptions(section(doc, "Args", "Returns:|Raises:"))),
    }
    if "return" in hints:
        with contextlib.suppress(UsageError):  # The policy never writes the result, so any type will do.
            returns = section(doc, "Returns", "Raises:").strip()
            schema["return"] = {**type_schema(hints["return"]), **({"description": returns} if returns else {})}
    return schema


def section(doc: str, title: str, followers: str) -> str:
    parts = re.split(rf"(?m)^[ \t]*{title}:\n", doc, maxsplit=1)
    return re.split(followers, parts[1])[0] if len(parts) > 1 else ""


def descriptions(block: str) -> dict[str, str]:
    """Parses `name (type): text` entries. A line that is indented further continues the entry, even if it has a colon."""
    entries: dict[str, list[str]] = {}
    lines: list[str] = []
    deeper: tuple[str, ...] = ()
    for line in block.split("\n"):
        entry = None if line.startswith(deeper) else ARGUMENT.match(line)
        if entry:
            lines = entries[entry["name"]] = []
            deeper = (entry["indent"] + " ", entry["indent"] + "\t")
        lines.append(entry["text"] if entry else line)
    return {name: " ".join(filter(None, map(str.strip, text))) for name, text in entries.items()}


def parameters_schema(signature: inspect.Signature, hints: dict[str, Any], texts: dict[str, str]) -> Schema:
    names = list(signature.parameters)
    if names and names[0] in ("self", "cls") and names[0] not in hints:
        del names[0]
    for name in names:
        if name not in hints:
            raise UsageError(f"its parameter '{name}' has no type hint")
        if name not in texts:
            raise UsageError(f"its docstring has no line '{name}: ...' under 'Args:'")
    properties = {name: described(type_schema(hint), texts[name]) for name, hint in hints.items() if name in names}
    required = [name for name in names if signature.parameters[name].default is inspect.Parameter.empty]
    return {"type": "object", "properties": properties, **({"required": required} if required else {})}


def described(schema: Schema, text: str) -> Schema:
    choices = CHOICES.search(text)
    if choices is None:
        return {**schema, "description": text}
    try:
        values = [value.strip() if isinstance(value, str) else value for value in json.loads(choices[1])]
    except (ValueError, TypeError):
        raise UsageError(f"{choices[0]} must have a JSON list") from None
    return {**schema, "enum": values, "description": text[: choices.start()].strip()}


def type_schema(hint: Any) -> Schema:
    origin, members = typing.get_origin(hint), typing.get_args(hint)
    if hint is Any:
        return {}
    if not members and (origin or hint) in PLAIN:
        return {"type": PLAIN[origin or hint]}
    if origin is typing.Literal:
        return enum_schema(hint, list(members))
    if isinstance(hint, enum.EnumMeta):
        return enum_schema(hint, [member.value for member in typing.cast(Any, hint)])
    if origin in UNIONS:
        alternatives = [type_schema(member) for member in members if member is not type(None)]
        return {**union_schema(alternatives), **({"nullable": True} if type(None) in members else {})}
    if origin is list:
        return {"type": "array", "items": type_schema(members[0])}
    if origin is tuple and len(members) > 1 and ... not in members:
        return {"type": "array", "prefixItems": [type_schema(member) for member in members]}
    if origin is dict:
        return {"type": "object", **({"additionalProperties": type_schema(members[1])} if len(members) == 2 else {})}
    raise UsageError(f"the type {hint!r} has no JSON schema (use str, int, float, bool, list, dict, Literal, Enum or a union)")


def enum_schema(hint: Any, values: list[Any]) -> Schema:
    if not values or not all(type(value) in SCALARS for value in values):
        raise UsageError(f"the values of {hint!r} must be strings, numbers, booleans or None")
    return {"type": one_or_all(list(dict.fromkeys(SCALARS[type(value)] for value in values))), "enum": values}


def union_schema(alternatives: list[Schema]) -> Schema:
    if len(alternatives) == 1:
        return alternatives[0]
    if any(list(schema) != ["type"] or isinstance(schema["type"], list) for schema in alternatives):
        return {"anyOf": alternatives}
    return {"type": one_or_all(sorted({schema["type"] for schema in alternatives}))}


def one_or_all(names: list[str]) -> str | list[str]:
    return names if len(names) > 1 else names[0]
