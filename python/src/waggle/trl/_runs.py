"""The run folders in an output_dir (run, run-2, …), and how a training finds the one to resume."""

from __future__ import annotations

import json
import re
from collections.abc import Container, Iterable
from dataclasses import replace
from pathlib import Path
from typing import Any

from waggle import _migration
from waggle._keys import as_json, common_override
from waggle._params import PathLike, plain
from waggle._tables import any_session
from waggle._transport import call
from waggle.errors import Error
from waggle.trl import _adapters, _runtime, _stored_inputs
from waggle.trl._folder import Folder
from waggle.trl._length import MAX_UPDATES
from waggle.trl._models import Source
from waggle.trl._plan import Plan
from waggle.trl._policy import REPLACED, name_of

# In an output_dir: the copies of model objects.
INPUTS = "inputs"
# In a checkpoint-N: the run and the step that it was exported from.
_ORIGIN = "run.json"
# In a run folder, which may hold only hidden files before its run starts.
_SETTINGS = ".trl-settings.json"
_CHECKPOINTING = "engine.gradient-checkpointing"
# What a resumed run may change.
_FREE = (
    "phases[0].steps",
    "phases[0].passes",
    "phases[0].evaluate-every",
    "checkpoints.every",
    "checkpoints.keep-last",
    "engine.state-replicas",
    _CHECKPOINTING,
)
# These may change too, but otherwise keep what the run chose for "auto".
_MEMORY = tuple(
    f"engine.{key}" for key in ("slots", "micro-batch-tokens", "gpus-per-lane", "head-chunk-tokens", "offload", "deterministic")
)
# Code is compared separately, trackers' names often hold the time, and each start has its own rule for warnings.
_NOT_COMPARED = (
    "reward_process",
    "tools",
    "environment_factory",
    "report_to",
    "trackers",
    "strict",
    "allow_warnings",
    "warnings",
)


def _by_number(names: Iterable[str]) -> dict[int, str]:
    return {int(match[1] or 1): name for name in names if (match := re.fullmatch(r"run(?:-(\d+))?", name))}


def _numbered(output: Folder) -> dict[int, Folder]:
    folders = {number: output / name for number, name in _by_number(output.names()).items()}
    return {number: folder for number, folder in folders.items() if "recipe.yaml" in folder.names()}


def _exports(output: Folder) -> dict[str, Any]:
    """Returns the run and the step of each checkpoint-N that a run has written."""
    names = [name for name in output.names() if re.fullmatch(r"checkpoint-\d+", name)]
    return {name: origin for name in names if (origin := (output / name).read(_ORIGIN))}


def _next(output: Folder) -> Folder:
    """A run's name stays taken while a checkpoint has it, as after a clone. Its namesake would delete that checkpoint."""
    last = max([*_numbered(output), *_by_number(origin["run"] for origin in _exports(output).values())], default=0)
    return output / (f"run-{last + 1}" if last else "run")


def keep_private(output: Folder, *new: Folder) -> None:
    """Keeps out of commits and uploads the runs, which hold data and code, and the models that the script did not save."""
    runs = sorted({run.name for run in (*new, *_numbered(output).values())})
    output.ignore([f"{INPUTS}/from-memory-*", f"**/{REPLACED}", *runs])


def create(output: Folder, plan: Plan, start: Source) -> Folder:
    """Returns the folder of a new run, and records what resuming it needs."""
    run = _next(output)
    keep_private(output, run)
    model = {key: getattr(start, key) for key in ("path", "name", "original", "pad_token", "before_resizing")}
    model["adapter"] = start.adapter and True
    run.write(_SETTINGS, {"model": model, **_stored_inputs.record(plan), "settings": _settings(plan)})
    return run


def source(run: Folder) -> Source:
    """Returns the model that a run started from. A copy of a model object may have moved with output_dir."""
    start = Source(**run.read(_SETTINGS)["model"])
    name, inputs = Path(start.path).name, run.parent / INPUTS
    return replace(start, path=str(inputs / name)) if inputs.is_local and name in inputs.names() else start


def warn_of_changes(run: Folder, plan: Plan, adopted: Container[str]) -> None:
    """Warns of what the script passes in place of the run's model, data and code. A checkpoint may stand for the model."""
    name = name_of(plan.given["model"])
    is_checkpoint = re.search(r"checkpoint-\d+/?$", name) or (Path(name).is_dir() and Folder.at(name) == run.parent)
    _stored_inputs.warn_of_changes(run, run.read(_SETTINGS), plan, "" if is_checkpoint else name, adopted)


def register(export: Folder, run: Folder, step: int) -> None:
    """Links a checkpoint-N to its run, and deletes the run's other exports whose steps it no longer keeps."""
    export.write(_ORIGIN, {"run": run.name, "step": step})
    output, kept = export.parent, steps(run)
    for name, origin in _exports(output).items():
        if origin["run"] == run.name and origin["step"] not in kept:
            output.delete(name)


def steps(run: Folder) -> list[int]:
    """Returns the steps that have a complete checkpoint, in ascending order."""
    return list(call(any_session(), "runs.checkpoints", run.uri))


def checkpoint(run: Folder, step: int) -> Folder:
    """Returns the folder of a step's checkpoint."""
    return run / "checkpoints" / f"step-{step:06d}"


def find(output: Folder, start: bool | PathLike) -> tuple[Folder, int]:
    """Returns the run and the step that a value of resume_from_checkpoint stands for."""
    folder = output if isinstance(start, bool) else Folder.at(start)
    if origin := folder.read(_ORIGIN):
        run = folder.parent / origin["run"]
        if origin["step"] not in steps(run):
            raise Error(f"Cannot resume from {folder}: its optimizer state in {run} is gone (pass the folder as model instead)")
        return run, origin["step"]
    for run in [*(run for _, run in sorted(_numbered(folder).items(), reverse=True)), folder]:
        if _SETTINGS in run.names() and (saved := steps(run)):
            return run, saved[-1]
    raise Error(
        f"Cannot resume from {folder}: it has no checkpoint of waggle.trl"
        " (remove resume_from_checkpoint; to start from the weights of another checkpoint, pass it as model)"
    )


def overrides(run: Folder, step: int, plan: Plan) -> list[str]:
    """Returns the overrides that give a stored run the plan's length and intervals. Raises Error if the plan differs in more."""
    stored, wanted = run.read(_SETTINGS)["settings"], _settings(plan)
    recomputed, recomputes = stored.pop("gradient_checkpointing"), wanted.pop("gradient_checkpointing")
    if recomputes not in (None, recomputed):
        wanted.setdefault(_CHECKPOINTING, recomputes)
    # The script may load the checkpoint's adapter instead of passing peft_config again.
    if _adapters.is_configured_as(plan.given["model"], (checkpoint(run, step) / "policy").read(_adapters.CONFIG)):
        stored.pop("lora", None)
    _migration.trl_settings(stored, wanted)
    different = [key for key in sorted(stored | wanted) if stored.get(key) != wanted.get(key)]
    if MAX_UPDATES in different:
        raise Error(
            f"Cannot resume {run} with another max_steps: both values must be multiples of the {plan.updates_per_step} updates"
            " of a batch of completions (keep max_steps, or pass a checkpoint as model)"
        )
    if changed := [key for key in different if key not in _FREE + _MEMORY]:
        changes = "; ".join(f"{key} was {stored.get(key)}, and is now {wanted.get(key)}" for key in changed)
        raise Error(
            f"Cannot resume {run} with other settings: {changes} (only the length, gradient_checkpointing, the engine's"
            " memory settings, and how often to log, evaluate and save may change; or pass a checkpoint as model)"
        )
    keys = [*_FREE, *(key for key in different if key in _MEMORY)]
    return [f"{key}={json.dumps(wanted[key])}" for key in keys if key in wanted] + _rule_for_warnings(plan.args)


def _rule_for_warnings(args: Any) -> list[str]:
    fields = {"strict": args.strict, "allow_warnings": _runtime.allowed_warnings(args)}
    keys = {key: value for key, value in (args.recipe_settings or {}).items() if key.partition(".")[0] == "warnings"}
    return [
        *(common_override(any_session(), name, plain(value)) for name, value in fields.items()),
        *(f"{key}={as_json(key, plain(value))}" for key, value in keys.items()),
    ]


def continued(output: Folder, run: Folder, step: int) -> Folder:
    """Returns the last run of output_dir, ending at a run's step. That may be a copy, since resuming discards later steps."""
    saved, runs = steps(run), _numbered(output)
    if step == saved[-1] and run == runs.get(max(runs, default=0)):
        keep_private(output)
        return run
    copy, inputs = _next(output), run.parent / INPUTS
    keep_private(output, copy)
    if missing := output.is_local and set(inputs.names()) - set((output / INPUTS).names()):
        with (output / INPUTS).adding() as local:
            for name in missing:
                inputs.copy(name, Folder(f"file:{local}"))
    for earlier in saved[: saved.index(step) + 1]:
        (run / "checkpoints").copy(checkpoint(run, earlier).name, copy / "checkpoints")
    # The recipe makes the folder a run, so it comes last.
    for name in sorted(set(run.names()) - {"checkpoints", "lease"}, key=lambda name: name == "recipe.yaml"):
        run.copy(name, copy)
    return copy


def _settings(plan: Plan) -> Any:
    values = {"trainer": plan.kind} | plan.keywords | plan.settings | (plan.args.recipe_settings or {})
    compared = {key: value for key, value in values.items() if not key.startswith(_NOT_COMPARED)}
    return json.loads(json.dumps(plain(compared), default=str))
