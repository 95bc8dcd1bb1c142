# ruff: noqa: N802, N815 (Spark ML's names)
"""Batch inference on DataFrames."""

from __future__ import annotations

import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, Literal

from pyspark import ml
from pyspark.ml.param import Param, TypeConverters
from pyspark.ml.util import JavaMLWritable, MLReadable, MLReader, MLWriter
from pyspark.sql import DataFrame, SparkSession

from waggle import _downloads, _migration, _model_paths, _transfer
from waggle._environments import Environment, Factory, Tools, with_prompts
from waggle._files import table_or_files
from waggle._jvm import JavaObject, active, is_running
from waggle._params import ArgumentError, AssignableParams, PathLike, param
from waggle._search import Sampler, reward_spec, sampler_spec
from waggle._tables import any_session, restored
from waggle._transport import Handle, call
from waggle._warnings import RunWarning, from_json
from waggle.errors import Error

ParamMap = dict[Param[Any], Any]
AdapterOnly = bool | Literal["text"]


def _dtype_name(dtype: object) -> str:
    return str(dtype).removeprefix("torch.")


class Model(ml.Model, AssignableParams, JavaMLWritable, MLReadable["Model"]):
    """A language model that generates or scores a completion for each row of a DataFrame.

    It wraps the JVM's PolicyModel and has the same Params, so saved pipelines load in either language.
    """

    inputCol = param("inputCol", "The prompt column; by default that of training, else inferred.", TypeConverters.toString)
    outputCol = param("outputCol", "The new column; if empty, answer, or prediction if that is taken.", TypeConverters.toString)
    instruction = param("instruction", "A system message; empty for that of training.", TypeConverters.toString)
    replyCol = param("replyCol", "A column of completions to score instead of generating.", TypeConverters.toString)
    temperature = param("temperature", "Sampling temperature; 0 is greedy decoding.", TypeConverters.toFloat)
    topP = param("topP", "Nucleus sampling threshold; 1 disables it.", TypeConverters.toFloat)
    topK = param("topK", "Sample from the k most likely tokens; 0 disables it.", TypeConverters.toInt)
    minP = param("minP", "Min-p sampling threshold; 0 disables it.", TypeConverters.toFloat)
    maxTokens = param("maxTokens", "Maximum completion length in tokens.", TypeConverters.toInt)
    stop = param("stop", "Stop strings; by default those of training.", TypeConverters.toListString)
    sampler = param("sampler", "A sampler as YAML, such as majority-vote; empty for plain sampling.", TypeConverters.toString)
    seed = param("seed", "Random seed.", TypeConverters.toInt)
    seedCol = param("seedCol", "A column whose value is part of a row's seed; empty for none.", TypeConverters.toString)
    n = param("n", "Completions of each row, each in a row of its own.", TypeConverters.toInt)
    slots = param("slots", "Sequences that a task decodes at once; 0 chooses them automatically.", TypeConverters.toInt)
    precision = param("precision", "float32 or bfloat16; empty for that of training, else float32.", _dtype_name)
    quantization = param(
        "quantization", "nf4, fp4, none, or auto for that of training or of the folder.", TypeConverters.toString
    )

    # Whether a pipeline in the JVM has the stage, whose weights move if that is saved over them.
    _is_given_away = False

    # The run that this process trained the model in, whose rewards an evaluation may execute.
    _own_run = ""

    def __init__(self, path: PathLike) -> None:
        """Opens a run's final model, a checkpoint, a saved model, a folder in Hugging Face layout, or a Hub id."""
        self._initialize(_model_paths.source(path))
        if is_running():
            self._reference()
        elif _model_paths.is_missing(self._path):
            raise Error(f"Cannot read {self._path}: there is no such folder (for a remote path, start the session first)")

    def _initialize(self, path: str) -> None:
        super().__init__()
        self._path = path
        # The JVM's PolicyModel, once a session has opened it.
        self._handle: Handle | None = None
        # Set only by training: loading a model must not bring its run's code with it.
        self._trained_run: str | None = None
        self._needs_no_prompts = False

    def __repr__(self) -> str:
        return f"waggle.Model.load({self.path!r})"

    def __getstate__(self) -> dict[str, Any]:
        return vars(self) | {"_path": self.path, "_handle": None, "_is_given_away": False}

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state, _params=None, _handle=None)
        _migration.add_params(self, Model)

    @property
    def path(self) -> str:
        """The run or folder that the weights are read from."""
        if self._is_given_away and is_running():
            self._describe()
        return self._path

    @path.setter
    def path(self, path: PathLike) -> None:
        self._path, self._handle, self._is_given_away = _model_paths.source(path), None, False
        self._trained_run, self._own_run, self._needs_no_prompts = None, "", False

    @property
    def metrics(self) -> DataFrame:
        """The run's metrics: one row per step, one column per metric, such as `reward/mean`."""
        return self._of_run("metrics")

    @property
    def rollouts(self) -> DataFrame:
        """The completions that the run sampled, with their prompts, rewards and advantages."""
        return self._of_run("rollouts")

    @property
    def evaluations(self) -> DataFrame:
        """The held-out completions of each of the run's evaluations, with their prompts, rewards and metrics."""
        return self._of_run("evaluations")

    @property
    def turns(self) -> DataFrame:
        """The turns of the episodes that the run sampled, with their tool calls and observations."""
        return self._of_run("turns")

    @property
    def warnings(self) -> list[RunWarning]:
        """The warnings of the run that trained the model, oldest first.

        A saved model keeps their names and steps. Its messages only explain each name, since the run's can quote the data.
        """
        return from_json(call(any_session(), "models.warnings", self._reference()))

    def _of_run(self, name: str) -> DataFrame:
        table: DataFrame = call(any_session(), f"runs.{name}", self.path)
        return table

    def setParams(self, **values: Any) -> Model:
        """Sets Params by name, such as maxTokens=64, for pipelines and saving. None leaves one unchanged."""
        for name, value in values.items():
            if not self.hasParam(name):
                raise ArgumentError(f"Unknown Param of Model: {name} (known: {', '.join(key.name for key in self.params)})")
            if value is not None:
                try:
                    self._set(**{name: value})
                except TypeError as wrong:
                    raise ArgumentError(str(wrong)) from None
        return self

    def setInputCol(self, value: str) -> Model:
        """Sets the prompt column."""
        return self.setParams(inputCol=value)

    def setOutputCol(self, value: str) -> Model:
        """Sets the name of the new column."""
        return self.setParams(outputCol=value)

    def transform(  # type: ignore[override]
        self,
        table: object = None,
        question: str | ParamMap | None = None,
        answer: str | None = None,
        *,
        instruction: str | None = None,
        temperature: float | None = None,
        top_p: float | None = None,
        top_k: int | None = None,
        min_p: float | None = None,
        max_tokens: int | None = None,
        max_completion_length: int | None = None,
        stop: str | Sequence[str] | None = None,
        seed: int | None = None,
        seed_column: str | None = None,
        n: int | None = None,
        slots: int | None = None,
        precision: str | None = None,
        quantization: str | None = None,
        sampler: Sampler | None = None,
        reward: object = None,
        labels: Sequence[str] | None = None,
        tools: Tools | None = None,
        environment_factory: Factory | None = None,
        environment: PathLike | Mapping[str, Any] | None = None,
        max_tool_calling_iterations: int | None = None,
        episodes: Mapping[str, Any] | None = None,
        params: ParamMap | None = None,
        dataset: object = None,
    ) -> DataFrame:
        """Adds a column of completions, and one ending in _reason that says why a completion is missing or was cut off.

        A completion depends only on the prompt, the model and the seed, so equal prompts get equal completions; see n and
        seed_column. Arguments override the model's Params.

        A model that was trained with labelCol adds labels of that type, and the text that it wrote in a column ending in
        _text. A reply that is no such label, or was cut off, gives null and a reason.

        With tools or an environment, each row is an episode: the completion is its last turn, and a column ending in _episode
        has the transcript. A model that `fit` or `resume` returned uses those of its run; a loaded one uses none by default.

        Args:
            table, dataset: As for `fit`: a Spark or pandas DataFrame, a datasets.Dataset, a list of dicts, or a path.
            question: A column of texts or conversations; by default that of training, else the one that `fit` would read.
            answer: The new column; by default "answer", or "prediction" if that is taken or the model has learned labels.
            instruction: A system message for every prompt; by default that of training.
            temperature, top_p, top_k, min_p: Sampling settings; the default temperature of 0 is greedy decoding.
            max_tokens, max_completion_length: Maximum completion length; by default that of training, else 256, 4096 if the model
                reasons, or 1024 for
                an episode.
            stop: Strings that end a completion; by default those of training, else the model's. [] is none.
            seed: Random seed; 1 by default.
            seed_column: A column, such as an id, whose value is part of the seed: equal prompts then get independent samples.
            n: Completions of each row. Each gets a row of its own, numbered from 0 in a column ending in _sample. Above 1,
                the default temperature is 1.
            slots: Sequences that a task decodes at once; by default as many as fit its GPU, up to 256, or 64 on CPUs.
            precision: "float32" or "bfloat16"; by default that of training, and float32 for any other model.
            quantization: "nf4", "fp4" or "none" for the base model; by default that of training, or of the model's folder.
            sampler: A sampler's name or keys, such as {"type": "best-of-n", "n": 8}. Its default temperature is 1.
            reward: What the sampler optimizes, as for training: a function, a reward model, a name, keys, or a list of these.
            labels: The only completions allowed. Without a sampler, beam search finds the most likely one.
            tools, environment_factory, max_tool_calling_iterations: As for training.
            environment: As for training, or a run folder, whose stored code then runs, or "none" for single turns.
            episodes: Limits for the given tools or environment, such as {"max_turns": 20}.
            params: Params to override. As elsewhere in Spark ML, they may be the second argument.
        """
        if isinstance(question, dict):
            question, params = None, question
        if max_tokens is not None and max_completion_length is not None:
            raise ArgumentError("Cannot set both max_tokens and max_completion_length: they are the same setting")
        given = Environment.checked(tools, environment_factory, environment, max_tool_calling_iterations)
        reads_all = bool(given or self._trained_run) or reward is not None
        rows = table_or_files(dataset if table is None else table, self._input(question), exact=reads_all)
        # The JVM reads the code at once, and sends it with the query.
        with tempfile.TemporaryDirectory() as scratch:
            return self._transform(
                with_prompts(rows) if not question and (self._needs_no_prompts or environment_factory) else rows,
                params,
                given.spec(rows.sparkSession, episodes or {}, Path(scratch)) if given or episodes else None,
                reward_spec(rows.sparkSession, reward, Path(scratch)),
                sampler=sampler_spec(rows.sparkSession, sampler, labels),
                inputCol=question,
                outputCol=answer,
                instruction=instruction,
                temperature=temperature,
                topP=top_p,
                topK=top_k,
                minP=min_p,
                maxTokens=max_completion_length if max_tokens is None else max_tokens,
                stop=[stop] if isinstance(stop, str) else stop,
                seed=seed,
                seedCol=seed_column,
                n=n,
                slots=slots,
                precision=precision,
                quantization=quantization,
            )

    def score(
        self,
        table: object,
        question: str | None = None,
        reply: str | None = None,
        score: str = "score",
        *,
        precision: str | None = None,
        quantization: str | None = None,
    ) -> DataFrame:
        """Adds the log-probability of each row's completion, and a column ending in _reason that explains a missing one.

        A reward model adds its score instead.

        Args:
            table, question, precision, quantization: As for `transform`.
            reply: The column of completions; by default the "answer" or "prediction" that `transform` added, else the one
                that SFT would train on. Of a column of whole conversations, the final assistant turn is scored.
            score: The new column.
        """
        rows = table_or_files(table, self._input(question), exact=False)
        if reply is None:
            reply = call(rows.sparkSession, "models.replyColumn", self._reference(), rows, self._input(question))
        return self._transform(
            rows, None, "", inputCol=question, replyCol=reply, outputCol=score, precision=precision, quantization=quantization
        )

    def _input(self, question: str | None) -> str:
        """Returns the prompt column if the caller has named one."""
        return question or (self.getOrDefault(self.inputCol) if self.isSet(self.inputCol) else "")

    def _transform(
        self, dataset: DataFrame, params: ParamMap | None = None, environment: str | None = None, reward: str = "", **values: Any
    ) -> DataFrame:
        self._reference()
        stage = super().copy(params).setParams(**values)
        stage._handle = self._handle  # Executors keep the weights of this one loaded.
        if environment is None:
            environment = "" if stage.getOrDefault(stage.replyCol) else self._trained_environment(dataset.sparkSession)
        return restored(call(dataset.sparkSession, "models.transform", stage._reference(), dataset, environment, reward))

    @classmethod
    def _of_training(cls, spark: SparkSession, run: str) -> Model:
        """Returns the model of a run that this process has followed, which runs episodes in the run's environment."""
        model = cls(run)
        model._trained_run = model._own_run = model.path
        model._trained_run = model._trained_environment(spark) or None
        return model

    def _trained_environment(self, spark: SparkSession) -> str:
        """Returns the folder of the run that this process trained, if it has an environment."""
        return self._trained_run if self._trained_run and call(spark, "runs.hasEnvironment", self._trained_run) else ""

    def open(self, spark: SparkSession) -> JavaObject:
        """Returns the JVM's handle of the model, or None through Spark Connect. Executors keep its weights loaded."""
        return call(spark, "models.open", self._reference())

    def copy(self, extra: ParamMap | None = None) -> Model:
        """Returns a model with the same weights and uid, and with extra Params."""
        copy = super().copy(extra)
        if self._handle is not None:
            copy._handle = Handle()
            if is_running():
                call(active(), "models.copy", self._reference(), copy._handle)
        return copy

    def save(self, path: PathLike, *, dtype: object = None, adapter_only: AdapterOnly = False) -> None:
        """Writes a new folder in Hugging Face layout, with the Params. `write().overwrite().save` replaces a folder.

        Its chat template and generation settings get the prompt format of training, and its README.md shows a request.

        Args:
            path: The folder.
            dtype: "float32", "bfloat16", "float16", one of these as a torch.dtype, or "base" for that of the model that
                training started from. By default float32, but a model that `save` wrote is copied as it is.
            adapter_only: Writes the LoRA adapter in PEFT's format instead of merging it into its base model. With "text",
                the adapter of a multimodal Qwen3.5 fits AutoModelForCausalLM instead.
        """
        self.write().save(path, dtype=dtype, adapter_only=adapter_only)

    def download(self, path: PathLike, *, dtype: object = None, adapter_only: AdapterOnly = False) -> Path:
        """As `save`, but the folder is on this machine even through Spark Connect. Returns its absolute path."""
        target = _downloads.unused(path)
        with _transfer.scratch(any_session()) as saved:
            # A model without a folder of its own would go on to read the one that it was saved to.
            self.copy().save(saved, dtype=dtype, adapter_only=adapter_only)
            return _downloads.download(saved, target)

    def write(self) -> _Writer:  # type: ignore[override]
        """Returns a writer, which can also overwrite the folder that the model was loaded from."""
        return _Writer(self)

    @classmethod
    def load(cls, path: PathLike) -> Model:
        """Opens a run's final model, a checkpoint, a saved model, a folder in Hugging Face layout, or a Hub id."""
        return cls(path)

    @classmethod
    def read(cls) -> MLReader[Model]:
        """Returns a reader, which accepts what `load` does."""
        return _Reader()

    def _reference(self) -> dict[str, Any]:
        """Returns what stands for this model in a call. It is opened on first use, and takes the JVM's defaults."""
        if self._handle is None:
            self._adopt(Handle())
        values = {key.name: _in_range(key.name, self._paramMap.get(key)) for key in self.params}
        return {"handle": self._handle, "path": self._path, "uid": self.uid, "params": values}

    def _describe(self, handle: Handle | None = None) -> dict[str, Any]:
        """Returns the JVM's view of the model, and takes its path."""
        stage = call(any_session(), "models.describe", {"handle": handle or self._handle, "path": self._path, "uid": self.uid})
        self._path = stage["path"]
        return dict(stage)

    def _adopt(self, handle: Handle) -> None:
        stage, self._handle = self._describe(handle), handle
        self._resetUid(stage["uid"])
        for key in self.params:
            self._setDefault(**{key.name: stage["defaults"][key.name]})
            if key.name in stage["params"] and not self.isSet(key):
                self.set(key, stage["params"][key.name])

    @classmethod
    def _from_java(cls, stage: JavaObject) -> Model:
        model, handle = cls.__new__(cls), Handle()
        model._initialize("")
        call(active(), "models.adopt", handle, stage)
        model._adopt(handle)
        return model

    def _to_java(self) -> JavaObject:
        stage = call(any_session(), "models.stage", self._reference())
        self._is_given_away = True
        return stage


def _in_range(name: str, value: Any) -> Any:
    """Refuses an integer that the JVM's Param cannot hold."""
    bits = 63 if name == "seed" else 31
    if isinstance(value, int) and not -(2**bits) <= value < 2**bits:
        raise Error(f"Invalid {name}: {value} (must fit in {bits + 1} bits)")
    return value


class _Writer(MLWriter):
    def __init__(self, model: Model) -> None:
        super().__init__()
        self._model, self._reference = model, model._reference()

    def overwrite(self) -> _Writer:
        self.shouldOverwrite = True
        return self

    def save(self, path: PathLike, *, dtype: object = None, adapter_only: AdapterOnly = False) -> None:
        target = _model_paths.target(path)
        self.option("layout", "huggingface")
        if dtype is not None:
            self.option("dtype", _dtype_name(dtype))
        if adapter_only:
            self.option("adapterOnly", str(adapter_only))
        spark, model = self._sparkSession or any_session(), self._model
        if self.shouldOverwrite and model._trained_run:
            model._trained_run = call(spark, "runs.keepEnvironment", model._trained_run, target)
        call(spark, "models.save", self._reference, target, self.shouldOverwrite, self.optionMap)
        model._describe()


class _Reader(MLReader[Model]):
    def load(self, path: PathLike) -> Model:
        return Model(path)
