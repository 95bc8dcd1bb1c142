"""Runs the commands and the recipe of docs/guides/diffusion.md, with few steps."""

import re
import shlex

import torch

from diffusion.bridge import pixels
from diffusion.reference import load
from support.cli import ROOT, SPARK, from_jsonl
from support.published import CIFAR10, download

GUIDE = (ROOT / "docs/guides/diffusion.md").read_text(encoding="utf-8")
QUICK_START, STEERING = re.findall(r"```bash\n(.*?)```", GUIDE.replace("\\\n", ""), re.DOTALL)
SHORT = ["phases.pretraining.steps=2", "phases.flow-grpo.steps=1", "phases.flow-grpo.problems=1", "evaluators={}"]


def arguments(line: str, folder) -> list[str]:
    line = re.sub(r"(?<=--out )(?=\w)|(?=runs/)", f"{folder}/", line).replace("recipes/", f"{ROOT}/recipes/")
    return shlex.split(line)[1:]


def test_diffusers_draws_the_same_digit_from_the_export(waggle, bridge, tmp_path):
    train, generate, export = (arguments(line, tmp_path) for line in QUICK_START.splitlines())
    waggle(*train, *SPARK, *(f"--set={value}" for value in [*SHORT, f"models.policy.path={ROOT}/recipes/models/digits"]))
    waggle(*generate)
    waggle(*export)

    noise = bridge.noise((1, 8, 8), [bridge.seed(0, "generate", 0, 0)], "initial")
    settings = {"latents": noise, "num_inference_steps": 10, "guidance_scale": 1, "output_type": "latent"}
    latent = load(tmp_path / "models/digits")("3", height=64, width=64, **settings).images[0]
    torch.testing.assert_close(pixels(tmp_path / "digits/00000.png"), (latent / 2 + 0.5).clamp(0, 1), rtol=0, atol=0.51 / 255)


def test_steering_counts_its_cost(waggle, tmp_path):
    download(CIFAR10)
    short = STEERING.replace("fk-steering", "'{type: fk-steering, particles: 2, every: 1}' --max-tokens 2")
    (line,) = from_jsonl(waggle(*arguments(short, tmp_path)))

    assert (line["cost/denoiser_calls"], line["cost/reward_calls"]) == (4, 4)
    assert pixels(tmp_path / "images" / line["file_name"]).shape == (3, 32, 32)


def test_the_recipe_is_valid(waggle, pipelines, tmp_path):
    recipe = re.search(r"```yaml\n(.*?)```", GUIDE, re.DOTALL)[1]
    (tmp_path / "my.yaml").write_text(recipe.replace("models/stable-diffusion", str(pipelines("sd1"))))

    assert "negative-prompt: blurry" in waggle("check", tmp_path / "my.yaml")
