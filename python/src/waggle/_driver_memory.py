"""The memory settings of a driver that this process starts."""

import os
import re
from pathlib import Path

from waggle._spark_conf import spark_defaults

_CONTAINER_LIMITS = (Path("/sys/fs/cgroup/memory.max"), Path("/sys/fs/cgroup/memory/memory.limit_in_bytes"))
_LARGE_MIB = 64 * 1024


def use_huge_pages() -> None:
    """Lets processes started from now on allocate huge pages, which spares libtorch most of its page faults."""
    os.environ.setdefault("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1")


def memory() -> str:
    """Returns the driver's heap size: -Xmx of WAGGLE_JAVA_OPTS, else Spark's setting, else a share of the memory."""
    if sizes := re.findall(r"-Xmx(\w+)", os.environ.get("WAGGLE_JAVA_OPTS", "")):
        return str(sizes[-1])
    if configured := spark_defaults().get("spark.driver.memory") or os.environ.get("SPARK_DRIVER_MEMORY"):
        return configured
    # libtorch allocates outside the heap. A large model on GPUs keeps 14 bytes per parameter on the heap, and 4 outside.
    mib = _memory_mib()
    return f"{max(1, mib * 3 // 4 if mib > _LARGE_MIB else mib // 2)}m"


def _memory_mib() -> int:
    """Returns the memory of this machine, or the limit of this container if that is less."""
    limits = [file.read_text().strip() for file in _CONTAINER_LIMITS if os.access(file, os.R_OK)]
    machine = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")
    return min([machine, *(int(limit) for limit in limits if limit.isdigit())]) >> 20
