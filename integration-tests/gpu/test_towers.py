"""The towers of vision-language models compute on a GPU what transformers does, within the memory that they declare."""

from dataclasses import replace

import pytest
import torch

from gpu.emulator.gpus import REAL
from towers.bridge import Vision
from towers.families import VARIANTS, reference, relative_error, save
from towers.images import photo

GPU = 0
FAMILIES = ["idefics3-smaller-tile", "qwen2.5-vl", "qwen3-vl", "gemma3"]
# Each has 48 x 48 patches, for which one head's scores would take several times the declared memory.
LARGE = {
    "idefics3": dict(images={"size": {"longest_edge": 192}, "max_image_size": {"longest_edge": 192}}, image_seq_len=576),
    "qwen2.5-vl": dict(images={"size": {"shortest_edge": 256, "longest_edge": 192**2}}),
    "qwen3-vl": dict(images={"size": {"shortest_edge": 256, "longest_edge": 192**2}}),
}


@pytest.mark.parametrize("precision", ["FLOAT32", "BFLOAT16"])
@pytest.mark.parametrize("name", FAMILIES)
@pytest.mark.real_gpu
def test_embeddings_are_those_of_transformers(computing, tmp_path, name, precision):
    model, file = save(VARIANTS[name], tmp_path), photo(37, 61)
    vision, expected = Vision(computing.waggle, tmp_path), reference(tmp_path)

    with vision.tower(GPU, precision) as tower:
        computing.log.take()
        actual = vision.embeddings(tower, file)

    assert REAL or computing.log.take().of("infer").gpus == {(GPU,)}
    exact = expected.embeddings(model, expected.processed(file)).numpy()
    rounded = expected.embeddings(model.bfloat16(), expected.processed(file).to(torch.bfloat16)).float().numpy()
    assert relative_error(actual, exact) <= (1e-5 if precision == "FLOAT32" else 2 * relative_error(rounded, exact))


@pytest.mark.parametrize("precision", ["FLOAT32", "BFLOAT16"])
@pytest.mark.parametrize("name", LARGE)
def test_the_largest_image_fits_the_declared_activations(computing, tmp_path, name, precision):
    processor = dict(LARGE[name])
    save(replace(VARIANTS[name], images=VARIANTS[name].images | processor.pop("images"), processor=processor), tmp_path)
    vision = Vision(computing.waggle, tmp_path)

    with vision.tower(GPU, precision) as tower:
        # cuBLAS takes its workspace in the first call.
        tower.infer(vision.java.inputs(photo(16, 16)))
        computing.log.take()
        tower.infer(vision.java.inputs(photo(192, 192)))
        (call,) = computing.log.take().of("infer").calls

    declared = 4 * vision.java.activations()
    assert declared / 4 <= call.peak_bytes - call.allocated_bytes <= declared
