"""The teacher of a DistillationTrainer: a Hub id, a folder or a model object."""

from __future__ import annotations

from typing import Any

from waggle._trl import quantization
from waggle.errors import Error
from waggle.trl import _models
from waggle.trl._fields import honored
from waggle.trl._loading import IGNORED_KEYS, at_revision, is_name
from waggle.trl._plan import Plan
from waggle.trl._policy import name_of

_OPTIONS = "teacher_model_init_kwargs"

FIELDS = (
    honored(
        "teacher_model_name_or_path teacher_model_revision", "`reference.model`, unless `teacher_model` is given; one teacher"
    ),
    honored(_OPTIONS, "`revision` and `quantization_config`; the teacher computes in the run's precision, whatever its `dtype`"),
)


def translate(plan: Plan) -> None:
    """Names the teacher, and sets its quantization. `keywords` later finds the files of an object."""
    if plan.kind != "distillation":
        return
    teacher, options = _given(plan), plan.args.teacher_model_init_kwargs or {}
    if teacher in (None, ""):
        plan.refuse("teacher_model", "is required")
    elif not is_name(teacher) and not hasattr(teacher, "config"):
        plan.refuse("teacher_model", "must be one Hub id, folder or transformers model; for several teachers, train in turn")
    elif not isinstance(options, dict) or (options and not is_name(teacher)):
        plan.refuse(_OPTIONS, "must be a dict, and is only for a teacher that is given by name")
    elif is_name(teacher):
        _check_options(plan, options)
        plan.keywords["teacher_model"] = at_revision(name_of(teacher), options.get("revision", plan.args.teacher_model_revision))
        _quantize(plan, _OPTIONS, options.get("quantization_config"))
    else:
        plan.keywords["teacher_model"] = name_of(teacher)
        _quantize(plan, "teacher_model", getattr(teacher.config, "quantization_config", None))


def keywords(plan: Plan, scratch: str) -> dict[str, str]:
    """Returns the estimator's keyword for a teacher object, which is saved in the scratch folder if it was changed."""
    teacher = _given(plan)
    if teacher is None or is_name(teacher):
        return {}
    # Its own tokenizer is what shows a mismatch. A model that was built in memory has none, and shares the student's.
    has_files = _models.origin(name_of(teacher))[0] is not None
    tokenizer = None if has_files else plan.given.get("processing_class")
    return {"teacher_model": _models.source(teacher, tokenizer, scratch).path}


def _given(plan: Plan) -> Any:
    return plan.given.get("teacher_model", getattr(plan.args, "teacher_model_name_or_path", None))


def _check_options(plan: Plan, options: dict[str, Any]) -> None:
    for key, value in options.items():
        if key in ("revision", "quantization_config") or value is None:
            continue
        if key in ("dtype", "torch_dtype", *IGNORED_KEYS):
            plan.ignore(f"{_OPTIONS}[{key!r}]")
        else:
            plan.refuse(f"{_OPTIONS}[{key!r}]", "load the teacher with transformers, and pass the object")


def _quantize(plan: Plan, argument: str, config: Any) -> None:
    try:
        if config is not None:
            plan.settings["phases[0].reference.quantization"] = quantization(config)
    except Error as error:
        plan.refuse(argument, str(error))
