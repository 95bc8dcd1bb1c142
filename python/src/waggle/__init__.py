"""Post-trains language models on tables of a Spark session, and answers the rows of tables with them.

Each method has its class: Grpo, DrGrpo, Dapo, Sft, Dpo and all others that `waggle methods` lists.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from typing import Any

from pyspark.sql import DataFrame, SparkSession

from waggle.command import memory
from waggle.jars import HERE, jars
from waggle.watching import watched

__all__ = ["Error", "Method", "Model", "jars", "session"]


class Error(Exception):
    """What is wrong, where, and what to do."""


def session(**conf: str) -> SparkSession:
    """A session with Waggle's jars.

    conf: Spark's settings, with _ for each dot: spark_master="local[4]".
    """
    builder = SparkSession.builder.appName("waggle").config("spark.jars", ",".join(jars()))
    # Spark's own bars and warnings would run into the lines of a run.
    builder = builder.config("spark.ui.showConsoleProgress", "false")
    builder = builder.config("spark.driver.extraJavaOptions", f"-Dlog4j2.configurationFile={HERE / 'log4j2.properties'}")
    # Spark's own gigabyte holds no model.
    builder = builder.config("spark.driver.memory", memory())
    for key, value in conf.items():
        builder = builder.config(key.replace("_", "."), value)
    return builder.getOrCreate()


def java(spark: SparkSession) -> Any:
    """The classes of a session's JVM."""
    jvm = getattr(spark, "_jvm", None)
    if jvm is None:
        raise Error("Spark Connect has no JVM to train in (start a session with waggle.session(), or unset SPARK_REMOTE)")
    table = jvm.org.waggle.driver.table
    if type(table.TableModel).__name__ != "JavaClass":
        raise Error("This session began without Waggle (start it with waggle.session(), or with spark.jars of waggle.jars())")
    return jvm


def asked(call: Callable[[], Any]) -> Any:
    """What Java answers; what it refuses is one message."""
    try:
        return call()
    except Exception as failure:
        said = re.search(r"org\.waggle\.common\.failure\.RunException: (.*)", str(failure))
        if said is None:
            raise
        raise Error(said.group(1)) from None


class Model:
    """A model that answers the rows of tables, and scores their replies, on all executors."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.opened: tuple[SparkSession, Any] | None = None

    def __repr__(self) -> str:
        return f"waggle.Model.load({self.path!r})"

    @staticmethod
    def load(path: str) -> Model:
        """Of a run, whose newest checkpoint is taken, or of a folder in Hugging Face layout; where executors see it."""
        return Model(path)

    def transform(
        self,
        table: DataFrame,
        question: str | None = None,
        answer: str | None = None,
        *,
        temperature: float = 0.0,
        max_tokens: int = 256,
        seed: int = 1,
    ) -> DataFrame:
        """The table with a column of answers, and one that says why a row has none.

        An answer depends on the text, the model and the seed alone.
        question: a column of texts or conversations; by default the one that the run trained on, else "question".
        answer: the new column; by default "answer", or "prediction" if the table has answers already.
        """
        question = question or self._input(table)
        answer = answer or ("prediction" if "answer" in map(str.lower, table.columns) else "answer")
        spark = table.sparkSession
        settings = java(spark).org.waggle.common.data.SamplingSettings(float(temperature), 0, 1.0, 0.0, max_tokens)
        model = self.open(spark)
        return DataFrame(asked(lambda: model.answered(table._jdf, question, answer, settings, seed)), spark)

    def score(self, table: DataFrame, question: str | None = None, reply: str = "answer", score: str = "score") -> DataFrame:
        """The table with the log-probability of a reply that it has, and a column that says why a row has none."""
        question = question or self._input(table)
        spark = table.sparkSession
        model = self.open(spark)
        return DataFrame(asked(lambda: model.scored(table._jdf, question, reply, score)), spark)

    def save(self, path: str) -> None:
        """Writes the model to a new folder in Hugging Face layout; raises Error if the path exists."""
        spark = SparkSession.active()
        model = self.open(spark)
        asked(lambda: model.save(java(spark).org.apache.hadoop.fs.Path(str(path))))

    def _input(self, table: DataFrame) -> str:
        columns = java(table.sparkSession).org.waggle.driver.table.TrainedColumns
        trained = columns.prompt(self.open(table.sparkSession))
        return str(asked(lambda: columns.input(table._jdf.schema(), trained)))

    def open(self, spark: SparkSession) -> Any:
        """The model in a session; executors keep it from one table to the next."""
        if self.opened is None or self.opened[0] is not spark:
            opened = java(spark).org.waggle.driver.table.TableModel
            self.opened = spark, asked(lambda: opened.open(spark._jsparkSession, self.path))
        return self.opened[1]


class Method:
    """A method of `waggle methods`, by its name.

    model: a Model, a run, or the folder of a model in Hugging Face layout; or a recipe's keys, such as those of random-llama.
    reward: a name, such as math, or its keys; methods such as Sft and Dpo need none.
    Keywords are the method's own keys: steps=200, problems=32.
    settings: anything else of a recipe, by its path: {"engine.precision": "float32"}.
    """

    name = ""

    def __init__(
        self,
        model: str | Model | Mapping[str, Any],
        reward: str | Mapping[str, Any] | None = None,
        settings: Mapping[str, Any] | None = None,
        **keys: Any,
    ) -> None:
        self.model = model.path if isinstance(model, Model) else model
        phase = {"type": self.name} | {key.replace("_", "-"): value for key, value in keys.items()}
        rewards = {} if reward is None else {"rewards": reward if isinstance(reward, str) else {"reward": dict(reward)}}
        self.settings = {**rewards, "phases": [phase], **(settings or {})}

    def fit(self, table: DataFrame, run: str | None = None) -> Model:
        """Trains on the rows of a table, whose columns are found as those of a file are, and shows how it goes.

        run: the folder that is written, where executors see it; runs/METHOD unless said, with a number if that holds a run.
        """
        spark = table.sparkSession
        jvm = java(spark)
        training = jvm.org.waggle.driver.table.TableTraining
        folder = run or training.free(spark._jsparkSession, f"runs/{self.name}")
        model = self.model
        if isinstance(model, str):
            model = {"path": asked(lambda: training.model(spark._jsparkSession, self.model))}
        overrides = jvm.java.util.ArrayList()
        for path, value in {"models.policy": model, **self.settings}.items():
            overrides.add(f"{path}={json.dumps(value)}")
        jvm.java.lang.System.setProperty("waggle.command", "waggle")
        stop = jvm.org.waggle.driver.stage.StopSignal.of(spark._jsc)

        def train(lines: str) -> str:
            out = jvm.java.io.PrintStream(lines, "UTF-8")
            try:
                return str(asked(lambda: training("{}", overrides, folder).fit(table._jdf, out, stop)))
            finally:
                out.close()

        watched(train, stop.request, lambda: str(training.page(spark._jsparkSession, folder)))
        return Model(folder)


METHODS = {"".join(word.capitalize() for word in file.stem.split("-")): file.stem for file in (HERE / "methods").glob("*.yaml")}


def __dir__() -> list[str]:
    return [*__all__, *sorted(METHODS)]


def __getattr__(name: str) -> type[Method]:
    """Also those that a jar of one's own brings."""
    if not re.fullmatch(r"[A-Z]\w*", name):
        raise AttributeError(f"module 'waggle' has no attribute '{name}'")
    method = METHODS.get(name) or re.sub(r"(?<!^)(?=[A-Z])", "-", name).lower()
    return type(name, (Method,), {"name": method, "__doc__": Method.__doc__})
