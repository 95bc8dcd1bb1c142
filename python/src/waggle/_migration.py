"""Brings what the package of an earlier release stored to today's form. The JVM migrates recipes and its own files."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pyspark.ml.param import Param, Params

from waggle._warnings import RunWarning, warn
from waggle.errors import Error


def require_gateway(found: object) -> None:
    """Refuses the jars of releases before the gateway, which cannot tell their version. Takes what Py4J has for its name."""
    if type(found).__name__ != "JavaClass":
        raise Error("Cannot use this Python package: Spark has the jars of an earlier Waggle (replace them by waggle.jars())")


def add_params(unpickled: Params, declaring: type) -> None:
    """Gives an object the Params that were added to its class since it was pickled."""
    for name, declared in vars(declaring).items():
        if isinstance(declared, Param) and name not in vars(unpickled):
            vars(unpickled)[name] = declared._copy_new_parent(unpickled)


def code_manifest(stored: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the manifest of pickled code. Earlier releases recorded no fingerprints."""
    return {"fingerprints": [], **stored}


def trl_inputs(stored: Mapping[str, Any], now: Mapping[str, Any]) -> tuple[dict[str, Any], list[str]]:
    """Returns a run's record of its inputs, completed from the script's, and the names of the arguments that it lacked.

    Earlier releases stored no code, and no digest of a collator, a formatting function or a DataFrame.
    """
    record: dict[str, Any] = {**now, **stored}
    if "code" in stored:
        return record, []
    data = stored.get("data", {})
    lacking = {
        name: digest
        for name, digest in now["data"].items()
        if digest and not data.get(name) and (name not in data or digest.startswith("spark:"))
    }
    code = [name for name, given in now["code"].items() if given]
    return record | {"data": data | lacking}, [*code, *lacking]


def trl_settings(stored: dict[str, Any], wanted: dict[str, Any]) -> None:
    """Changes a run's settings and those of the script that resumes it, so that a newer translation is no difference."""
    _keep_whole_groups(stored, wanted)
    # Earlier releases applied no dropout.
    before, now = stored.get("lora"), wanted.get("lora")
    if isinstance(before, dict) and isinstance(now, dict) and "dropout" not in before and now.pop("dropout", 0):
        warn(RunWarning("setting-without-effect", "lora_dropout has no effect: the run began without dropout, and continues so"))
    stored.setdefault("checkpoints.result", "last")
    # They left out this default, as a script's recipe_settings may too.
    for reference in (stored.get("phases[0].reference"), wanted.get("phases[0].reference")):
        if isinstance(reference, dict) and reference.get("type") == "periodic":
            reference.setdefault("mixup-alpha", 1)


def _keep_whole_groups(stored: dict[str, Any], wanted: dict[str, Any]) -> None:
    """Changes the wanted settings so that a run which began with whole groups in each update resumes with them."""
    split = "phases[0].split-groups"
    if split not in stored and wanted.pop(split, False):
        # With whole groups, both aggregations are the same. A wrapping objective had the default.
        loss = wanted["phases[0].objective"]
        if isinstance(loss, dict) and loss.get("type") == "entropy-bonus":
            loss.pop("aggregation", None)
            loss = loss.get("objective")
        if isinstance(loss, dict) and loss.get("aggregation") == "update-token-mean":
            loss["aggregation"] = "token-mean"
