"""Generated Stable Diffusion folders against diffusers: the schedulers' steps, and images on import and after export."""

import json
import sys
from pathlib import Path
from unittest.mock import patch

import diffusers
import pytest
import torch
from hypothesis import example, given
from hypothesis import strategies as st

from differential.batches import batches
from differential.diffusers_folders import EXACT, NETWORKS, QUIRKS, Config, Folder, folders, schedulers
from diffusion.bridge import Bridge, pixels
from support.differences import intended

PROMPT = "Red  <Cat-toy>'s <v> hat!"
OUTDATED = {"_class_name": "DDIMScheduler", "beta_schedule": "scaled_linear", "beta_start": 0.00085, "beta_end": 0.012}

pytestmark = pytest.mark.filterwarnings("ignore::FutureWarning", "ignore::DeprecationWarning")


@pytest.fixture(autouse=True)
def _no_unused_timesteps(monkeypatch: pytest.MonkeyPatch) -> None:
    """These constructors interpolate a thousand timesteps one by one. DDIM replaces both, and takes only their betas."""
    for solver in (diffusers.KDPM2DiscreteScheduler, diffusers.KDPM2AncestralDiscreteScheduler):
        monkeypatch.setattr(solver, "set_timesteps", lambda self, *_: setattr(self, "sigmas", torch.empty(0)))


@intended("ddim-replaces-solvers")
def replacement(own: diffusers.SchedulerMixin, stored: Config) -> diffusers.DDIMScheduler:
    """Returns DDIM on the betas of another solver."""
    keys = {key: own.config[key] for key in ("num_train_timesteps", "beta_start", "beta_end", "beta_schedule", "trained_betas")}
    spacing = {"timestep_spacing": "trailing"} if stored.get("timestep_spacing") == "linspace" else {}
    return diffusers.DDIMScheduler.from_config(
        {"clip_sample": False, **stored, **spacing}, trained_betas=type(own)(**keys).betas.tolist()
    )


def constant_noise(scheduler: diffusers.SchedulerMixin, noise: torch.Tensor):
    return patch.object(sys.modules[type(scheduler).__module__], "randn_tensor", lambda *_, **__: noise, create=True)


@batches(20)
@given(st.lists(st.tuples(schedulers(), st.integers(1, 50)), min_size=10, max_size=10))
def test_steps_equal_those_of_diffusers(waggle, cases):
    """Calls the scheduler directly, with a pipeline that replaces none of its settings."""
    root = waggle.jvm.org.waggle
    latent, prediction, noise = torch.tensor([[[0.3, -2.0]], [[-0.6, 0.8]], [[1.0, -0.5]]])
    floats = [waggle.array(waggle.jvm.float, values[0].tolist()) for values in (latent, prediction)]
    for config, steps in cases:
        expected = getattr(diffusers, config["_class_name"]).from_config(config)
        if config["_class_name"] not in EXACT:
            expected = replacement(expected, config)
        expected.set_timesteps(steps)
        node = root.common.storage.Json.parse(json.dumps({key: value for key, value in config.items() if value != float("-inf")}))
        read = root.common.architecture.ConfigNode(node, "config")
        root.flow.schedule.BetaScheduler.replaceSolver(read)
        scheduler = root.flow.schedule.BetaScheduler.of(read, "DDPMPipeline")
        levels = list(scheduler.levels(steps))

        # With some numbers of steps, a rounding error gives diffusers' trailing timesteps a last one of -1.
        assert [level.time() for level in levels[:-1]] == expected.timesteps.tolist()[:steps], config
        for step in sorted({0, steps // 2, steps - 1}):
            expected.set_timesteps(steps)
            with constant_noise(expected, noise):
                following = expected.step(prediction, expected.timesteps[step], latent, return_dict=False)[0]
            move = scheduler.usual(levels[step], scheduler.reached(levels[step], levels[step + 1], steps))
            actual = torch.tensor([list(move.mean(*floats))]) + move.std() * noise
            assert actual[0].tolist() == pytest.approx(following[0].tolist(), rel=1e-3, abs=2e-4), (config, steps, step)


def image(pipeline: diffusers.DiffusionPipeline, folder: Path, bridge: Bridge, steps: int, guidance: float) -> torch.Tensor:
    """Returns the image that diffusers makes of Waggle's noise, [channels, height, width]."""
    if type(pipeline.scheduler).__name__ not in EXACT:
        stored = json.loads((folder / "scheduler/scheduler_config.json").read_text())
        ddim = replacement(pipeline.scheduler, stored)
        pipeline = diffusers.StableDiffusionPipeline(**{**pipeline.components, "scheduler": ddim}, requires_safety_checker=False)
    pipeline.set_progress_bar_config(disable=True)
    shape, seeds = (4, *[pipeline.unet.config.sample_size] * 2), [bridge.seed(0, "generate", 0, 0)]
    draws = (bridge.noise(shape, seeds, step) for step in range(steps))
    with patch.object(
        sys.modules[type(pipeline.scheduler).__module__], "randn_tensor", lambda *_, **__: next(draws), create=True
    ):
        options = {"num_inference_steps": steps, "guidance_scale": guidance, "output_type": "pt"}
        return pipeline(PROMPT, latents=bridge.noise(shape, seeds, "initial"), **options).images[0]


@batches(16)
@example(Folder(OUTDATED, False, True, None, ["unet"], False, "0.7.2", {"declared_float16", "old_tensor_names"}), 2, 0.0)
@example(
    Folder(
        {**OUTDATED, "timestep_spacing": "linspace"}, True, False, "fp16", ["unet", "text_encoder"], True, "0.9.0", set(QUIRKS)
    ),
    3,
    7.5,
)
@example(
    Folder(
        {"_class_name": "DPMSolverMultistepScheduler", "lambda_min_clipped": float("-inf")},
        False,
        True,
        "bf16",
        list(NETWORKS),
        False,
        "0.30.0",
        set(),
        has_added_token=True,
    ),
    3,
    0.5,
)
@given(folders, st.integers(2, 4), st.sampled_from([7.5, 2.0, 1.0, 0.5, 0.0]))
def test_images_equal_those_of_diffusers_on_import_and_after_export(waggle, tmp_path_factory, folder, steps, guidance):
    path, bridge = tmp_path_factory.mktemp("diffusers"), Bridge(waggle)
    model = folder.write(path / "model")
    with intended("diffusers-variant-and-dtype"):
        pipeline = diffusers.DiffusionPipeline.from_pretrained(model, variant=folder.variant, dtype=torch.float32)
    expected = image(pipeline, model, bridge, steps, guidance)

    waggle("generate", model, PROMPT, f"--max-tokens={steps}", f"--guidance-scale={guidance}", "--out", path / "images")
    waggle("export", model, "--out", path / "export")

    assert expected.std() > 0.02
    torch.testing.assert_close(pixels(path / "images/00000.png"), expected, rtol=0, atol=0.6 / 255)
    exported = diffusers.DiffusionPipeline.from_pretrained(path / "export")
    assert type(exported.scheduler).__name__ in EXACT
    torch.testing.assert_close(image(exported, path / "export", bridge, steps, guidance), expected, rtol=0, atol=1e-4)
