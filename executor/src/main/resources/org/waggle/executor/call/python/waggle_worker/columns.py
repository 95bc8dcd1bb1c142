"""Converts a dataset's row from JSON to Python values."""

from __future__ import annotations

import base64
import datetime
import decimal
import inspect
import json
from collections.abc import Callable
from typing import Any

from waggle_worker.images import PromptImages

SCALARS: dict[str, Callable[[Any], Any]] = {
    **dict.fromkeys(["byte", "short", "integer", "long"], int),
    **dict.fromkeys(["float", "double"], float),
    **dict.fromkeys(["timestamp", "timestamp_ntz"], datetime.datetime.fromisoformat),
    "date": datetime.date.fromisoformat,
    "decimal": decimal.Decimal,
    "binary": base64.b64decode,
}
# Spark writes the keys of a map as the text of their internal values.
MAP_KEYS: dict[str, Callable[[str], Any]] = {
    **SCALARS,
    **dict.fromkeys(
        ["timestamp", "timestamp_ntz"], lambda key: datetime.datetime(1970, 1, 1) + datetime.timedelta(microseconds=int(key))
    ),
    "date": lambda key: datetime.date(1970, 1, 1) + datetime.timedelta(days=int(key)),
    "boolean": lambda key: key == "true",
    "binary": str,
}


def converted(value: Any, spark_type: Any) -> Any:
    """Returns a JSON value as the Python value of its Spark type, which is None where the data have no schema."""
    nested = spark_type if isinstance(spark_type, dict) else {}
    if isinstance(value, list):
        return [converted(item, nested.get("elementType")) for item in value]
    if isinstance(value, dict):
        fields = {field["name"]: field["type"] for field in nested.get("fields", [])}
        key = MAP_KEYS.get(type_name(nested.get("keyType")), str)
        return {key(name): converted(item, fields.get(name, nested.get("valueType"))) for name, item in value.items()}
    if value is not None and type_name(spark_type) in SCALARS:
        return SCALARS[type_name(spark_type)](value)
    return float(value) if isinstance(value, decimal.Decimal) else value


def type_name(spark_type: Any) -> str:
    return spark_type.partition("(")[0] if isinstance(spark_type, str) else ""


def columns_of(request: dict[str, Any], size: int) -> dict[str, list[Any]]:
    """Returns a list of the given size for each column. Only generated problems, which have no row, use text columns."""
    row = json.loads(request["row"], parse_float=decimal.Decimal)
    rows = [converted(row.get("values", {}), row.get("schema")) for _ in range(size)]
    columns = {**({} if row else request["text"]), **request["typed"], **{name: [r[name] for r in rows] for name in rows[0]}}
    images = PromptImages(request)
    return {name: images.inserted(values) for name, values in columns.items()}


def accepted(signature: inspect.Signature, columns: dict[str, Any]) -> dict[str, Any]:
    takes_all = any(parameter.kind is parameter.VAR_KEYWORD for parameter in signature.parameters.values())
    return {name: values for name, values in columns.items() if takes_all or name in signature.parameters}
