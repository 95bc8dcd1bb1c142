"""What the trainers share: a config becomes an estimator, which is fitted in a run folder below output_dir."""

from __future__ import annotations

import copy
import dataclasses
import inspect
import re
import tempfile
from abc import ABCMeta
from collections.abc import Callable, Mapping
from pathlib import PurePath
from typing import TYPE_CHECKING, Any, NoReturn, cast

from pyspark.sql import DataFrame

from waggle._jvm import is_running
from waggle._messages import Interface
from waggle._params import PathLike
from waggle._script import Script
from waggle._tables import warn_of_random_transform
from waggle._training import resumed
from waggle._trl import unknown_keywords
from waggle._warnings import Collector, RunWarning, collected, hint, warn
from waggle.errors import Error
from waggle.estimator import Method
from waggle.model import Model
from waggle.trl import (
    _adapters,
    _conventions,
    _data,
    _defaults,
    _ending,
    _evaluation,
    _foreign,
    _former,
    _handler,
    _length,
    _loading,
    _logs,
    _names,
    _omitted,
    _reporting,
    _reward_funcs,
    _runs,
    _runtime,
    _support,
    _table,
    _teacher,
    _tokenizer_check,
    _trainable,
    _vision,
)
from waggle.trl._accelerator import Accelerator
from waggle.trl._configs import CONFIGS
from waggle.trl._flow import Flow
from waggle.trl._models import Source
from waggle.trl._outputs import Outputs
from waggle.trl._plan import Plan
from waggle.trl._policy import Policy, name_of
from waggle.trl._state import TrainOutput


class _TrainerType(ABCMeta):
    def __getattr__(cls, name: str) -> NoReturn:
        raise _missing(cls, name)


def _missing(trainer: type, name: str) -> AttributeError:
    return AttributeError(
        f"{trainer.__name__} of waggle.trl has no attribute '{name}'. If TRL's has it, it belongs to the training loop, which"
        " here runs in the JVM (remove this use, or use a callback)"
    )


class Trainer(Outputs, metaclass=_TrainerType):
    """A TRL trainer that trains in the running Spark session, or else in a new local one.

    A dataset may also be a Spark or pandas DataFrame or a list of dicts, and peft_config a dict of LoraConfig's keys.
    As in earlier releases of TRL, `tokenizer` stands for processing_class, and config fields may be given as keywords.

    Raises:
        waggle.Error: With all arguments and fields that cannot be honored. It is also a ValueError.
    """

    is_fsdp_enabled = is_deepspeed_enabled = False

    def __init__(self, arguments: Mapping[str, Any]) -> None:
        """Takes the local variables of a subclass's constructor."""
        given = {name: value for name, value in arguments.items() if name not in ("self", "__class__")}
        former = {
            name: value for name, value in given.pop("former").items() if value is not None or name not in _former.ARGUMENTS
        }
        self._tokenizer = given["processing_class"] = former.pop("tokenizer", given["processing_class"])
        config = CONFIGS[self._kind]
        if unknown := [name for name in former if name not in inspect.signature(config).parameters]:
            raise unknown_keywords(type(self).__name__, unknown, given, "not an argument of current TRL; remove it")
        folder = f"{PurePath(name_of(given['model'])).name}-{config.__name__.removesuffix('Config')}"
        args, unknown = _foreign.config(self._kind, given.pop("args") or config(folder))
        self.args = _with_fields(args, former) if former else args
        given["model"] = _names.unambiguous(given["model"], self.args)
        # Scripts for earlier TRL often apply their peft_config and pass it too, which trained one such adapter.
        given["model"] = _adapters.rewrapped(given["model"], given["peft_config"])
        if _adapters.is_made_from(given["model"], given["peft_config"]):
            given["peft_config"] = None
        self.train_dataset, self.eval_dataset = given.pop("train_dataset"), given.pop("eval_dataset")
        self.accelerator = Accelerator()
        self._given = given
        self._shown = set()
        with collected(Collector(self._shown)):
            plan = self._translate(self._dataset("eval_dataset"))
        for name in unknown:
            plan.refuse(name, f"not a field of {config.__name__} in current TRL; remove it")
        _loading.check_reference(plan)
        _former.check_adapter_names(plan)
        plan.check()
        _defaults.note_earlier_trl(plan)
        self._policy = Policy(plan, self._tokenizer)
        self._init_events(given["callbacks"])

    if not TYPE_CHECKING:  # The type checker would accept any attribute.

        def __getattr__(self, name):
            # Python also comes here if a property raises AttributeError, whose own message is better.
            if hasattr(type(self), name):
                return object.__getattribute__(self, name)
            raise _missing(type(self), name)

    @property
    def model(self) -> Any:
        """The model as a transformers or PEFT object, with the current weights. A name is loaded on first use."""
        return self._policy.load()

    @model.setter
    def model(self, model: Any) -> None:
        self._given.update(model=_names.unambiguous(model, self.args), peft_config=None)
        with collected(Collector(self._shown)):
            self._policy = Policy(self._translate(self._dataset("eval_dataset")), self._policy.load_tokenizer())

    @property
    def processing_class(self) -> Any:
        """The tokenizer or processor. If none was given, transformers loads the model's on first use."""
        return self._policy.load_tokenizer()

    @processing_class.setter
    def processing_class(self, tokenizer: Any) -> None:
        self._tokenizer = self._policy.tokenizer = self._given["processing_class"] = tokenizer

    tokenizer = processing_class

    @property
    def spark_model(self) -> Model:
        """The trained model for batch inference on DataFrames, with the run's metrics and rollouts."""
        if self._policy.trained is None:
            raise Error("Cannot use trainer.spark_model: the model has not been trained (call train first)")
        return self._policy.trained

    def is_world_process_zero(self) -> bool:
        """Returns True: the script runs only on the driver."""
        return True

    is_local_process_zero = is_world_process_zero

    def end(self) -> None:
        """Does nothing: there is no process group to close, and the Spark session stays open for the rest of the script."""

    def train(self, resume_from_checkpoint: bool | PathLike | None = None) -> TrainOutput:
        """Trains, and updates the model object if the script holds one.

        Args:
            resume_from_checkpoint: True for the latest checkpoint in output_dir, or a checkpoint-N folder. The run
                continues with the script's current functions and its stored data, and stops if it is given other rows. Its
                length may change, and settings that do not affect what it learns, such as save_steps.
        """
        with (
            _runtime.advising_own_warnings(self.args),
            collected(Collector(self._shown)),
            tempfile.TemporaryDirectory() as pickles,
        ):
            return self._train(resume_from_checkpoint, pickles)

    def _train(self, resume_from_checkpoint: bool | PathLike | None, pickles: str) -> TrainOutput:
        plan = self._checked_plan(self._dataset("eval_dataset"))
        for callback in self.callback_handler.callbacks:
            _handler.check_limits(callback)
        _ending.rehearse(plan, self._tokenizer)
        if self.args.push_to_hub:
            self._open_repository()
        start = self.args.resume_from_checkpoint if resume_from_checkpoint is None else resume_from_checkpoint
        script = _reward_funcs.script(plan, lambda: self.state)
        flow, run = self._resuming(plan, start, script, pickles) if start else self._starting(plan, script)
        try:
            with self._policy.following(script.weights):
                trained = run()
        except (Exception, KeyboardInterrupt):
            # In a notebook, the next cell saves what has been trained.
            if flow.step and is_running() and (saved := _runs.steps(self._run)):
                self._policy.adopt(Model((_runs.checkpoint(self._run, saved[-1]) / "policy").uri))
                hint(
                    RunWarning(
                        "training-unfinished",
                        f"training did not finish; the trainer's model is now the one that {self._run} saved."
                        " To continue with its callbacks, call trainer.train(resume_from_checkpoint=True)",
                    )
                )
            raise
        self._policy.adopt(trained)
        return flow.end()

    def _starting(self, plan: Plan, script: Script) -> tuple[Flow, Callable[[], Model]]:
        if self._policy.trained is not None and plan.has_reference:
            raise Error(
                "Cannot train again: the reference model would change (raise num_train_epochs or max_steps and pass"
                " resume_from_checkpoint=True, or create another trainer)"
            )
        if self._policy.trained is not None:
            warn(
                RunWarning(
                    "optimizer-reset",
                    "Unlike in TRL, training again resets AdamW's moments (to keep them, raise num_train_epochs or max_steps and"
                    " pass resume_from_checkpoint=True; to start with new ones, create another trainer)",
                )
            )
        source = self._policy.current(self._scratch())
        _omitted.warn_of_differences(plan, source.path, is_adapter=self._policy.is_adapter)
        _vision.warn_of_differences(plan)
        estimator, data = self._estimator(plan, source, self._dataset("train_dataset"), self._dataset("eval_dataset"))
        estimator._script = script
        warn_of_random_transform(self._dataset("train_dataset"), lambda rows: _length.repeats_rows(plan, rows))
        _conventions.note_differences(plan, plan.text_roles or data.roles)
        if self.args.eval_on_start and self._dataset("eval_dataset") is None:
            raise Error("Missing value: eval_dataset (eval_on_start needs one)")
        flow = Flow(self)
        self._policy.source, self._run = source, _runs.create(self._output, plan, source)
        return flow, lambda: estimator._fit(data.train, self._run.uri, data.held_out, flow.follow, self._interface)

    def _resuming(self, plan: Plan, start: bool | PathLike, script: Script, pickles: str) -> tuple[Flow, Callable[[], Model]]:
        _runtime.check_resuming(plan)
        run, step = _runs.find(self._output, start)
        overrides = _runs.overrides(run, step, plan) + _reporting.overrides(run, plan)
        corrections = _reward_funcs.corrections(plan, run.uri, pickles)
        script.functions, overrides = corrections.in_script, overrides + corrections.overrides
        _runs.warn_of_changes(run, plan, corrections.adopted)
        self._run = _runs.continued(self._output, run, step)
        self._policy.source = _runs.source(self._run)
        flow = Flow(self)
        return flow, lambda: resumed(self._run.uri, script, overrides, flow.follow, self._interface)

    @property
    def _interface(self) -> Interface:
        names = [field.name for field in dataclasses.fields(CONFIGS[self._kind])]
        return Interface(names, "recipe_settings", "trainer.train(resume_from_checkpoint=True)")

    def evaluate(self, eval_dataset: Any = None, ignore_keys: object = None, metric_key_prefix: str = "eval") -> dict[str, float]:
        """Evaluates the model as it is now, logs the metrics and returns them by TRL's names.

        Args:
            eval_dataset: By default the trainer's. Of a dict of datasets, each name is added to the prefix.
            ignore_keys: Unused, since no model outputs are gathered.
        """
        dataset = self._dataset("eval_dataset") if eval_dataset is None else self._as_given(eval_dataset)
        if self._running is None and isinstance(dataset, Mapping):
            return self._evaluated(
                _logs.named_evaluation(self._kind, self._measure(one), f"{metric_key_prefix}_{key}")
                for key, one in dataset.items()
            )
        if self._running is None:
            return self._evaluated([_logs.evaluation(self._kind, self._measure(dataset), metric_key_prefix)])
        if not _is_same(dataset, self._dataset("eval_dataset")):
            raise Error("Cannot evaluate another dataset during training (pass it as eval_dataset, or evaluate it afterwards)")
        return self._evaluated(self._running.evaluate(metric_key_prefix))

    def _measure(self, dataset: Any) -> dict[str, float]:
        if dataset is None:
            raise Error("Missing value: eval_dataset (pass it to the trainer or to evaluate)")
        with collected(Collector(self._shown)):
            # The metric for the best model may name a dataset of the trainer's dict, and nothing is selected here.
            own = self._dataset("eval_dataset")
            plan, policy = self._checked_plan(own if isinstance(own, Mapping) else dataset), self._policy
            plan.settings |= {"checkpoints.best": "", "checkpoints.result": "last"}
            source = policy.source if policy.trained and policy.source else policy.current(self._scratch())
            estimator, data = self._estimator(plan, source, dataset, dataset)
            # evaluate() takes a dict of datasets apart.
            table = cast("DataFrame | None", data.held_out)
            estimator._script = _reward_funcs.script(plan, lambda: self.state)
            with policy.following(lambda: None):
                return _evaluation.evaluate(estimator, table, run=policy.trained.path if policy.trained else None)

    def _scratch(self) -> str:
        """Returns where changed model objects are saved, unseen by uploads. transformers writes only local folders."""
        if not (output := self._output).is_local:
            return "waggle-inputs"
        _runs.keep_private(output)
        return str(output / _runs.INPUTS)

    def _as_given(self, dataset: Any) -> Any:
        """Returns the dataset that a run reads for one that the script has read from the trainer."""
        return dataset

    def _translate(self, eval_dataset: Any) -> Plan:
        # Scripts assign to fields after creating a config.
        CONFIGS[self._kind].__post_init__(self.args)
        train_dataset = self._dataset("train_dataset")
        plan = _table.translate(self._kind, self.args, train_dataset=train_dataset, eval_dataset=eval_dataset, **self._given)
        _defaults.warn_of_unsloth(plan)
        _support.check(plan)
        _ending.check(plan)
        if train_dataset is None and "environment_factory" not in plan.given:
            plan.refuse("train_dataset", "is required")
        unused = list(_foreign.unused_overrides(self))
        if type(self).evaluate is not Trainer.evaluate and self.args.eval_strategy != "no":
            unused.append("evaluate")
        for name in unused:
            plan.refuse(
                f"{type(self).__name__}.{name}",
                "the training loop runs in the JVM and would not use it; use a config field, recipe_settings or a callback,"
                " and make helper methods functions",
            )
        return plan

    def _checked_plan(self, eval_dataset: Any) -> Plan:
        plan = self._translate(eval_dataset)
        plan.check()
        if plan.ignored:
            hint(RunWarning("setting-without-effect", f"these have no effect in Waggle: {', '.join(sorted(set(plan.ignored)))}"))
        self._policy.plan = plan
        return plan

    def _estimator(self, plan: Plan, source: Source, train_dataset: Any, eval_dataset: Any) -> tuple[Method, _data.Data]:
        has_environment = "environment_factory" in plan.given
        data = _data.prepare(
            self._kind,
            self.args,
            train_dataset,
            eval_dataset,
            formatting_func=_former.for_rows(plan.given.get("formatting_func")),
            collation=plan.collation,
            has_environment=has_environment,
        )
        variables = _tokenizer_check.template_variables(plan, self._policy.tokenizer, data.roles, data.sample)
        keywords = plan.keywords | ({} if source.adapter is None else {"lora": None})
        keywords |= _teacher.keywords(plan, self._scratch())
        # A resumed run keeps these, so they are not compared as part of the plan.
        settings = data.settings | _reward_funcs.episode_settings(plan)
        settings |= (_data.chat_format(self.args, variables) if variables else {}) | plan.settings
        if source.adapter is not None:
            settings["models.policy.adapter"] = _trainable.kept_adapter(plan)
        if source.pad_token:
            settings.setdefault("models.policy.pad-token", source.pad_token)
        if source.frozen:
            settings["models.policy.frozen"] = list(source.frozen)
        # Not part of the plan, because a resumed run may change it.
        settings["validation.before-training"] = "always" if self.args.eval_on_start else "never"
        # By default, a run is named after its folder, which here is always "run". MLflow's experiment must keep that name.
        if all(tracker["type"] != "mlflow" for tracker in keywords.get("report_to") or ()):
            settings["name"] = re.sub(r"[^A-Za-z0-9._-]+", "-", self._output.name).strip("._-") or "run"
        rewards = _reward_funcs.rewards(plan, self._scratch())
        return self._method(source.path, rewards or None, settings | (plan.args.recipe_settings or {}), **keywords), data


def _is_same(one: Any, other: Any) -> bool:
    if isinstance(one, Mapping) and isinstance(other, Mapping):
        return one.keys() == other.keys() and all(one[key] is other[key] for key in one)
    return one is other


def _with_fields(args: Any, fields: Mapping[str, Any]) -> Any:
    """Returns a copy of a config with other values, and with any attributes that the script has added."""
    changed = copy.copy(args)
    vars(changed).update(fields)
    changed._named = args._named.union(fields)
    changed.__post_init__()
    return changed
