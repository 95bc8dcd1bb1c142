"""Calls a model's `Vision` in Waggle's JVM."""

from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import numpy as np
from py4j.java_gateway import JavaObject
from safetensors import safe_open

from support.cli import SharedJvm

FILES = ["config.json", "processor_config.json", "preprocessor_config.json", "tokenizer_config.json"]


def levels(image: JavaObject) -> np.ndarray:
    """Returns an `RgbImage` as [height, width, 3]."""
    return np.frombuffer(image.levels(), np.uint8).reshape(image.size().height(), image.size().width(), 3)


class Vision:
    def __init__(self, waggle: SharedJvm, folder: Path) -> None:
        self._jvm, self._root, self._folder = waggle.jvm, waggle.jvm.org.waggle, folder
        files = self._jvm.java.util.HashMap()
        files.update({name: (folder / name).read_text() for name in FILES if (folder / name).exists()})
        self.java = self._root.executor.prompt.image.VisionPlugin.of(files).get()

    def pixels(self, file: bytes) -> np.ndarray:
        """Returns the tower's input, [tiles, 3, height, width]."""
        (tiles,) = self.java.inputs(file)
        return self._matrix(tiles.rows()).reshape(-1, *tiles.shape()).transpose(0, 3, 1, 2)

    @contextmanager
    def tower(self, gpu: int | None = None, precision: str = "FLOAT32") -> Iterator[JavaObject]:
        """Loads the tower's weights from the folder."""
        engine, optional = self._root.executor.engine, self._jvm.java.util.OptionalInt
        dtype = self._root.common.data.Precision.valueOf(precision)
        device = optional.empty() if gpu is None else optional.of(gpu)
        settings = engine.ComputeSettings(device, 1, 1, 32, engine.Activations.KEPT, dtype)
        source = self._root.executor.model.policy.WeightPieces(self._weights(), self.java.tower().layout().size(), dtype)
        with closing(engine.loaded.TorchModule.open(self.java.tower(), settings, source)) as module:
            yield module

    def embeddings(self, tower: JavaObject, file: bytes) -> np.ndarray:
        """Returns [tokens, hidden (1 + DeepStack's outputs)]."""
        return self._matrix(tower.infer(self.java.inputs(file)))

    def _weights(self) -> JavaObject:
        with safe_open(self._folder / "model.safetensors", "np") as file:
            stored = set(file.keys())
        parameters = self._jvm.java.util.ArrayList()
        for own in self.java.tower().layout().parameters():
            (name,) = stored.intersection(self.java.spellings(own.name()))
            parameters.add(self._root.executor.engine.ParameterLayout.Parameter(name, own.shape(), own.offset(), own.role()))
        hadoop = self._jvm.org.apache.hadoop
        storage = self._root.common.storage.Storage(hadoop.conf.Configuration())
        folder = self._root.executor.model.ModelFolder(storage, hadoop.fs.Path(str(self._folder)))
        return folder.stored("model.safetensors", parameters, "config.json")

    def _matrix(self, rows: JavaObject) -> np.ndarray:
        encode = self._root.common.weights.FloatBytes.of
        return np.stack([np.frombuffer(encode(row).array(), "<f4") for row in rows])
