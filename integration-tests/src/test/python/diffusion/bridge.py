"""Reads from Waggle's JVM what no command prints: its noise, and single predictions and gradients."""

from contextlib import closing
from pathlib import Path

import numpy as np
import torch
from PIL import Image
from py4j.java_gateway import JavaObject
from torch import Tensor

from support.cli import SharedJvm


def pixels(file: Path) -> Tensor:
    """Returns an image file as [channels, height, width] in [0, 1]."""
    return torch.tensor(np.atleast_3d(Image.open(file))).permute(2, 0, 1) / 255


def relative_error(actual: Tensor, expected: Tensor) -> float:
    return ((actual.flatten() - expected.flatten()).norm() / expected.norm()).item()


class Bridge:
    def __init__(self, waggle: SharedJvm) -> None:
        self._array, self._jvm, self._root = waggle.array, waggle.jvm, waggle.jvm.org.waggle

    def seed(self, value: int, *keys: str | int) -> JavaObject:
        seed = self._root.common.data.Seed(value)
        for key in keys:
            seed = seed.at(key)
        return seed

    def noise(self, shape: tuple[int, ...], seeds: list[JavaObject], key: str | int) -> Tensor:
        """Returns the standard normal noise of each seed's key, [seeds, *shape]."""
        rows = [self._tensor(self._root.flow.schedule.Vectors.noise(int(np.prod(shape)), seed.at(key))) for seed in seeds]
        return torch.stack(rows).view(-1, *shape)

    def denoise(self, folder: Path | str, prompt: str, latent: Tensor, time: float, slope: Tensor) -> tuple[Tensor, Tensor]:
        """Returns the prediction with the default guidance, and the latent's gradient of its dot product with a slope."""
        storage = self._root.common.storage.Storage(self._jvm.org.apache.hadoop.conf.Configuration())
        source = self._root.executor.model.ModelSource.resolve(storage, str(folder))
        model = source.folder().model("model", self._root.common.recipe.PromptRecipe.Plain())
        with closing(model.open(self._root.executor.engine.ComputeSettings.cpu(1, 32))) as opened:
            query = self._root.flow.denoise.DenoiserInput(
                opened.prompts().tokens(self._problem(prompt)), self._floats(latent), time, True
            )
            queries, denoiser = (
                self._jvm.java.util.Collections.singletonList(query),
                opened.policy().session(self._root.executor.model.policy.GeneratorSpec(1)).denoiser(),
            )
            gradients = denoiser.latentGradients(queries, self._array(self._jvm.float, [self._floats(slope)], 0))
            return self._tensor(denoiser.predict(queries)[0]), self._tensor(gradients[0])

    def reward(self, reward: JavaObject, prompt: str, image: Tensor) -> tuple[float, Tensor]:
        """Returns the score of an image [channels, height, width], and its gradient."""
        problem, own = self._problem(prompt), self._root.flow.image.Image(*image.shape, self._floats(image))
        (score,) = reward.score(problem, self._jvm.java.util.Collections.singletonList(own), self.seed(0))
        return score, self._tensor(reward.gradient(problem, own, self.seed(0)))

    def _problem(self, prompt: str) -> JavaObject:
        return self._root.common.data.Problem("", prompt, "", self._jvm.java.util.HashMap())

    def _tensor(self, floats: JavaObject) -> Tensor:
        buffer = self._jvm.java.nio.ByteBuffer.allocate(4 * len(floats))
        buffer.asFloatBuffer().put(floats)
        return torch.from_numpy(np.frombuffer(buffer.array(), ">f4").astype("f4"))

    def _floats(self, values: Tensor) -> JavaObject:
        floats = self._jvm.java.nio.FloatBuffer.allocate(values.numel()).array()
        self._jvm.java.nio.ByteBuffer.wrap(values.detach().numpy().astype(">f4").tobytes()).asFloatBuffer().get(floats)
        return floats
