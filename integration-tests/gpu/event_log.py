"""What the stages of a finished Spark application reserved and moved, from its event log."""

from collections import defaultdict
from pathlib import Path
from typing import NamedTuple

from support.cli import Row, from_jsonl


class Stage(NamedTuple):
    """A stage, named as in Spark's UI, such as `step 2 · gradient`."""

    name: str
    gpus_per_task: float
    shuffled_bytes: int
    cached_bytes_read: int


def settings(folder: Path) -> dict[str, str]:
    """Returns the Spark settings that write one plain log to a new folder."""
    folder.mkdir()
    options = {"enabled": "true", "dir": folder.as_uri(), "compress": "false", "rolling.enabled": "false"}
    return {f"spark.eventLog.{key}": value for key, value in options.items()}


def stages(folder: Path) -> list[Stage]:
    (log,) = (file for file in folder.iterdir() if not file.name.startswith("."))
    events: dict[str, list[Row]] = defaultdict(list)
    for event in from_jsonl(log.read_text()):
        events[event["Event"]].append(event)
    gpus = {
        profile["Resource Profile Id"]: profile["Task Resource Requests"].get("gpu", {}).get("Amount", 0)
        for profile in events["SparkListenerResourceProfileAdded"]
    }
    return [_stage(event["Stage Info"], gpus) for event in events["SparkListenerStageCompleted"]]


def _stage(info: Row, gpus: dict[int, float]) -> Stage:
    totals = {total["Name"].removeprefix("internal.metrics."): total["Value"] for total in info["Accumulables"]}
    shuffled, read = (int(totals.get(name, 0)) for name in ("shuffle.write.bytesWritten", "input.bytesRead"))
    return Stage(info["Stage Name"], gpus[info["Resource Profile Id"]], shuffled, read)
