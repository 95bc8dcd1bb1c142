"""The fields that choose what is logged, and where."""

from __future__ import annotations

import importlib.util
import json
import os
import re
from numbers import Real
from typing import Any

from waggle._tables import any_session
from waggle._transport import call
from waggle._warnings import RunWarning, warn
from waggle.trl._callbacks import TrainerCallback
from waggle.trl._completions import CompletionsCallback
from waggle.trl._fields import honored, refused, without_effect
from waggle.trl._flow import Steered
from waggle.trl._folder import Folder
from waggle.trl._plan import Plan
from waggle.trl._wandb import WandbCallback

FIELDS = (
    honored(
        "logging_strategy logging_steps logging_first_step",
        "for `log_history`, callbacks and W&B; `metrics.jsonl` has every step",
    ),
    honored("report_to", "`wandb`, `tensorboard` and `mlflow`; others, such as `trackio`, are skipped with a warning"),
    honored("run_name", "names the W&B run"),
    honored("include_num_input_tokens_seen", "padding is never counted"),
    honored("restore_callback_states_from_checkpoint", "for callbacks with a `state` method"),
    honored(
        "log_completions num_completions_to_print log_unique_prompts wandb_log_unique_prompts",
        "training completions are printed, and sent to W&B",
    ),
    without_effect("logging_dir", "TensorBoard's files are in the run folder"),
    without_effect("logging_nan_inf_filter", "losses are logged as they are"),
    without_effect("disable_tqdm", "progress is printed as lines"),
    without_effect("project trackio_space_id trackio_bucket_id trackio_static_space_id", "nothing is sent to Trackio"),
    refused("log_completions_hub_repo", "upload the run's `rollouts` folder, which has every completion"),
)

# Trackers of the run. W&B is a callback instead, because scripts use wandb.run during and after training.
_TRACKERS = ("tensorboard", "mlflow")

# transformers' other integrations. They do not change the model, so they are no reason to refuse a script.
_SKIPPED = (
    "azure_ml",
    "clearml",
    "codecarbon",
    "comet_ml",
    "dagshub",
    "dvclive",
    "flyte",
    "kubeflow",
    "neptune",
    "swanlab",
    "trackio",
)


def translate(plan: Plan) -> None:
    """Validates the logging fields, sets the run's trackers, and warns of those that are skipped."""
    args, names = plan.args, _destinations(plan.args)
    if args.logging_strategy not in ("no", "steps", "epoch"):
        plan.refuse("logging_strategy", 'use "no", "steps" or "epoch"')
    if args.logging_strategy == "steps" and not _is_interval(args.logging_steps):
        plan.refuse("logging_steps", "use a positive whole number, or a fraction of all steps below 1")
    if any(name not in ("wandb", *_TRACKERS, *_SKIPPED) for name in names):
        plan.refuse("report_to", 'use "wandb", "tensorboard", "mlflow" or "none"')
    if "wandb" in names and not _is_installed("wandb"):
        plan.refuse("report_to", "wandb is not installed (run: pip install wandb)")
    if "mlflow" in names and _is_mlflow_disabled():
        plan.refuse("report_to", "DISABLE_MLFLOW_INTEGRATION is set (unset it, or remove mlflow)")
    if trackers := [{"type": name, **_requests(name)} for name in names if name in _TRACKERS]:
        plan.keywords["report_to"] = trackers
    if skipped := [name for name in names if name in _SKIPPED]:
        warn(
            RunWarning(
                "tracker-skipped",
                f"Nothing is reported to {', '.join(skipped)}. The curves are in the run's report.html; "
                'report_to also takes "wandb", "tensorboard" and "mlflow", and on_log of a callback gets every entry.',
            )
        )


def callbacks(trainer: Steered) -> list[TrainerCallback]:
    """Returns the callbacks that a trainer's config asks for."""
    names = _destinations(trainer.args)
    wandb = WandbCallback(trainer) if "wandb" in names else None
    completions = CompletionsCallback(trainer, wandb) if getattr(trainer.args, "log_completions", False) else None
    return [callback for callback in (wandb, completions) if callback]


def overrides(run: Folder, plan: Plan) -> list[str]:
    """Returns the overrides by which a resumed run's trackers follow the switches, which TRL reads at every start."""
    if any(key.startswith("trackers") for key in plan.args.recipe_settings or {}):
        return []
    stored = call(any_session(), "runs.recipeKeys", run.uri)
    trackers = {match[1]: value for key, value in stored.items() if (match := re.fullmatch(r"trackers\.(\d+)\.type", key))}
    return [
        f"trackers[{index}].{key}={json.dumps(value)}"
        for index, tracker in trackers.items()
        if tracker in _TRACKERS
        for key, value in _requests(tracker).items()
    ]


def _requests(tracker: str) -> dict[str, bool]:
    """Returns what a tracker of the run gets besides metrics. TRL sends completions to neither, even with log_completions."""
    uploads = os.environ.get("HF_MLFLOW_LOG_ARTIFACTS", "").upper() in ("1", "ON", "YES", "TRUE")
    return {"samples": False} | ({"model": uploads} if tracker == "mlflow" else {})


def _is_mlflow_disabled() -> bool:
    return os.environ.get("DISABLE_MLFLOW_INTEGRATION", "").upper() == "TRUE"


def _destinations(args: Any) -> list[str]:
    names = [args.report_to] if isinstance(args.report_to, str) else args.report_to or []
    if "all" not in names:
        return [name for name in names if name != "none"]
    installed = [name for name in ("wandb", "tensorboard") if _is_installed(name)]
    return [*installed, "mlflow"] if os.environ.get("MLFLOW_TRACKING_URI") and not _is_mlflow_disabled() else installed


def _is_installed(package: str) -> bool:
    """A log folder of the same name in the working directory is found too, but has no origin."""
    spec = importlib.util.find_spec(package)
    return bool(spec and spec.origin)


def _is_interval(steps: Any) -> bool:
    return isinstance(steps, Real) and float(steps) > 0 and (steps < 1 or steps % 1 == 0)
