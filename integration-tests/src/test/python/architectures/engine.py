"""Calls the engine's `Policy` for what no command prints: gradients, and decoding from token ids."""

from collections.abc import Sequence
from contextlib import closing
from pathlib import Path

import numpy as np
from py4j.java_gateway import JavaObject, get_java_class

from support.cli import Row, SharedJvm

HEAD_CHUNK_TOKENS = 32


def read_model(waggle: SharedJvm, folder: Path, quantization: str) -> JavaObject:
    """Returns the JVM's `Model`, without its weights."""
    root = waggle.jvm.org.waggle
    storage = root.common.storage.Storage(waggle.jvm.org.apache.hadoop.conf.Configuration())
    source = root.executor.model.ModelSource.resolve(storage, str(folder))
    model = source.folder().model("model", root.common.recipe.PromptRecipe.Plain())
    return root.executor.model.QuantizedModels.of(model, root.common.recipe.Quantization.valueOf(quantization.upper()))


def floats(waggle: SharedJvm, values: JavaObject) -> np.ndarray:
    """Copies a Java array in one call."""
    return np.frombuffer(waggle.jvm.org.waggle.common.weights.FloatBytes.of(values).array(), "<f4")


class Engine:
    """A model or an adapter, open in float32 on the CPU unless the keywords say otherwise."""

    def __init__(
        self,
        waggle: SharedJvm,
        folder: Path,
        quantization: str = "auto",
        checkpointing: bool = False,
        *,
        gpu: int | None = None,
        precision: str = "float32",
    ) -> None:
        self._array, self._jvm, self._engine = waggle.array, waggle.jvm, waggle.jvm.org.waggle.executor.engine
        optional, activations = self._jvm.java.util.OptionalInt, self._engine.Activations
        settings = self._engine.ComputeSettings(
            optional.empty() if gpu is None else optional.of(gpu),
            1,
            1,
            HEAD_CHUNK_TOKENS,
            activations.RECOMPUTED if checkpointing else activations.KEPT,
            self._jvm.org.waggle.common.data.Precision.valueOf(precision.upper()),
        )
        self._open = read_model(waggle, folder, quantization).open(settings)

    def close(self) -> None:
        self._open.close()

    def greedy(
        self, prompts: list[list[int]], steps: int, appended: Sequence[list[int]] = ()
    ) -> list[tuple[tuple[int, float], ...]]:
        """Decodes prompts in one batch, past any EOS. Returns tokens with their log-probabilities, [prompts][steps].

        Args:
            appended: for each prompt, further tokens that are fed after the prefill.
        """
        settings = self._jvm.org.waggle.common.data.SamplingSettings(0.0, 0, 1.0, 0.0, steps)
        slots, uniforms = self._ints(range(len(prompts))), self._floats([0.5] * len(prompts))
        length = max(map(len, prompts)) + max(map(len, appended), default=0) + steps
        with closing(self._open.decoding(len(prompts), length)) as session:
            with closing(session.prefill(self._list(*map(self._ints, prompts)))) as prefix:
                session.seat(prefix, slots, slots)
            if appended:
                session.append(slots, self._array(self._jvm.int, [self._ints(tokens) for tokens in appended], 0))
            draws = [session.step(slots, uniforms, settings) for _ in range(steps)]
        return list(zip(*(zip(draw.tokens(), draw.logpPolicy(), strict=True) for draw in draws), strict=True))

    def matrix_names(self) -> dict[str, str]:
        """Returns the name under which the scripts know each module's matrix."""
        shape = self._open.spec().shape()
        names = self._engine.loaded.ScriptNames(shape.network())
        return {one.module(): names.module(group) for group in shape.layout().groups() for one in group if one.isLinear()}

    def logp(self, ids: list[int], dropout: JavaObject | None = None) -> list[float]:
        """Returns the log-probability of each token but the first."""
        return list(self._open.policy().score(self._dropping(self._batch(ids[:1], ids[1:]), dropout), 1.0).logp())

    def gradients(self, case: Row, dropout: JavaObject | None = None) -> dict[str, np.ndarray]:
        """Returns the flattened gradient of a case's reward or mean negative log-probability, by parameter."""
        passes = self._reward(case) if "reward" in case else self._likelihood(case["ids"])
        return self._accumulated([(self._dropping(batch, dropout), loss) for batch, loss in passes])

    def _accumulated(self, passes: list[tuple[JavaObject, JavaObject]]) -> dict[str, np.ndarray]:
        with closing(self._open.policy().accumulator()) as accumulator:
            for batch, loss in passes:
                accumulator.add(batch, 1.0, loss)
            size = self._open.spec().parameters()
            buffer = self._jvm.java.nio.ByteBuffer.allocate(4 * size)
            buffer.asFloatBuffer().put(accumulator.slice(0, size))
        flat = np.frombuffer(buffer.array(), ">f4")
        return {parameter.name(): flat[parameter.offset() :][: parameter.size()] for parameter in self._open.spec().trained()}

    def _dropping(self, batch: JavaObject, dropout: JavaObject | None) -> JavaObject:
        return batch if dropout is None else getattr(batch, "with")(dropout)

    def _likelihood(self, ids: list[int]) -> list[tuple[JavaObject, JavaObject]]:
        """Two micro-batches: the first third of the tokens, then the rest as one of two completions of a shared prompt."""
        cut, slope = len(ids) // 3, -1 / (len(ids) - 1)
        return [
            (self._batch(ids[:1], ids[1:cut]), self._loss([slope] * (cut - 1))),
            (self._batch(ids[:cut], ids[:cut], ids[cut:]), self._loss([0.0] * cut + [slope] * (len(ids) - cut))),
        ]

    def _reward(self, case: Row) -> list[tuple[JavaObject, JavaObject]]:
        """A value belongs to the text before a scored token, so an arbitrary token follows the text."""
        # An encoder's second segment begins after the completion's first token.
        cut = len(case["ids"]) - sum(case.get("types", [])) - 1
        prompt, completion = case["ids"][:cut], case["ids"][cut:]
        zeros = [0.0] * len(completion)
        return [(self._batch(prompt, [*completion, 0]), self._loss([*zeros, 0.0], [*zeros, 1.0]))]

    def _batch(self, prompt: list[int], *completions: list[int]) -> JavaObject:
        batch = self._engine.TokenBatch
        return batch.of(self._list(batch.Family(self._ints(prompt), self._list(*map(self._ints, completions)))))

    def _loss(self, logp: list[float], *values: list[float]) -> JavaObject:
        """A `TokenLoss` with constant derivatives. A method handle needs no callback from Java into Python."""
        rows = self._array(self._jvm.float, [self._floats(row) for row in values], 0)
        derivatives = self._engine.TokenDerivatives(self._floats(logp), self._floats([0.0] * len(logp)), rows)
        invoke = self._jvm.java.lang.invoke
        constant = invoke.MethodHandles.constant(derivatives.getClass(), derivatives)
        function = invoke.MethodHandles.dropArguments(constant, 0, self._list(get_java_class(self._engine.TokenScores)))
        return invoke.MethodHandleProxies.asInterfaceInstance(get_java_class(self._engine.TokenLoss), function)

    def _ints(self, values: Sequence[int]) -> JavaObject:
        return self._array(self._jvm.int, values)

    def _floats(self, values: Sequence[float]) -> JavaObject:
        return self._array(self._jvm.float, values)

    def _list(self, *items: JavaObject) -> JavaObject:
        return self._jvm.java.util.Arrays.asList(self._array(self._jvm.Object, items))
