"""Given a tower's output, each decoder that reads images gives transformers' log-probabilities and gradients."""

import json
import shutil
from contextlib import closing

import numpy as np
import pytest
import torch
from peft import PeftModel
from safetensors.torch import load_file, save_file
from transformers.models.qwen3_vl.modeling_qwen3_vl import BaseModelOutputWithDeepstackFeatures

from architectures.assertions import ROUNDING
from architectures.generate import TOLERANCE, load
from architectures.image_rows import READERS, Family, Image, ImageEngine
from architectures.test_adapters import TEXT_LAYERS, save_adapter
from support.cli import Row

LOGP_TOLERANCE = 1e-4
STEPS = 4


def image_inputs(model: torch.nn.Module, ids: list[int], images: list[Image]) -> Row:
    """Returns what a processor and a tower would pass. The model derives positions and masks from that by itself."""
    shown = [image for token in ids for image in images if image.ids[0] == token]
    if not shown:
        return {}
    rows, types = [torch.from_numpy(image.rows) for image in shown], (torch.tensor([ids]) < 0).long()
    if model.config.model_type.startswith("qwen"):
        deep = [[each[:, stage] for each in rows] for stage in range(1, rows[0].shape[1])]
        features = BaseModelOutputWithDeepstackFeatures(pooler_output=[each[:, 0] for each in rows], deepstack_features=deep)
        merged = model.config.vision_config.spatial_merge_size
        grids = torch.tensor([[1, merged * image.grid[0], merged * image.grid[1]] for image in shown])
        return {"mm_encoder_outputs": {"image": features}, "image_grid_thw": grids, "mm_token_type_ids": types}
    inputs = {"mm_encoder_outputs": {"image": BaseModelOutputWithDeepstackFeatures(pooler_output=torch.cat(rows))}}
    return inputs | ({"token_type_ids": types} if model.config.model_type == "gemma3" else {})


def logp(
    model: torch.nn.Module, prompt: list[int], completion: list[int], images: list[Image], **changes: object
) -> torch.Tensor:
    """Returns the log-probabilities of a completion's tokens, with 0 for those of images."""
    model.config.image_token_id = placeholder = model.config.text_config.vocab_size - 1
    ids = torch.tensor(prompt + completion)
    tokens = ids.masked_fill(ids < 0, placeholder)
    logits = model(input_ids=tokens[None], use_cache=False, **image_inputs(model, ids.tolist(), images) | changes).logits[0]
    return (logits[:-1].log_softmax(-1).gather(1, tokens[1:, None])[:, 0] * (ids[1:] >= 0))[len(prompt) - 1 :]


def scores(model: torch.nn.Module, families: list[Family], images: list[Image]) -> torch.Tensor:
    return torch.cat([logp(model, one.prompt, completion, images) for one in families for completion in one.completions])


def assert_agree(engine: ImageEngine, model: torch.nn.Module) -> None:
    """Compares scoring, gradients, and decoding after a prefill and after an append."""
    images, families = engine.show()
    expected = scores(model.eval(), families, images)
    (-expected.mean()).backward()
    errors = {"scoring": np.abs(engine.scores() - expected.detach().numpy()).max()}
    for label, prefilled in (("prefill", None), ("append", 1)):
        errors[label] = max(
            np.abs(logp(model, one.prompt, [token for token, _ in steps], images).detach().numpy() - [p for _, p in steps]).max()
            for one, steps in zip(families, engine.continued(prefilled, STEPS), strict=True)
        )
    actual = engine.mean_gradients()
    gradients = {key.replace(".default", ""): one.grad.numpy() for key, one in model.named_parameters() if one.grad is not None}
    assert actual.keys() == gradients.keys()
    deviations = {key: np.abs(actual[key] - gradient.ravel()).max() for key, gradient in gradients.items()}
    print({key: f"{error:.1e}" for key, error in (errors | {"gradients": max(deviations.values())}).items()})
    assert max(errors.values()) < LOGP_TOLERANCE, errors
    for key, gradient in gradients.items():
        assert deviations[key] <= np.clip(TOLERANCE * np.abs(gradient).max(), ROUNDING, TOLERANCE), key


@pytest.mark.parametrize("name", READERS)
def test_the_whole_decoder_agrees(waggle, name, folder):
    with closing(ImageEngine(waggle, folder)) as engine:
        assert_agree(engine, load(name, folder))


@pytest.mark.parametrize(("name", "quantization"), list(zip(READERS, ["none", "nf4"] * 3, strict=True)))
def test_an_adapter_agrees_with_gradient_checkpointing(waggle, name, quantization, folder, tmp_path):
    model = save_adapter(name, folder, tmp_path, quantization, target_modules=TEXT_LAYERS)

    with closing(ImageEngine(waggle, tmp_path, quantization, checkpointing=True)) as engine:
        assert_agree(engine, model)


@pytest.mark.parametrize("name", READERS[2:])
def test_the_positions_and_mask_of_text_would_show(waggle, name, folder):
    model = load(name, folder)
    with closing(ImageEngine(waggle, folder)) as engine:
        images, (_, (prompt, [completion, _]), *_) = engine.show()
    as_text = {"token_type_ids": None} if "gemma" in name else {"position_ids": torch.arange(len(prompt + completion))[None]}

    difference = logp(model, prompt, completion, images) - logp(model, prompt, completion, images, **as_text)

    assert difference.abs().max() > 10 * LOGP_TOLERANCE


@pytest.mark.filterwarnings("error:.*missing adapter keys")
@pytest.mark.parametrize("name", READERS[:4])
def test_exports_read_images_in_transformers_and_peft(waggle, name, folder, tmp_path):
    model = save_adapter(name, folder, tmp_path / "adapter", target_modules=TEXT_LAYERS)
    with closing(ImageEngine(waggle, folder)) as engine:
        images, families = engine.show()

    note = "note: load the adapter with PEFT's AutoPeftModel, or its base with AutoModelForImageTextToText\n"
    for out, options, said in (("merged", [], ""), ("alone", ["--adapter-only"], note)):
        code, _, hints = waggle.execute(["export", str(tmp_path / "adapter"), "--out", str(tmp_path / out), *options], b"")
        assert (code, hints) == (0, said)

    expected = scores(model, families[:2], images)
    for exported in (load(name, tmp_path / "merged"), PeftModel.from_pretrained(load(name, folder), tmp_path / "alone")):
        torch.testing.assert_close(scores(exported, families[:2], images), expected, rtol=0, atol=LOGP_TOLERANCE)


@pytest.mark.parametrize("name", ["qwen2.5-vl"])
def test_the_published_layout_of_qwen25_vl_opens_and_exports(waggle, name, folder, tmp_path):
    """Its config.json has no text_config, and its tensors have the names of transformers 4.49."""
    old = shutil.copytree(folder, tmp_path / "old")
    config = json.loads((folder / "config.json").read_text())
    text = config.pop("text_config")
    rope = text.pop("rope_parameters")
    text |= {"rope_theta": rope["rope_theta"], "rope_scaling": {"type": "mrope", "mrope_section": rope["mrope_section"]}}
    del text["layer_types"]
    (old / "config.json").write_text(json.dumps(text | config))
    tensors = load_file(folder / "model.safetensors")
    renamed = {key.replace("model.visual", "visual").replace("language_model.", ""): value for key, value in tensors.items()}
    save_file(renamed, old / "model.safetensors", {"format": "pt"})

    code, _, hints = waggle.execute(["export", str(old), "--out", str(tmp_path / "exported")], b"")

    assert (code, hints) == (0, "")
    torch.testing.assert_close(load(name, tmp_path / "exported").state_dict(), load(name, folder).state_dict(), rtol=0, atol=0)
    with closing(ImageEngine(waggle, old)) as engine:
        assert_agree(engine, load(name, old))
