"""Times Chromium's opening of a server's page of many runs, which are copies of one run with its metrics repeated.

Run it on an idle machine, with the package installed.
"""

import argparse
import json
import shutil
import statistics
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).parents[1] / "src/test/python"))

from service.server import serving
from service.training import ROWS, trainer
from support.browser import chromium


def multiply(run, runs, steps):
    line = json.loads((run / "metrics.jsonl").read_text())
    (run / "metrics.jsonl").write_text("".join(json.dumps(line | {"step": step + 1}) + "\n" for step in range(steps)))
    for number in range(1, runs):
        shutil.copytree(run, run.with_name(f"copy-{number}"), ignore=shutil.ignore_patterns("step*"))


def seconds_to_open(browser, url, runs):
    browser.get("about:blank")
    start = time.monotonic()
    browser.get(url)
    # The second frame begins once the first has been drawn.
    browser.execute_async_script("requestAnimationFrame(() => requestAnimationFrame(arguments[0]))")
    rows = browser.execute_script("return document.querySelectorAll('.runs tbody tr').length")
    assert rows == runs
    seconds = time.monotonic() - start
    served = browser.execute_script("return performance.getEntriesByType('navigation')[0].responseStart") / 1000
    print(f"{seconds:.2f} s, of which the server took {served:.2f} s")
    return seconds


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=1000)
    parser.add_argument("--steps", type=int, default=500)
    options = parser.parse_args()
    settings = {"spark.master": "local[2]", "spark.driver.memory": "2g", "spark.driver.extraJavaOptions": ""}
    with tempfile.TemporaryDirectory() as root, serving(Path(root), settings, token=None) as server:
        spark = server.connect()
        multiply(Path(trainer().submit(ROWS, tags=["sweep", "lr=0.001"]).wait().path), options.runs, options.steps)
        spark.stop()
        server.kill()
        start = time.monotonic()
        server.start()
        print(f"start of the server: {time.monotonic() - start:.0f} s")
        with chromium(Path(root, "profile")) as browser:
            browser.get(f"{server.ui}/runs/health")
            first, *later = (seconds_to_open(browser, f"{server.ui}/runs/", options.runs) for _ in range(11))
        print(f"first visit: {first:.2f} s; ten more: median {statistics.median(later):.2f} s, at most {max(later):.2f} s")


if __name__ == "__main__":
    main()
