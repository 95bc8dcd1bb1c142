"""Makes Hypothesis draw the same examples in every run. A multiplier or `--hypothesis-profile explore` draws fresh ones."""

from collections.abc import Iterator

import pytest
from hypothesis import HealthCheck, Phase, settings
from pyspark.sql import SparkSession

from differential.batches import multiplier
from support.cli import LONG_LIVED, QUICK_START, ROOT

# An example is a batch of cases that takes seconds, so shrinking would take minutes. Assertions name the case instead.
settings.register_profile(
    "explore",
    deadline=None,
    database=None,
    derandomize=False,
    print_blob=True,
    suppress_health_check=list(HealthCheck),
    phases=[Phase.explicit, Phase.generate],
)
settings.register_profile("seeded", settings.get_profile("explore"), derandomize=True)


def pytest_configure(config: pytest.Config) -> None:
    settings.load_profile(config.getoption("--hypothesis-profile") or ("seeded" if multiplier() == 1 else "explore"))


@pytest.fixture(scope="session")
def spark() -> Iterator[SparkSession]:
    # Imported here, because `waggle` is also the name of a fixture.
    from waggle import session

    options = f"{QUICK_START} {LONG_LIVED} -XX:+UseSerialGC"
    started = session(
        spark_master="local[2]",
        spark_ui_enabled="false",
        spark_driver_extraJavaOptions=options,
        spark_python_daemon_module="unzipped_daemon",
        spark_executorEnv_PYTHONPATH=ROOT / "python/tests/workers",
    )
    yield started
    started.stop()
