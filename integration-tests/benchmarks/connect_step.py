"""Times the steps of the README's Python example through Spark Connect and in a classic session, on the isolated cluster.

Both compute the same steps, so each is compared with its counterpart. Run it on an idle machine, with the package installed.
"""

import argparse
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from huggingface_hub import constants

ROOT = Path(__file__).parents[2]
sys.path.append(str(ROOT / "integration-tests/src/test/python"))

from cluster.machines import EXECUTORS, Machines  # noqa: E402
from service.server import Server  # noqa: E402
from service.training import weights  # noqa: E402


class LargerMachines(Machines):
    """They have room for a published model, and the JVM's usual compilers."""

    @property
    def java_options(self):
        return f"-Djava.io.tmpdir={self.root}/tmp -Duser.home={self.root}/home"

    def environment(self):
        return super().environment() | {"HF_HUB_CACHE": constants.HF_HUB_CACHE, "HF_HUB_OFFLINE": "0"}

    def settings(self):
        sizes = {"spark.master": f"local-cluster[{EXECUTORS},1,6144]", "spark.executor.memory": "6g", "spark.driver.memory": "2g"}
        return super().settings() | sizes | {"spark.speculation": "false"}


def train(code, root, client):
    """Returns the run. With a client's interpreter, a server trains it."""
    root.mkdir()
    machines = LargerMachines(root)
    machines.create()
    if client is None:
        classic = code.replace("session()", f"session(**{machines.settings()})") + "spark.stop()"
        subprocess.run([sys.executable, "-c", classic], cwd=machines.shared, env=os.environ | machines.environment(), check=True)
        return machines.shared / "runs/grpo"
    server = Server(machines, {"spark.eventLog.enabled": "false"})
    server.start()
    try:
        subprocess.run([client, "-c", code], cwd=server.clients, env={"SPARK_REMOTE": server.url, "PATH": ""}, check=True)
    finally:
        server.kill()
    return server.folder / "runs/grpo"


def seconds(run):
    """The first step includes loading and compiling."""
    return [json.loads(line)["time/step"] for line in (run / "metrics.jsonl").read_text().splitlines()[1:]]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--steps", type=int, default=6)
    parser.add_argument("--client", default=sys.executable, help="the Python of a light client")
    options = parser.parse_args()
    example = re.search(r"```python\n(import waggle.*?)```", (ROOT / "README.md").read_text(), re.DOTALL)[1]
    code = re.sub(r"steps=\d+", f"steps={options.steps}", example)

    with tempfile.TemporaryDirectory() as folder:
        remote, classic = train(code, Path(folder, "connect"), options.client), train(code, Path(folder, "classic"), None)
        ratio = statistics.median(one / other for one, other in zip(seconds(remote), seconds(classic), strict=True))
        times = {"connect_seconds": seconds(remote), "classic_seconds": seconds(classic), "median_ratio": ratio}
        print(json.dumps(times | {"same_weights": weights(remote) == weights(classic)}))


if __name__ == "__main__":
    main()
