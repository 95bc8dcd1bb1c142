"""Each decoder that reads images computes them on a GPU as it does on the CPU."""

from contextlib import closing

import numpy as np
import pytest

from architectures.image_rows import READERS, ImageEngine
from gpu.comparison import BFLOAT16_ERROR, GPU
from gpu.emulator.gpus import REAL
from gpu.models import reference

pytestmark = pytest.mark.real_gpu

TOLERANCE = 2e-4
STEPS = 3


@pytest.mark.parametrize(("precision", "checkpointing"), [("float32", False), ("bfloat16", True)])
@pytest.mark.parametrize("name", READERS[1:])
def test_images_are_scored_trained_on_and_continued_as_on_the_cpu(computing, name, precision, checkpointing):
    tolerance = TOLERANCE if precision == "float32" else BFLOAT16_ERROR
    with (
        closing(ImageEngine(computing.waggle, reference(name))) as cpu,
        closing(ImageEngine(computing.waggle, reference(name), "auto", checkpointing, gpu=GPU, precision=precision)) as gpu,
    ):
        _, families = cpu.show()
        gpu.show()
        computing.log.take()

        assert np.quantile(np.abs(gpu.scores() - cpu.scores()), 1 if precision == "float32" else 0.9) < tolerance
        actual, expected = (np.concatenate(list(engine.mean_gradients().values())) for engine in (gpu, cpu))
        assert np.linalg.norm(actual - expected) < tolerance * np.linalg.norm(expected)
        for prefilled in (None, 1):
            # Rounding may change which token is the most likely, so the CPU scores those that the GPU chose.
            errors = [
                abs(logp - scored)
                for family, steps in zip(families, gpu.continued(prefilled, STEPS), strict=True)
                for (_, logp), scored in zip(steps, cpu.logp(family.prompt + [token for token, _ in steps])[-STEPS:], strict=True)
            ]
            assert np.quantile(errors, 1 if precision == "float32" else 0.9) < tolerance
        assert REAL or computing.log.take().launches > 0
