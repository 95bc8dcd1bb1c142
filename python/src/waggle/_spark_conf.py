"""The cluster's Spark settings, which the options that Waggle gives spark-submit would otherwise replace."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable
from pathlib import Path, PurePath

from waggle.versions import spark_home


def defaults_file() -> Path:
    """Returns where spark-submit looks for spark-defaults.conf."""
    return Path(os.environ.get("SPARK_CONF_DIR", spark_home() / "conf"), "spark-defaults.conf")


def spark_defaults() -> dict[str, str]:
    """Returns the settings of spark-defaults.conf; none if there is no such file."""
    file = defaults_file()
    # Spark reads this file with replacement too, so a comment in another encoding must not stop a command.
    text = file.read_text(encoding="utf-8", errors="replace") if file.is_file() else ""
    # As in any Java properties file, a backslash continues a line or escapes a character.
    settings = re.findall(r"(?ms)^[ \t]*(spark\.[^\s=:]+)[ \t]*[=:]?((?:\\.|[^\\\n])*)", text)
    return {key: re.sub(r"\\(?:\n[ \t]*|(.))", r"\1", value).strip() for key, value in settings}


def distinct_jars(jars: Iterable[str]) -> list[str]:
    """Drops blanks, and keeps the last jar of each name, because Spark refuses two. Globs are all kept."""
    return list({jar if "*" in jar else PurePath(jar).name: jar for jar in map(str.strip, jars) if jar}.values())
