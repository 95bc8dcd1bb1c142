"""What the benchmarks beside a peer share: the launcher, models, and facts about the CPU."""

import os
import re
import runpy
from pathlib import Path

import psutil

ROOT = Path(__file__).resolve().parents[2]
LAUNCHER = os.environ.get("WAGGLE_LAUNCHER", str(ROOT / "waggle"))


def model_folder(model: str) -> Path:
    # The benchmarks run from a checkout, where the package need not be installed.
    download = runpy.run_path(str(ROOT / "python/src/waggle/_download.py"))["download"]
    return Path(model if Path(model).is_dir() else download(model, ["*.json", "*.jinja", "*.safetensors"])).resolve()


def cpu_field(name: str) -> str:
    """Returns the first field of /proc/cpuinfo whose name matches a regular expression, or an empty string."""
    field = re.search(rf"(?m)^(?:{name})\s*: (.*)$", Path("/proc/cpuinfo").read_text())
    return field[1] if field else ""


def has_bfloat16_instructions() -> bool:
    return not {"avx512_bf16", "amx_bf16", "bf16"}.isdisjoint(cpu_field("flags|Features").split())


def busy_seconds() -> float:
    """Returns how long this process's cores have worked for anyone, other virtual machines included."""
    times = psutil.cpu_times(percpu=True)
    own = [times[core] for core in os.sched_getaffinity(0)]
    return float(sum(core.user + core.nice + core.system + core.steal for core in own))
