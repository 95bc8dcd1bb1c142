"""The denoisers and `waggle generate` against diffusers."""

import sys

import diffusers
import pytest
import torch
import transformers
from diffusers.pipelines.stable_diffusion import StableDiffusionSafetyChecker

from diffusion.bridge import pixels, relative_error
from diffusion.folders import PIPELINES, perturb
from diffusion.reference import Reference, load
from support.differences import intended

MODELS = [*PIPELINES, "google/ddpm-cifar10-32"]
PROMPT = "A  Red cat's hat, lit!"
DEFAULT_GUIDANCE = {"sd1": 7.5, "sd2": 7.5, "sd3": 7, "sd3.5": 7}
STEPS = 4


@pytest.mark.parametrize("name", MODELS)
def test_prediction_and_its_gradient(name, pipelines, bridge):
    reference = Reference(pipelines(name), DEFAULT_GUIDANCE.get(name, 1))
    torch.manual_seed(0)
    latent, slope = torch.randn(1, *reference.shape, requires_grad=True), torch.randn(1, *reference.shape)
    expected = reference.predict(latent, torch.tensor(417), PROMPT)
    expected.backward(slope)

    prediction, gradient = bridge.denoise(pipelines(name), PROMPT, latent, 417.0, slope)

    assert relative_error(prediction, expected) < 1e-4
    assert relative_error(gradient, latent.grad) < 1e-4


@pytest.mark.parametrize("name", MODELS)
def test_same_noise_gives_the_same_image(name, pipelines, bridge, waggle, tmp_path, monkeypatch):
    reference = Reference(pipelines(name))
    if reference.pipeline.scheduler.config.get("variance_type") == "fixed_large":
        with intended("ddim-for-few-steps"):
            reference.pipeline = diffusers.DDIMPipeline(reference.denoiser, reference.pipeline.scheduler)
    seeds = [bridge.seed(3, "generate", 0, sample) for sample in range(2)]
    draws = iter(bridge.noise(reference.shape, seeds, key) for key in ["initial", *range(STEPS)])
    for part in (reference.pipeline, reference.pipeline.scheduler):
        monkeypatch.setattr(sys.modules[type(part).__module__], "randn_tensor", lambda *_, **__: next(draws), raising=False)
    settings = {"prompt": PROMPT, "num_images_per_prompt": 2} if reference.is_conditional else {"batch_size": 2}
    expected = torch.tensor(reference.pipeline(**settings, num_inference_steps=STEPS, output_type="np").images)

    waggle("generate", pipelines(name), PROMPT, "--samples=2", f"--max-tokens={STEPS}", "--seed=3", "--out", tmp_path)

    images = torch.stack([pixels(file) for file in sorted(tmp_path.glob("*.png"))]).permute(0, 2, 3, 1)
    assert expected.std() > 0.05
    assert (images - expected).abs().max() < 0.5 / 255 + 1e-4, "more than the rounding to bytes"


@pytest.mark.parametrize("dtype", [torch.float32, torch.float16])
def test_an_export_keeps_the_safety_checker(dtype, pipelines, waggle, tmp_path):
    vision = {"hidden_size": 8, "intermediate_size": 8, "num_hidden_layers": 1, "num_attention_heads": 1}
    config = transformers.CLIPConfig(vision_config={**vision, "image_size": 8, "patch_size": 4}, projection_dim=4)
    perturb(checker := StableDiffusionSafetyChecker(config))
    parts = {"safety_checker": checker.to(dtype), "feature_extractor": transformers.CLIPImageProcessorPil(size=8, crop_size=8)}
    diffusers.StableDiffusionPipeline(**load(pipelines("sd1")).components | parts).save_pretrained(tmp_path / "model")

    waggle("export", tmp_path / "model", "--out", tmp_path / "export")

    exported = load(tmp_path / "export")
    torch.testing.assert_close(exported.safety_checker.state_dict(), checker.float().state_dict(), rtol=0, atol=0)
    assert exported(PROMPT, num_inference_steps=2).nsfw_content_detected is not None


def test_export_of_a_published_model_is_the_same_pipeline(pipelines, waggle, tmp_path):
    published = load(pipelines("google/ddpm-cifar10-32"))

    waggle("export", "google/ddpm-cifar10-32", "--out", tmp_path / "model")

    exported = load(tmp_path / "model")
    torch.testing.assert_close(exported.unet.state_dict(), published.unet.state_dict(), rtol=0, atol=0)
    assert exported.scheduler.config.variance_type == published.scheduler.config.variance_type
