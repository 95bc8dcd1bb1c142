"""Selects among the jars in the wheel."""

from __future__ import annotations

from pathlib import Path

from waggle.versions import Versions, check

HERE = Path(__file__).parent


def jars() -> list[str]:
    """Returns the jars that a Spark session needs: libtorch for this platform, DuckDB, and Waggle for the Spark in use.

    Raises Error if that Spark or its Java is unsupported.
    """
    return jars_for(check())


def jars_for(versions: Versions) -> list[str]:
    """Returns the paths of libtorch's jar, DuckDB's and Waggle's, in that order."""
    folder = HERE / "jars"
    application = folder / ("waggle-spark3.5.jar" if versions.is_spark_3 else "waggle.jar")
    if not application.exists():
        raise FileNotFoundError(f"No jar for Spark {versions.spark} in {folder} (install the wheel that deploy/wheel.sh builds)")
    return [str(jar) for jar in (*folder.glob("pytorch-native-*.jar"), *folder.glob("duckdb_jdbc-*.jar"), application)]
