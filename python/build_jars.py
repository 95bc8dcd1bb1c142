"""Builds the jars of the wheel: Waggle for Spark 3.5 and for Spark 4, DuckDB, and libtorch for this machine's platform."""

import subprocess
import sys
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

# The launcher finds Java and Maven, or explains how to install them.
BUILD = """
. ./waggle
find_build_tools
for profiles in quick quick,spark-3.5; do
  JAVA_HOME=$jdk mvn -q -B -ntp ${WAGGLE_MAVEN_OPTIONS:-} -P$profiles -pl application -am package
done
"""

# The oldest systems that DJL's libraries of each platform load on: glibc 2.34, macOS 15. The CPU kernels need no newer.
TAGS = {
    "linux-x86_64": "manylinux_2_34_x86_64",
    "linux-aarch64": "manylinux_2_34_aarch64",
    "osx-aarch64": "macosx_15_0_arm64",
}


class Jars(BuildHookInterface):
    """Called by hatchling before it packs the wheel."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        target = Path(self.root, "application", "target")
        for earlier in target.glob("native/*.jar"):
            earlier.unlink()  # It may be another platform's.
        if subprocess.run(["bash", "-c", BUILD], cwd=self.root).returncode != 0:
            sys.exit("waggle: Cannot build the jars: see the messages above.")
        (natives,) = target.glob("native/pytorch-native-*.jar")
        (duckdb,) = target.glob("native/duckdb_jdbc-*.jar")
        tag = next((tag for platform, tag in TAGS.items() if natives.stem.endswith(platform)), None)
        if tag is None:
            sys.exit(f"waggle: Cannot make a wheel with {natives.name} (must be for {', '.join(TAGS)})")
        for jar in (target / "waggle.jar", target / "spark-3.5" / "waggle-spark3.5.jar", natives, duckdb):
            build_data["force_include"][str(jar)] = f"waggle/jars/{jar.name}"
        build_data["tag"] = f"py3-none-{tag}"
