"""Whole runs against the same updates written with diffusers, PEFT and PyTorch, on Waggle's noise."""

import io
import json
import shutil
import sys
from pathlib import Path

import datasets
import numpy as np
import pyarrow.parquet as parquet
import pytest
import torch
from peft import PeftModel
from PIL import Image
from safetensors.torch import load_file
from torch.distributions import Normal, kl_divergence

from diffusion.bridge import relative_error
from diffusion.reference import Reference
from support.cli import SPARK, Row, from_jsonl
from support.slices import sliced

PROMPT, GUIDANCE, GROUP, STEPS, NOISE, BETA = "a red cat", 2, 3, 3, 0.7, 0.5
# With a large epsilon, Adam's update is proportional to the gradient instead of its sign.
OPTIMIZER = {"learning-rate": 0.01, "epsilon": 1, "clip-norm": 1000, "schedule": {"shape": "constant", "warm-up": 0}}


def train(waggle, folder: Path, model: Row, task: Row, phase: Row) -> Path:
    engine = {"precision": "float32", "threads-per-lane": 1, "micro-batch-tokens": 64}
    recipe = {
        "seed": 5,
        "models": {"policy": model},
        "task": task,
        "engine": engine,
        "checkpoints": {"every": 1, "keep-last": 2},
        "phases": [{**phase, "optimizer": OPTIMIZER}],
    }
    (folder / "recipe.yaml").write_text(json.dumps(recipe))
    waggle("train", folder / "recipe.yaml", "--run", folder / "run", *SPARK)
    return folder / "run"


def flat(reference: Reference) -> torch.Tensor:
    return torch.nn.utils.parameters_to_vector(reference.denoiser.parameters()).detach()


def assert_same_update(waggle, run: Path, trained: Reference, initial: Reference) -> None:
    waggle("export", run, "--out", run.parent / "exported")
    exported = Reference(run.parent / "exported")
    assert relative_error(flat(exported) - flat(initial), flat(trained) - flat(initial)) < 2e-3


def policy_gradient_loss(bridge, policy: Reference, initial: Reference, step: int, rewards: torch.Tensor) -> torch.Tensor:
    """Samples a group, checks its rewards, and returns Flow-GRPO's loss at a ratio of 1, with steps weighted by their noise."""
    seeds = [bridge.seed(5, "rollout", step, 0, 0, sample) for sample in range(GROUP)]
    advantages = (rewards - rewards.mean()) / (rewards.std() + 1e-4)
    latents, trained = bridge.noise(policy.shape, seeds, "initial"), []
    for index in range(STEPS):
        mean, std = policy.transition(STEPS, index, latents, PROMPT, NOISE)
        with torch.no_grad():
            anchor, _ = initial.transition(STEPS, index, latents, PROMPT, NOISE)
            latents = mean + std * bridge.noise(policy.shape, seeds, index)
        if index < STEPS - 1:
            logp = Normal(mean, std).log_prob(latents).flatten(1).mean(1)
            divergence = kl_divergence(Normal(mean, std), Normal(anchor, std)).flatten(1).mean(1)
            trained.append((std, logp - logp.detach(), divergence))
    torch.testing.assert_close(policy.decode(latents).flatten(1).mean(1), rewards, rtol=0, atol=1e-3)
    stds, log_ratios, divergences = map(torch.stack, zip(*trained, strict=True))
    weights = stds[:, None] / stds.mean()
    return (BETA * weights * divergences - advantages * (weights * log_ratios).exp()).mean()


def flow_grpo(steps: int) -> Row:
    sampler = {"type": "sde", "steps": STEPS, "noise": NOISE}
    keys = {"problems": 1, "allocator": GROUP, "sampler": sampler, "objective": {"kl-coefficient": BETA}}
    return {"type": "flow-grpo", "steps": steps, "rewards": {"light": "brightness"}, **keys}


@pytest.mark.parametrize("name", sliced(["ddim", "sd1", "sd3.5"], "sd1"))
def test_flow_grpo(name, pipelines, bridge, waggle, tmp_path):
    policy, initial = Reference(pipelines(name), GUIDANCE), Reference(pipelines(name), GUIDANCE)
    model = {"path": str(pipelines(name)), "prompts": {"type": "guided", "scale": GUIDANCE} if policy.is_conditional else "plain"}
    run = train(waggle, tmp_path, model, {"type": "prompts", "prompts": [PROMPT], "held-out": 0}, flow_grpo(2))

    optimizer = torch.optim.Adam(policy.denoiser.parameters(), lr=0.01, eps=1)
    for step, logged in enumerate(from_jsonl((run / "metrics.jsonl").read_text()), 1):
        rewards = parquet.read_table(run / "rollouts" / f"step={step:06}").sort_by("sample")["reward"].to_pylist()
        optimizer.zero_grad()
        policy_gradient_loss(bridge, policy, initial, step, torch.tensor(rewards)).backward()
        norm = torch.nn.utils.clip_grad_norm_(policy.denoiser.parameters(), 1000)
        assert logged["grad_norm"] == pytest.approx(norm.item(), rel=1e-3)
        optimizer.step()
    assert_same_update(waggle, run, policy, initial)


@pytest.mark.parametrize(("name", "column"), [("sd2", "image.bytes"), ("sd3", "binary")])
def test_denoising_loss_on_a_dataset_with_an_image_column(name, column, pipelines, bridge, waggle, tmp_path):
    image = Image.fromarray(np.random.default_rng(0).integers(0, 256, (16, 16, 3), dtype=np.uint8))
    image.save(file := io.BytesIO(), "PNG")
    datasets.Dataset.from_dict({"text": [PROMPT], "image": [image], "binary": [file.getvalue()]}).to_parquet(
        tmp_path / "train.parquet"
    )
    model = {"path": str(pipelines(name)), "prompts": {"type": "guided", "scale": 1}}
    task = {"path": str(tmp_path / "train.parquet"), "held-out": 0, "columns": {"prompt": "text", "completion": column}}
    run = train(waggle, tmp_path, model, task, {"type": "sft", "steps": 1, "batch-size": 1})

    policy, initial, seed = Reference(pipelines(name)), Reference(pipelines(name)), bridge.seed(5, "demonstration", 0, "noise")
    with torch.no_grad():
        clean = policy.encode(
            torch.tensor(np.array(image)).permute(2, 0, 1)[None] / 255, bridge.noise(policy.shape, [seed], "latent")
        )
    noise, level = bridge.noise(policy.shape, [seed], 0), torch.tensor(seed.at("level").at(0).uniform())
    if policy.is_flow:
        sigma = 3 * level / (1 + 2 * level)
        time, latents, target = 1000 * sigma, (1 - sigma) * clean + sigma * noise, noise - clean
    else:
        time, scheduler = (1000 * level).long(), policy.pipeline.scheduler
        latents, target = scheduler.add_noise(clean, noise, time), scheduler.get_velocity(clean, noise, time)
    loss = torch.nn.functional.mse_loss(policy.predict(latents, time, PROMPT), target)
    loss.backward()
    torch.optim.Adam(policy.denoiser.parameters(), lr=0.01, eps=1).step()

    assert json.loads((run / "metrics.jsonl").read_text())["loss"] == pytest.approx(loss.item(), rel=1e-4)
    assert_same_update(waggle, run, policy, initial)


@pytest.mark.parametrize("name", ["sd1", "sd3"])
def test_peft_and_diffusers_open_the_adapter_and_agree_with_its_export(name, pipelines, waggle, tmp_path):
    model = {"path": str(pipelines(name)), "adapter": {"type": "lora", "rank": 2, "targets": ["to_q", "to_v", "to_out.0"]}}
    run = train(waggle, tmp_path, model, {"type": "prompts", "prompts": [PROMPT], "held-out": 0}, flow_grpo(2))
    waggle("export", run, "--out", tmp_path / "exported")

    adapted, initial = Reference(pipelines(name)), Reference(pipelines(name))
    adapted.denoiser = PeftModel.from_pretrained(adapted.denoiser, run / "checkpoints/step-000002/policy").merge_and_unload()
    assert relative_error(flat(Reference(tmp_path / "exported")) - flat(initial), flat(adapted) - flat(initial)) < 2e-3

    waggle("export", run, "--out", tmp_path / "alone", "--adapter-only")
    for file in ("adapter_config.json", "adapter_model.safetensors"):
        assert (tmp_path / "alone" / file).read_bytes() == (run / "checkpoints/step-000002/policy" / file).read_bytes()
    loaded = Reference(pipelines(name))
    loaded.pipeline.load_lora_weights(tmp_path / "alone")
    loaded.pipeline.fuse_lora()
    loaded.pipeline.unload_lora_weights()
    assert relative_error(flat(loaded) - flat(initial), flat(adapted) - flat(initial)) < 2e-3

    waggle("export", run, "--out", tmp_path / "half", "--dtype", "float16")
    waggle("export", tmp_path / "half", "--out", tmp_path / "kept", "--dtype", "base")
    assert json.loads((tmp_path / "kept/text_encoder/config.json").read_text())["dtype"] == "float16"
    for file in (tmp_path / "exported").glob("*/*.safetensors"):
        exact, kept = load_file(file), load_file(tmp_path / "kept" / file.parent.name / file.name)
        assert kept.keys() == exact.keys()
        for key, tensor in exact.items():
            nearest = tensor.half()
            # A merged matrix is rounded stochastically, so to the nearest value or to the one on the other side.
            beyond = torch.nextafter(nearest, torch.where(tensor > nearest, torch.inf, -torch.inf).half())
            is_merged = key.endswith((".to_q.weight", ".to_v.weight", ".to_out.0.weight")) and file.parent.name != "vae"
            expected = torch.where(kept[key] == beyond, beyond, nearest) if is_merged else nearest
            torch.testing.assert_close(kept[key], expected, rtol=0, atol=0)


def test_python_reward_receives_the_images_of_the_outputs_table(pipelines, waggle, tmp_path):
    (tmp_path / "red.py").write_text("def red(images, **_):\n    return [image.getpixel((1, 2))[0] for image in images]\n")
    rewards = {"red": {"type": "python", "file": str(tmp_path / "red.py"), "function": "red", "executable": sys.executable}}
    task = {"type": "prompts", "held-out": 0}
    run = train(waggle, tmp_path, {"path": str(pipelines("ddpm"))}, task, {**flow_grpo(1), "rewards": rewards})

    outputs, samples = [parquet.read_table(run / table).sort_by("sample").to_pylist() for table in ("outputs", "rollouts")]
    assert [Image.open(io.BytesIO(row["content"])).getpixel((1, 2))[0] for row in outputs] == [row["reward"] for row in samples]


def test_a_pipeline_whose_scheduler_is_replaced_resumes_to_the_same_bits(pipelines, waggle, tmp_path):
    base = shutil.copytree(pipelines("sd1"), tmp_path / "base")
    for file in (base / "model_index.json", base / "scheduler/scheduler_config.json"):
        file.write_text(file.read_text().replace("DDIMScheduler", "PNDMScheduler"))
    run = train(waggle, tmp_path, {"path": str(base)}, {"type": "prompts", "prompts": [PROMPT], "held-out": 0}, flow_grpo(2))
    weights = run / "checkpoints/step-000002/policy/unet/diffusion_pytorch_model.safetensors"
    expected = weights.read_bytes()
    shutil.rmtree(run / "checkpoints/step-000002")

    assert "resuming after step 1" in waggle("train", "--resume", run, *SPARK)
    assert weights.read_bytes() == expected


def test_a_reward_receives_the_metadata_of_an_image_folder(pipelines, waggle, tmp_path):
    (folder := tmp_path / "images").mkdir()
    Image.new("RGB", (8, 8)).save(folder / "a.png")
    (folder / "metadata.jsonl").write_text(json.dumps({"file_name": "a.png", "text": PROMPT, "weight": 2, "answer": "0.5"}))
    (tmp_path / "w.py").write_text(
        "def w(images, weight, answer, **_):\n    return [int(weight[0]) + float(answer[0])] * len(images)\n"
    )
    rewards = {"w": {"type": "trl", "file": str(tmp_path / "w.py"), "function": "w", "executable": sys.executable}}
    task = {"type": "image-folder", "path": str(folder), "held-out": 0}

    run = train(waggle, tmp_path, {"path": str(pipelines("ddpm"))}, task, {**flow_grpo(1), "rewards": rewards})

    assert json.loads((run / "metrics.jsonl").read_text())["reward/w"] == 2.5
