"""A Spark Connect server in local mode."""

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pyspark

from support.cli import LAUNCHER, ROOT, environment

MODEL = ROOT / "driver/src/test/resources/reward-models/base"
# A client that trains for a step and generates.
SCRIPT = f"""
import waggle
rows = [{{"prompt": f"Question {{n}}", "completion": str(n)}} for n in range(4)]
model = waggle.Sft("{MODEL}", steps=1, batch_size=4, bf16=False).fit(rows)
print("result:", model.metrics.first().loss, model.transform(rows[:1], max_tokens=3).collect())
"""


@contextmanager
def served(*options: str, cwd: Path, **variables: str) -> Iterator[str]:
    """Yields the server's URL. The launcher's embedded Spark has no Connect server, so it uses PySpark's."""
    command = [LAUNCHER, "serve", "--port=0", "--master=local[2]", *options]
    inherited = environment(**{"SPARK_HOME": pyspark.__path__[0]} | variables)
    with subprocess.Popen(command, cwd=cwd, env=inherited, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield next(found[1] for line in process.stdout if (found := re.match(r"Serving (\S+),", line)))
        finally:
            process.terminate()
