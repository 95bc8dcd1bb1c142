"""The folders, environment and Spark settings of a cluster whose executors are isolated by mount namespaces."""

import os
import shutil
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pyspark
from pyspark.sql import SparkSession

from support.cli import QUICK_START, run

HERE = Path(__file__).parent
PYSPARK = Path(pyspark.__file__).parent
EXECUTORS = 2


def jdk_program(name: str) -> str:
    return shutil.which(name, path=f"{os.environ.get('JAVA_HOME', '')}/bin:{os.environ['PATH']}")


def on_every_executor(spark: SparkSession, function: Callable[[], object]) -> list:
    # A barrier stage runs all of its tasks at once, and each executor has one core.
    return spark.sparkContext.range(0, numSlices=EXECUTORS).barrier().mapPartitions(lambda _: [function()]).collect()


@dataclass(frozen=True)
class Machines:
    """Of all that is under `root`, which includes every `tmp_path`, executors see only `shared`."""

    root: Path

    @property
    def shared(self) -> Path:
        return self.root / "shared"

    @property
    def driver(self) -> Path:
        """The driver's working folder."""
        return self.root / "driver"

    @property
    def hub_cache(self) -> Path:
        return self.root / "home/.cache/huggingface/hub"

    @property
    def java_options(self) -> str:
        return f"{QUICK_START} -XX:+UseSerialGC -Djava.io.tmpdir={self.root}/tmp -Duser.home={self.root}/home"

    def disks(self) -> list[Path]:
        """Returns what each executor sees in place of `root`, by executor id. Their logs are in spark/work."""
        return sorted((self.root / "executors").iterdir())

    def create(self) -> None:
        # Fails at once where user namespaces are disabled; Spark would keep restarting the executors.
        run("unshare", "-rm", "mount", "--bind", self.root, self.root, cwd=self.root)
        for name in ("shared", "driver", "tmp", "home", "spark", "executors", "jdk/bin"):
            (self.root / name).mkdir(parents=True)
        for name in ("bin", "jars", "python"):
            (self.root / "spark" / name).symlink_to(PYSPARK / name)
        (self.root / "jdk/bin/java").symlink_to(HERE / "executor.sh")
        jars = os.pathsep.join(str(jar) for name in ("spark-core", "kryo") for jar in PYSPARK.glob(f"jars/{name}*.jar"))
        run(jdk_program("javac"), "-proc:none", "-cp", jars, "-d", "site", HERE / "SiteRegistrator.java", cwd=self.shared)

    def remove_copies(self) -> None:
        """Frees the gigabytes that the copies of the jars and of libtorch take."""
        for name in ("executors", "home", "tmp"):
            shutil.rmtree(self.root / name, ignore_errors=True)

    def environment(self) -> dict[str, str]:
        """Returns the driver's variables, which executors inherit."""
        return {
            "CLUSTER_ROOT": str(self.root),
            "CLUSTER_JAVA": jdk_program("java"),
            "HOME": str(self.root / "home"),
            "TMPDIR": str(self.root / "tmp"),
            "DJL_CACHE_DIR": str(self.root / "home/.djl.ai"),
            "HF_HUB_CACHE": str(self.hub_cache),
            "HF_HUB_OFFLINE": "1",
            "SPARK_HOME": str(self.root / "spark"),
            "SPARK_LOCAL_IP": "127.0.0.1",
            "PYSPARK_PYTHON": sys.executable,
        }

    def settings(self) -> dict[str, str]:
        """Returns what an administrator who has never heard of Waggle might put into spark-defaults.conf."""
        return {
            "spark.master": f"local-cluster[{EXECUTORS},1,1024]",
            "spark.cores.max": str(EXECUTORS),
            "spark.serializer": "org.apache.spark.serializer.KryoSerializer",
            "spark.kryo.registrator": "SiteRegistrator",
            "spark.authenticate": "true",
            "spark.authenticate.secret": "only-for-this-test",
            "spark.io.encryption.enabled": "true",
            "spark.speculation": "true",
            "spark.scheduler.minRegisteredResourcesRatio": "1.0",
            "spark.scheduler.maxRegisteredResourcesWaitingTime": "5min",
            "spark.ui.enabled": "false",
            "spark.driver.extraClassPath": str(self.shared / "site"),
            "spark.driver.extraJavaOptions": self.java_options,
            "spark.executor.extraClassPath": str(self.shared / "site"),
            "spark.executor.extraJavaOptions": self.java_options,
            "spark.executorEnv.JAVA_HOME": str(self.root / "jdk"),
            # Executors may download, but only from a mirror that a test gives the driver.
            "spark.executorEnv.HF_HUB_OFFLINE": "0",
            "spark.executorEnv.HF_ENDPOINT": "",
            "spark.executorEnv.HF_HUB_ETAG_TIMEOUT": "300",
        }
