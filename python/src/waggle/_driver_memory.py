"""The memory settings of a driver that this process starts."""

import os
import re

from waggle._spark_conf import spark_defaults


def use_huge_pages() -> None:
    """Lets processes started from now on allocate huge pages, which spares libtorch most of its page faults."""
    os.environ.setdefault("GLIBC_TUNABLES", "glibc.malloc.hugetlb=1")


def memory() -> str:
    """Returns the driver's heap size: -Xmx of WAGGLE_JAVA_OPTS, else Spark's setting, else half of the machine's memory."""
    if sizes := re.findall(r"-Xmx(\w+)", os.environ.get("WAGGLE_JAVA_OPTS", "")):
        return str(sizes[-1])
    if configured := spark_defaults().get("spark.driver.memory") or os.environ.get("SPARK_DRIVER_MEMORY"):
        return configured
    # libtorch allocates outside the heap.
    return f"{max(1, os.sysconf('SC_PAGE_SIZE') * os.sysconf('SC_PHYS_PAGES') // 2**21)}m"
