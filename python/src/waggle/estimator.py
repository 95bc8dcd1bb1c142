# ruff: noqa: N802, N803, N815 (Spark ML's names)
"""The base class of all trainers."""

from __future__ import annotations

import atexit
import dataclasses
import functools
import glob
import inspect
import os
import re
import shutil
import tempfile
import uuid
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple, TypeVar, cast, overload

from pyspark.ml import Estimator
from pyspark.ml.param import Param
from pyspark.ml.util import MLWriter
from pyspark.sql import DataFrame, SparkSession

from waggle import _environments, _functions, _peft, _reward_process, _rewards, _stored_code, _trl, _warnings
from waggle._environments import Environment, with_prompts
from waggle._held_out import each, held_out_keys
from waggle._jobs import Job, Order
from waggle._jvm import is_remote
from waggle._messages import Interface
from waggle._overrides import override, overrides
from waggle._params import ArgumentError, AssignableParams, PathLike, absolute, alias, data_path, located, param, plain
from waggle._saving import ParamsWriter, SavedParams
from waggle._script import Script
from waggle._service import Run
from waggle._settings import CommonSettings
from waggle._tables import any_session, data_frame, has_splits, splits, warn_of_random_transform
from waggle._training import COMMON, Follow, exclusive, train
from waggle.model import Model, ParamMap

ModelLike = PathLike | Model | Mapping[str, Any]

_Init = TypeVar("_Init", bound=Callable[..., None])
_Self = TypeVar("_Self", bound="Method")

# These two attributes hold plain values, so their Params need other names.
_PARAM_NAMES = {"model": "base_model", "settings": "recipe_settings"}

# The common settings that are also keys of a phase.
_PHASE_KEYS = {
    "steps": "steps",
    "num_train_epochs": "passes",
    "problems": "problems",
    "batch_size": "batch-size",
    "eval_steps": "evaluate-every",
}

_COLUMN_KEYS = {"inputCol": "task.input-col", "labelCol": "task.label-col"}

# PySpark's tuning splits a table by a random column, which it leaves in the rows that it fits on.
_FOLD_COLUMN = re.compile(r"(TrainValidationSplit|CrossValidator)_[0-9a-f]{12}_rand")

# The recipe keys that may name a file or folder.
_PATH_KEYS = {"path", "file", "held-out", "benchmarks"}


class _Training(NamedTuple):
    order: Order
    script: Script
    # Gives the trained model what it takes from the trainer.
    fitted: Callable[[Model], Model]


class RecipeSettings(dict[str, Any]):
    """Recipe values by path. Indexing a section that is not set creates it from the trainer's keywords."""

    def __init__(self, values: Mapping[str, Any], section: Callable[[str], Any]) -> None:
        super().__init__(values)
        self._section = section

    def __missing__(self, path: str) -> Any:
        return self.setdefault(path, self._section(path))


def _model(value: Any) -> Any:
    model = value.path if isinstance(value, Model) else plain(value)
    if not isinstance(model, str | dict):
        raise ArgumentError(f"Invalid model: a {type(value).__name__} (must be a Hub id, a folder, a run or a waggle.Model)")
    return model


def _settings(value: Any) -> Any:
    if not isinstance(value, Mapping):
        raise ArgumentError(f'Invalid settings: {value!r} (must be a dict, such as {{"engine.lanes": 2}})')
    return plain(value)


class Method(Estimator[Model], CommonSettings, AssignableParams, SavedParams):
    """A training method as a Spark ML Estimator.

    Args:
        model: A Hub id, a folder in Hugging Face layout, a run, a fitted Model, or a recipe's keys for a model.
        reward: A TRL reward function, a built-in reward's name or keys, or a list of these.
        settings: Any other recipe values by path, such as {"engine.lanes": 2}.
        keys: Common settings and the keys of the method's phase, such as steps=200.
    """

    name = ""
    # The warnings that setting a keyword raised, with the value that it got. Each fit gives them to its run.
    _raised: Mapping[str, tuple[Any, list[_warnings.RunWarning]]] = {}
    # A trainer of waggle.trl brings its own. Otherwise each fit has a new one.
    _script: Script | None = None

    base_model = param("base_model", "The model to train.", _model)
    teacher_model = param("teacher_model", CommonSettings.teacher_model.doc, _model)
    reward = param("reward", "A reward or a list of rewards.", _rewards.checked)
    reward_funcs = alias("reward")
    reward_weights = param("reward_weights", "One weight per reward.")
    reward_process = param("reward_process", "Where reward functions run: auto, script or executors.", _reward_process.checked)
    tools = param("tools", "Functions that the policy may call.", _environments.checked_tools)
    environment_factory = param("environment_factory", "Creates an environment's instances.", _environments.checked_factory)
    environment = param("environment", "An environment's type or keys.", _environments.checked_keys)
    max_tool_calling_iterations = param("max_tool_calling_iterations", "Turns whose tool calls are run.")
    lora = param("lora", CommonSettings.lora.doc, _peft.adapter)
    peft_config = alias("lora")
    quantization = param("quantization", CommonSettings.quantization.doc, _trl.quantization)
    quantization_config = alias("quantization")
    per_device_train_batch_size = param("per_device_train_batch_size", "With gradient_accumulation_steps, the size of a step.")
    gradient_accumulation_steps = param("gradient_accumulation_steps", "Multiplies per_device_train_batch_size.")
    recipe_settings = param("recipe_settings", "Other recipe values by path.", _settings)
    phase_keys = param("phase_keys", "Keys of the phase that have no Param, such as those of a plugin.")
    output_dir = param("output_dir", "The run folder; a number is appended if it already holds a run.")
    inputCol = param("inputCol", "The prompt column; inferred by default.")
    labelCol = param("labelCol", "The column of labels, which the model learns to write.")
    outputCol = param("outputCol", "The column that the fitted model adds.")

    def __init__(
        self,
        model: ModelLike | None = None,
        reward: _rewards.Rewards | None = None,
        settings: Mapping[str, Any] | None = None,
        **keys: Any,
    ) -> None:
        super().__init__()
        given = {"model": model, "reward": reward, "settings": settings, **keys}
        if given.get("max_length", 0) is None:
            given["max_length"] = 0  # As in TRL, None is no limit.
        self.setParams(**{keyword: value for keyword, value in given.items() if value is not None})

    @property
    def model(self) -> Any:
        """The model to train: the value of the Param base_model."""
        return self._values().get("base_model")

    @model.setter
    def model(self, model: ModelLike) -> None:
        self.setParams(model=model)

    @property
    def settings(self) -> dict[str, Any]:
        """Recipe values by path, which can be edited in place: the value of the Param recipe_settings."""
        settings = self._paramMap.get(self.recipe_settings, {})
        if not isinstance(settings, RecipeSettings):
            settings = self._paramMap[self.recipe_settings] = RecipeSettings(settings, self._section)
        return settings

    @settings.setter
    def settings(self, settings: Mapping[str, Any]) -> None:
        self.setParams(settings=settings)

    def _section(self, name: str) -> Any:
        """Converts keywords to the recipe section "phases" or "rewards"."""
        values = self._values()
        reward = values.get("reward")
        if name == "rewards" and isinstance(reward, str | dict):
            return reward if isinstance(reward, str) else {"reward": dict(reward)}
        if name != "phases":
            raise KeyError(name)
        own = {key: value for key, value in values.items() if key in _PHASE_KEYS or not hasattr(Method, key)}
        # As keywords, they would also apply to any phase that the caller adds.
        self.setParams(**dict.fromkeys(own))
        keys = plain(own | values.get("phase_keys", {}))
        return [{"type": self.name} | {_PHASE_KEYS.get(key, key.replace("_", "-")): value for key, value in keys.items()}]

    def hasParam(self, paramName: str) -> bool:
        """Returns whether there is a Param with this name or keyword."""
        return super().hasParam(_PARAM_NAMES.get(paramName, paramName))

    def getParam(self, paramName: str) -> Param[Any]:
        """Returns the Param with this name or keyword."""
        return super().getParam(_PARAM_NAMES.get(paramName, paramName))

    def setParams(self: _Self, **keys: Any) -> _Self:
        """Sets keywords of the constructor; None restores a default."""
        with self._remembering("logging_steps"):
            keys = _trl.effective(keys) if self._keywords() else keys
        known, owner = self._keywords(), type(self).__name__
        if known and (unknown := [name for key in keys if (name := key.replace("-", "_")) not in known]):
            otherwise = f"help(waggle.{owner}) lists the keywords; settings takes any other recipe key"
            raise _trl.unknown_keywords(owner, unknown, known, otherwise, _trl.pointer)
        seen: dict[str, str] = {}
        for given, value in keys.items():
            keyword = given.replace("-", "_")
            if not self.hasParam(keyword):
                others = self._values().get("phase_keys", {}) | {keyword: value}
                self.set(self.phase_keys, {key: item for key, item in others.items() if item is not None})
                continue
            target = self.getParam(keyword)
            if seen.setdefault(target.name, keyword) != keyword:
                raise ArgumentError(f"Cannot set both {seen[target.name]} and {keyword}: they are the same setting")
            if value is None:
                self.clear(target)
            else:
                self.set(target, value)
        return self

    def set(self, param: Param[Any], value: Any) -> None:
        """Sets a Param."""
        with self._remembering(param.name):
            super().set(param, value)

    def copy(self: _Self, extra: ParamMap | None = None) -> _Self:
        """Returns a copy in which `extra` replaces Params, without the warnings about their former values."""
        copied = super().copy(extra)
        replaced = {key.name for key in extra or ()}
        copied._raised = {name: raised for name, raised in self._raised.items() if name not in replaced}
        return copied

    @contextmanager
    def _remembering(self, name: str) -> Iterator[None]:
        with _warnings.collected(_warnings.Collector()) as collector:
            yield
        if collector.raised:
            self._raised = {**self._raised, name: (self._values().get(name), collector.raised)}
        elif self.hasParam(name):
            self._raised = {key: raised for key, raised in self._raised.items() if key != name}

    @classmethod
    def _keywords(cls) -> list[str]:
        """Empty for a plugin's method, whose keys only the JVM can validate."""
        inits = (vars(base).get("__init__") for base in cls.__mro__)
        return next((names for init in inits if (names := getattr(init, "keywords", None))), [])

    def _values(self) -> dict[str, Any]:
        return {key.name: value for key, value in self.extractParamMap().items() if value is not None}

    @overload  # type: ignore[override]
    def fit(
        self,
        table: object,
        run: PathLike | ParamMap | None = None,
        *,
        params: ParamMap | None = None,
        eval_dataset: object = None,
    ) -> Model: ...

    @overload
    def fit(self, table: object, run: list[ParamMap], *, eval_dataset: object = None) -> list[Model]: ...

    @overload
    def fit(self, table: object, *, params: Sequence[ParamMap], eval_dataset: object = None) -> list[Model]: ...

    @overload
    def fit(self, *, dataset: object = None, run: PathLike | None = None, params: ParamMap | None = None) -> Model: ...

    def fit(
        self, table: object = None, run: Any = None, *, params: Any = None, eval_dataset: object = None, dataset: object = None
    ) -> Model | list[Model]:
        """Trains on a table, shows the progress, and returns the trained model.

        Args:
            table, dataset: A Spark or pandas DataFrame, a datasets.Dataset, a list of dicts, or the path of data files.
                Of a DatasetDict, the train split is trained on, and the validation or else the test split is held out.
                An environment that generates its own problems needs none.
            run: The run folder, which executors must be able to write. By default output_dir or runs/METHOD, with a
                number appended if it already holds a run.
            params: Params that override the trainer's; a list of them returns a list of models. As elsewhere in
                Spark ML, they may be the second argument.
            eval_dataset: Held-out data, for the validation loss and the rewards. By default 5 % of the table are held out.
                The datasets of a dict are evaluated separately, by name.
        """
        table = dataset if table is None else table
        if isinstance(run, dict | list | tuple):
            run, params = None, run
        if isinstance(params, list | tuple):
            trainer = self.copy({self.output_dir: run} if run else None)
            return [trainer._fit_copy(one, table, None, eval_dataset) for one in params]
        return self._fit_copy(params, table, run, eval_dataset)

    def submit(
        self,
        table: object = None,
        run: PathLike | None = None,
        *,
        eval_dataset: object = None,
        tags: str | Sequence[str] | Mapping[str, object] = (),
        priority: int = 0,
    ) -> Run:
        """As `fit`, but returns at once. The run waits for its turn, and through Spark Connect it outlives this program.

        Its reward functions run on the executors. Invalid data or settings are reported by `Run.wait` and `waggle.runs`.

        Args:
            tags: Shown in lists of runs; those of a dict as key=value.
            priority: A run of lower priority saves a checkpoint and waits for this one.
        """
        if not isinstance(run, str | os.PathLike | None):
            raise ArgumentError(
                f"Invalid run: a {type(run).__name__} (must be a folder; for Params, submit trainer.copy(params))"
            )
        if not isinstance(priority := plain(priority), int) or abs(priority) >= 2**31:
            raise ArgumentError(f"Invalid priority: {priority!r} (must be an integer of 32 bits)")
        values = self._values()
        functions = _rewards.functions(values.get("reward"))
        _reward_process.check_submitted(values.get("reward_process", "auto"), functions, Environment.taken_from(values).members)
        # A classic session's JVM reads the code later.
        scratch = tempfile.mkdtemp(prefix="waggle-code-")
        atexit.register(shutil.rmtree, scratch, ignore_errors=True)
        with _warnings.collected(_warnings.Collector()) as collector:
            order, _, fitted = self.copy({self.reward_process: "executors"})._training(table, run, eval_dataset, scratch)
        job = Job(order.spark)
        order = dataclasses.replace(order, tags=_tags(tags), priority=int(priority))
        job.start(order, "NONE", interface=self._interface(), warnings=collector.raised + self._keyword_warnings())
        return Run(job.folder, fitted)

    def _interface(self) -> Interface:
        return Interface(self._keywords() or COMMON.keywords)

    def _fit_copy(self, params: ParamMap | None, dataset: object, run: PathLike | None, held_out: object) -> Model:
        # Converting the values of params can raise warnings too.
        with _warnings.collected(_warnings.Collector()):
            return self.copy(params)._fit(dataset, run, held_out)

    def _fit(
        self,
        dataset: object,
        run: PathLike | None = None,
        held_out: object = None,
        follow: Follow | None = None,
        interface: Interface | None = None,
    ) -> Model:
        with _warnings.collected(_warnings.current()) as collector, exclusive(), tempfile.TemporaryDirectory() as scratch:
            order, script, fitted = self._training(dataset, run, held_out, scratch)
            for warning in self._keyword_warnings():
                collector.add(warning)
            if run:
                self._warn_of_changed_code(order.spark, order.folder)
            return fitted(train(order, follow, interface or self._interface(), script))

    def _keyword_warnings(self) -> list[_warnings.RunWarning]:
        """Leaves out those about a value that has since been cleared."""
        values = self._values()
        return [warning for name, (value, raised) in self._raised.items() if values.get(name) == value for warning in raised]

    def _warn_of_changed_code(self, spark: SparkSession, run: str) -> None:
        """The JVM refuses a folder that holds a run, and advises resuming it, which would ignore this trainer's code."""
        if stored := _stored_code.stored(spark, run):
            values = self._values()
            now = _stored_code.given(values.get("reward"), values.get("tools"), values.get("environment_factory"))
            _stored_code.warn_of_changes(run, stored, now, "choose another run folder")

    def _training(self, dataset: object, run: PathLike | None, held_out: object, scratch: str) -> _Training:
        """Describes the training for the JVM. Code is pickled into the scratch folder, which must last until it has started."""
        values = self._values()
        environment = Environment.taken_from(values)
        # The driver tells by a view's name whether the user has chosen the held-out rows, or a DatasetDict has.
        prefix = "waggle_split" if held_out is None else "waggle_eval"
        dataset, held_out, tests = _with_splits(dataset, held_out, values)
        warn_of_random_transform(dataset, lambda _: values.get("num_train_epochs", 2) > 1)
        base, output = values.pop("output_dir", None), values.pop("outputCol", None)
        columns = {keyword: values.pop(keyword) for keyword in _COLUMN_KEYS if keyword in values}
        needs_no_prompts = dataset is None and environment.has_problems
        table = None if needs_no_prompts or isinstance(dataset, str | os.PathLike) else data_frame(dataset, exact=True)
        if table is not None and (of_folds := [name for name in table.columns if _FOLD_COLUMN.fullmatch(name)]):
            table = table.drop(*of_folds)
        if table is not None and "inputCol" not in columns and environment.environment_factory is not None:
            needs_no_prompts = with_prompts(table) is not table
            table = with_prompts(table)
            held_out = None if held_out is None else each(held_out, lambda one: with_prompts(data_frame(one, exact=True)))
            tests = [with_prompts(data_frame(one, exact=True)) for one in tests]
        spark = any_session() if table is None else table.sparkSession
        views: dict[str, DataFrame] = {}
        if dataset is None and (columns or held_out is not None):
            raise ArgumentError(f"Cannot use {next(iter(columns), 'eval_dataset')} without training data")
        task = _file_task(spark, dataset, held_out) if table is None else _table_task(held_out, tests, views, prefix)
        task += [override(keyword, _COLUMN_KEYS[keyword], column) for keyword, column in columns.items()]
        values = _with_paths(spark, values)
        script = self._script or Script()
        prefers_script = script.is_preferred and not is_remote(spark) and spark._jsc.isLocal()
        process = values.pop("reward_process", "auto")
        placement = _reward_process.Placement(process, prefers_script, environment.members, Path(scratch), script.functions)
        recipe = [*task, *overrides(spark, self.name, values, environment, placement)]
        folder = absolute(spark, run or base or f"runs/{self.name}")

        def fitted(model: Model) -> Model:
            model._needs_no_prompts = needs_no_prompts
            return model.setParams(outputCol=output)

        return _Training(Order(spark, "TRAIN", folder, recipe, not run, table, views), script, fitted)

    def write(self) -> MLWriter:
        """Returns a writer for the trainer's Params."""
        storable = self.copy()
        storable._paramMap = {self.getParam(name): value for name, value in self._values().items()}
        for name in ("tools", "environment_factory"):
            if (code := self._values().get(name)) is not None and not _functions.is_stored(code):
                storable.set(self.getParam(name), _functions.stored(code))
        return ParamsWriter(storable.setParams(reward=_rewards.stored(self._values().get("reward"))))


def keywords(init: _Init) -> _Init:
    """Implements a constructor that only declares its signature, so that unknown keywords get a helpful error."""

    @functools.wraps(init)
    def construct(self: Method, *arguments: Any, **keys: Any) -> None:
        Method.__init__(self, *arguments, **keys)

    vars(construct)["keywords"] = list(inspect.signature(init).parameters)[1:]
    return cast(_Init, construct)


def _tags(tags: object) -> list[str]:
    given = plain(tags)
    if isinstance(given, dict):
        return [f"{key}={value}" for key, value in given.items()]
    return [str(tag) for tag in (given if isinstance(given, list) else [given]) if tag is not None]


def _with_splits(dataset: Any, held_out: object, values: Mapping[str, Any]) -> tuple[object, object, list[Any]]:
    """Returns the training data, the held-out data and further test splits; a DatasetDict has all of them."""
    if not has_splits(dataset):
        return dataset, held_out, []
    is_set = any(path.startswith("task.held-out") for path in values.get("recipe_settings", {}))
    train_split, held_out_split, tests = splits(dataset, hold_out=held_out is None and not is_set, drop_tests=not is_set)
    return train_split, held_out_split if held_out is None else held_out, tests


def _with_paths(spark: SparkSession, values: dict[str, Any]) -> dict[str, Any]:
    """Resolves the model, and the files that keywords and settings name, against Python's working directory.

    The JVM cannot do this: it looks for a path without a scheme on the default file system, and a server has no client's folder.
    """

    def resolved(key: str, value: Any) -> Any:
        if isinstance(value, dict) and not key.endswith("columns"):
            return {name: resolved(str(name), item) for name, item in value.items()}
        if isinstance(value, list):
            return [resolved(key, item) for item in value]
        if not isinstance(value, str):
            return value
        if key in ("base_model", "teacher_model"):
            return located(spark, value)
        is_path = key.rpartition(".")[2].replace("_", "-") in _PATH_KEYS and ".columns." not in key and glob.glob(value)
        is_uploaded = is_remote(spark) and value.endswith(".py")
        return data_path(spark, value) if is_path and not is_uploaded else value

    return {key: resolved(key, value) for key, value in values.items()}


def _file_task(spark: SparkSession, path: Any, held_out: object) -> list[str]:
    if path is None:
        return [override("table", "task", "blank")]
    task = [override("table", "task.path", data_path(spark, path))]
    if held_out is None:
        return task

    def files(one: object) -> dict[str, Any]:
        if not isinstance(one, str | os.PathLike):
            raise ArgumentError(f"Invalid eval_dataset: a {type(one).__name__} (must be a path, as the training data is)")
        return {"type": "files", "path": data_path(spark, one)}

    return [*task, override("eval_dataset", "task.held-out", held_out_keys(held_out, files))]


def _table_task(held_out: object, tests: list[Any], views: dict[str, DataFrame], prefix: str) -> list[str]:
    def view(one: object) -> str:
        name = f"{prefix}_{uuid.uuid4().hex}"
        views[name] = data_frame(one, exact=True)
        return name

    test_keys = {"tests": [view(one) for one in tests]} if tests else {}

    def rows(one: object) -> dict[str, Any]:
        return {"type": "table", "name": view(one), **test_keys}

    return [] if held_out is None else [override("eval_dataset", "task.held-out", held_out_keys(held_out, rows))]
