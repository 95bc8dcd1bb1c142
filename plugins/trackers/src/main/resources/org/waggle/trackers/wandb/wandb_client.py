"""Serves the driver's calls to wandb. Reads [method, arguments] from each line of stdin, and replies on stdout."""

from __future__ import annotations

import importlib
import importlib.util
import json
import math
import os
import signal
import sys
from typing import Any

# The run that the calling script has opened, if any.
OPEN_RUN = os.environ.get("WAGGLE_WANDB_RUN")

# W&B shows these as finished, failed and killed.
EXIT_CODES = {"FINISHED": 0, "FAILED": 1, "STOPPED": 255}


class Client:
    """The methods that the driver calls, starting with `load`."""

    def __init__(self) -> None:
        self.wandb: Any = None
        self.run: Any = None
        self.metrics: set[str] = set()

    def load(self) -> bool:
        """Imports wandb, and returns whether it is installed."""
        if not OPEN_RUN:
            os.environ.pop("WANDB_SERVICE", None)
        # The working directory may hold wandb's own log folder, or the user's modules.
        sys.path[:] = [entry for entry in sys.path if entry]
        spec = importlib.util.find_spec("wandb")
        if spec and spec.origin:
            self.wandb = importlib.import_module("wandb")
        return self.wandb is not None

    def check(self) -> None:
        """Raises an error if credentials are needed and missing."""
        os.environ["WANDB_SILENT"] = "true"
        if not OPEN_RUN and self.wandb.setup().settings.mode not in ("offline", "dryrun", "disabled"):
            try:
                self.wandb.login(verify=False)
            except self.wandb.errors.UsageError:
                raise ValueError("not logged in (run wandb login, or set WANDB_API_KEY or WANDB_MODE=offline)") from None

    def open(self, recipe: dict[str, str], folder: str, config: dict[str, str], stored: str) -> dict[str, Any]:
        """Opens the run, and returns the new content of run.json, of which stored is the old."""
        before = json.loads(stored)
        if OPEN_RUN:
            self.run = self.wandb.attach(OPEN_RUN)
        else:
            keys = {"project": os.environ.get("WANDB_PROJECT", "waggle"), "name": os.environ.get("WANDB_NAME", folder)}
            keys.update({key: value for key, value in recipe.items() if value})
            if "id" in before:
                keys.update({key: before[key] for key in ("id", "project", "entity") if before[key]}, resume="allow")
            self.run = self.wandb.init(**keys, settings=self.wandb.Settings(console="off", quiet=True))
        self.run.config.update({key: typed(value) for key, value in config.items()}, allow_val_change=True)
        if self.run.disabled:
            return {}
        progress = before if before.get("id") == self.run.id else {}
        return {**progress, "id": self.run.id, "project": self.run.project, "entity": self.run.entity}

    def log(self, step: int, numbers: dict[str, float | str]) -> None:
        """The x-axis is a metric, because a script's own calls of wandb.log advance W&B's step."""
        for name in numbers.keys() - self.metrics:
            self.run.define_metric(name, step_metric="step")
            self.metrics.add(name)
        self.run.log({**{name: float(value) for name, value in numbers.items()}, "step": step})

    def log_samples(self, step: int, samples: list[dict[str, Any]]) -> None:
        channels = sorted({name for sample in samples for name in sample["rewards"]})
        table = self.wandb.Table(["step", "prompt", "completion", "answer", "reward", *(f"reward/{name}" for name in channels)])
        for sample in samples:
            rewards = [sample["reward"], *(sample["rewards"].get(name, "NaN") for name in channels)]
            table.add_data(step, sample["prompt"], sample["completion"], sample["answer"], *map(float, rewards))
        self.run.log({"samples": table, "step": step})

    def end(self, how: str) -> None:
        run, self.run = self.run, None
        if run and OPEN_RUN:
            # The script finishes its own run. The reply shows that W&B has taken everything before it.
            run.summary.get("step")
        elif run:
            run.finish(exit_code=EXIT_CODES[how])


def typed(text: str) -> Any:
    """Returns a recipe's number or boolean as such, so that W&B can sort and plot by it."""
    try:
        value = json.loads(text)
    except ValueError:
        return text
    return value if isinstance(value, (int, float)) and math.isfinite(value) else text


def serve() -> None:
    # On Ctrl-C, the driver still has the last step and the end to report.
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    replies = os.fdopen(os.dup(1), "w")
    os.dup2(2, 1)
    client = Client()
    try:
        for line in sys.stdin.buffer:
            method, arguments = json.loads(line)
            try:
                reply = {"result": getattr(client, method)(**arguments)}
            except Exception as error:
                # CommError's subclass AuthenticationError is permanent.
                is_temporary = type(error).__name__ == "CommError" or isinstance(error, (ConnectionError, TimeoutError))
                reply = {"error": str(error), "temporary": is_temporary}
            print(json.dumps(reply), file=replies, flush=True)
    finally:
        client.end("FAILED")


if __name__ == "__main__":
    serve()
