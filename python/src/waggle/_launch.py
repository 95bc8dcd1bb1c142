"""Starts PySpark's JVM with no setting on its command line, which every user of the machine can read."""

from __future__ import annotations

import os
import re
import shlex
import tempfile
from argparse import ArgumentParser
from collections.abc import Mapping
from pathlib import Path

import pyspark

from waggle._spark_conf import defaults_file

# The options that PySpark passes to spark-submit.
SUBMIT_ARGUMENTS = "PYSPARK_SUBMIT_ARGS"


def start_jvm(settings: Mapping[str, str]) -> None:
    """Starts the JVM unless it is running. The settings reach spark-submit in a private file, which is then removed."""
    given = os.environ.get(SUBMIT_ARGUMENTS)
    parser = ArgumentParser(add_help=False, allow_abbrev=False)
    parser.add_argument("--properties-file", type=Path, default=defaults_file())
    known, arguments = parser.parse_known_args(shlex.split(given or "pyspark-shell"))
    with tempfile.NamedTemporaryFile(prefix="waggle-", suffix=".conf") as file:
        # spark-submit reads only one file, in which the last line for a key counts.
        if known.properties_file != defaults_file() or defaults_file().is_file():
            file.write(known.properties_file.read_bytes() + b"\n\n")
        file.writelines(f"{_escaped(key)}={_escaped(value)}\n".encode() for key, value in settings.items())
        file.flush()
        os.environ[SUBMIT_ARGUMENTS] = shlex.join(["--properties-file", file.name, *arguments])
        try:
            pyspark.SparkContext._ensure_initialized()
        finally:
            del os.environ[SUBMIT_ARGUMENTS]
            if given is not None:
                os.environ[SUBMIT_ARGUMENTS] = given


def _escaped(text: str) -> str:
    """Escapes a key or a value for a Java properties file."""
    return re.sub(r"[\\\s:=#!]", lambda character: f"\\u{ord(character[0]):04x}", text)
