# ruff: noqa: N802, N815 (Spark ML's names)
"""Batch inference on DataFrames."""

from __future__ import annotations

import os
import re
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from pyspark import ml
from pyspark.ml.param import Param, TypeConverters
from pyspark.ml.util import JavaMLWritable, JavaMLWriter, MLReadable, MLReader
from pyspark.sql import DataFrame, SparkSession

from waggle._environments import Environment, Factory, Tools, checked_factory, checked_keys, checked_tools, with_prompts
from waggle._jvm import JavaObject, is_running, java, translated
from waggle._params import ArgumentError, AssignableParams, PathLike, param
from waggle._search import Sampler, reward_spec, sampler_spec
from waggle._tables import any_session, data_frame
from waggle.errors import Error

ParamMap = dict[Param[Any], Any]


class Model(ml.Model, AssignableParams, JavaMLWritable, MLReadable["Model"]):
    """A language model that generates or scores a completion for each row of a DataFrame.

    It wraps the JVM's PolicyModel and has the same Params, so saved pipelines load in either language.
    """

    inputCol = param("inputCol", "The prompt column; by default the one used in training.", TypeConverters.toString)
    outputCol = param("outputCol", "The new column; if empty, answer, or prediction if that is taken.", TypeConverters.toString)
    replyCol = param("replyCol", "A column of completions to score instead of generating.", TypeConverters.toString)
    temperature = param("temperature", "Sampling temperature; 0 is greedy decoding.", TypeConverters.toFloat)
    topP = param("topP", "Nucleus sampling threshold; 1 disables it.", TypeConverters.toFloat)
    topK = param("topK", "Sample from the k most likely tokens; 0 disables it.", TypeConverters.toInt)
    minP = param("minP", "Min-p sampling threshold; 0 disables it.", TypeConverters.toFloat)
    maxTokens = param("maxTokens", "Maximum completion length in tokens.", TypeConverters.toInt)
    sampler = param("sampler", "A sampler as YAML, such as majority-vote; empty for plain sampling.", TypeConverters.toString)
    seed = param("seed", "Random seed.", TypeConverters.toInt)

    def __init__(self, path: PathLike) -> None:
        """Opens a run's latest checkpoint, a saved model, a folder in Hugging Face layout, or a Hub id."""
        self._initialize(os.fspath(path))
        if is_running():
            self._stage()
        elif _is_missing(self._path):
            raise Error(f"Cannot read {self._path}: there is no such folder (for a remote path, start the session first)")

    def _initialize(self, path: str) -> None:
        super().__init__()
        self._path = path
        self._java: JavaObject = None
        # Set only by training: loading a model must not bring its run's code with it.
        self._trained_run: str | None = None
        self._needs_no_prompts = False
        self._opened: tuple[SparkSession, JavaObject] | None = None

    def __repr__(self) -> str:
        return f"waggle.Model.load({self.path!r})"

    def __getstate__(self) -> dict[str, Any]:
        return vars(self) | {"_path": self.path, "_java": None, "_opened": None}

    @property
    def path(self) -> str:
        """The run or folder that the weights are read from."""
        return self._path if self._java is None else str(self._java.getOrDefault(self._java.source()))

    @path.setter
    def path(self, path: PathLike) -> None:
        self._path, self._java, self._opened = os.fspath(path), None, None
        self._trained_run, self._needs_no_prompts = None, False

    @property
    def metrics(self) -> DataFrame:
        """The run's metrics: one row per step, one column per metric, such as `reward/mean`."""
        return self._of_run("metrics")

    @property
    def rollouts(self) -> DataFrame:
        """The completions that the run sampled, with their prompts, rewards and advantages."""
        return self._of_run("rollouts")

    @property
    def turns(self) -> DataFrame:
        """The turns of the episodes that the run sampled, with their tool calls and observations."""
        return self._of_run("turns")

    def _of_run(self, name: str) -> DataFrame:
        spark = any_session()
        with translated():
            tables = java(spark).org.waggle.driver.table.RunTables(spark._jsparkSession, self.path)
            return DataFrame(getattr(tables, name)(), spark)

    def setParams(self, **values: Any) -> Model:
        """Sets Params by name, such as maxTokens=64, for pipelines and saving. None leaves one unchanged."""
        for name, value in values.items():
            if not self.hasParam(name):
                raise ArgumentError(f"Unknown Param of Model: {name} (known: {', '.join(key.name for key in self.params)})")
            if value is not None:
                self._set(**{name: value})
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
        temperature: float | None = None,
        top_p: float | None = None,
        top_k: int | None = None,
        min_p: float | None = None,
        max_tokens: int | None = None,
        max_completion_length: int | None = None,
        seed: int | None = None,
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
        """Adds a column of completions, and one ending in _reason that explains a missing completion.

        A completion depends only on the prompt, the model and the seed. Arguments override the model's Params.

        With tools or an environment, each row is an episode: the completion is its last turn, and a column ending in _episode
        has the transcript. A model that `fit` or `resume` returned uses those of its run; a loaded one uses none by default.

        Args:
            table, dataset: A Spark or pandas DataFrame, a datasets.Dataset, or a list of dicts.
            question: A column of texts or conversations; by default that of training, else question, prompt or messages.
            answer: The new column; by default "answer", or "prediction" if that is taken.
            temperature, top_p, top_k, min_p: Sampling settings; the default temperature of 0 is greedy decoding.
            max_tokens, max_completion_length: Maximum completion length; 256 by default, or 1024 for an episode.
            seed: Random seed; 1 by default.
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
        given = Environment(
            None if tools is None else checked_tools(tools),
            None if environment_factory is None else checked_factory(environment_factory),
            None if environment is None else checked_keys(environment),
            max_tool_calling_iterations,
        )
        rows = data_frame(dataset if table is None else table)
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
                temperature=temperature,
                topP=top_p,
                topK=top_k,
                minP=min_p,
                maxTokens=max_completion_length if max_tokens is None else max_tokens,
                seed=seed,
            )

    def score(self, table: object, question: str | None = None, reply: str = "answer", score: str = "score") -> DataFrame:
        """Adds the log-probability of the completions in the column `reply`, and a column that explains a missing one."""
        return self._transform(data_frame(table), None, "", inputCol=question, replyCol=reply, outputCol=score)

    def _transform(
        self, dataset: DataFrame, params: ParamMap | None = None, environment: str | None = None, reward: str = "", **values: Any
    ) -> DataFrame:
        spark = dataset.sparkSession
        opened = self.open(spark)
        with translated():
            stage = self.copy(params).setParams(**values)._to_java()
            if environment is None:
                environment = "" if stage.getOrDefault(stage.replyCol()) else self._trained_environment(spark)
            return DataFrame(stage.setEnvironment(environment).setReward(reward).transformWith(opened, dataset._jdf), spark)

    def _trained_environment(self, spark: SparkSession) -> str:
        """Returns the folder of the run that this process trained, if it has an environment."""
        if self._trained_run is None:
            return ""
        waggle = java(spark).org.waggle
        runs = waggle.executor.model.RunFolders(waggle.common.storage.Storage(spark._jsc.hadoopConfiguration()))
        return self._trained_run if waggle.driver.run.EnvironmentSpec.typeOfRun(runs, self._trained_run).isPresent() else ""

    def open(self, spark: SparkSession) -> JavaObject:
        """Returns the JVM's handle of the model; executors keep its weights loaded from one table to the next."""
        if self._opened is None or self._opened[0] is not spark:
            tables = java(spark).org.waggle.driver.table
            self._stage()
            with translated():
                self._opened = spark, tables.TableModel.open(spark._jsparkSession, self.path)
        return self._opened[1]

    def copy(self, extra: ParamMap | None = None) -> Model:
        """Returns a model with the same weights and uid, and with extra Params."""
        copy = super().copy(extra)
        if self._java is not None:
            copy._java = self._java.copy(self._java.paramMap())
        return copy

    def save(self, path: PathLike) -> None:
        """Writes a new folder in Hugging Face layout, with the Params. `write().overwrite().save` replaces a folder."""
        self.write().save(path)

    def write(self) -> _Writer:
        """Returns a writer, which can also overwrite the folder that the model was loaded from."""
        return _Writer(self)

    @classmethod
    def load(cls, path: PathLike) -> Model:
        """Opens a run's latest checkpoint, a saved model, a folder in Hugging Face layout, or a Hub id."""
        return cls(path)

    @classmethod
    def read(cls) -> MLReader[Model]:
        """Returns a reader, which accepts what `load` does."""
        return _Reader()

    def _stage(self) -> JavaObject:
        if self._java is None:
            spark = any_session()
            with translated():
                self._wrap(java(spark).org.waggle.ml.PolicyModel.open(spark._jsparkSession, self._path, self.uid))
        return self._java

    def _wrap(self, stage: JavaObject) -> None:
        self._java = stage
        self._resetUid(stage.uid())
        for key in self.params:
            theirs = stage.getParam(key.name)
            self._setDefault(**{key.name: stage.getDefault(theirs).get()})
            if stage.isSet(theirs) and not self.isSet(key):
                self.set(key, stage.getOrDefault(theirs))

    @classmethod
    def _from_java(cls, stage: JavaObject) -> Model:
        model = cls.__new__(cls)
        model._initialize("")
        model._wrap(stage)
        return model

    def _to_java(self) -> JavaObject:
        stage = self._stage()
        for key in self.params:
            theirs = stage.getParam(key.name)
            if self.isSet(key):
                stage.set(theirs.w(self.getOrDefault(key)))
            else:
                stage.clear(theirs)
        # Saving may replace the files that the handle points to.
        self._opened = None
        return stage


def _is_missing(path: str) -> bool:
    """Without a session, only a local path can be checked."""
    may_be_remote = ":" in path or any(name in os.environ for name in ("HADOOP_CONF_DIR", "PYSPARK_GATEWAY_PORT"))
    may_be_hub_id = re.fullmatch(r"\w[\w.-]*/[\w.-]+(@.+)?", path) is not None
    return not (may_be_remote or may_be_hub_id or os.path.exists(path))


class _Writer(JavaMLWriter):
    def save(self, path: PathLike) -> None:
        self.option("layout", "huggingface")
        with translated():
            super().save(os.fspath(path))


class _Reader(MLReader[Model]):
    def load(self, path: PathLike) -> Model:
        return Model(path)
