"""Times sampling and a DDPO update beside diffusers', and compares peak memory. Needs diffusers and an idle machine.

Each side runs in a process of its own, on all cores. Exits with 1 if Waggle is slower or needs more memory.
"""

import argparse
import json
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

LAUNCHER = Path(__file__).parents[2] / "waggle"
BATCH_SIZE = 8


def summary(sampling: list[float], training: list[float], peak_bytes: float) -> dict[str, float]:
    """Leaves out the first step, which includes startup costs."""
    seconds = {"sampling": statistics.median(sampling[1:]), "training": statistics.median(training[1:])}
    return {**seconds, "peak_gib": peak_bytes / 2**30}


def time_waggle(options: argparse.Namespace) -> dict[str, float]:
    phase = {"type": "ddpo", "steps": options.steps + 1, "problems": 1, "allocator": options.images, "mini-batches": 1}
    recipe = {
        "models": {"policy": options.model},
        "task": {"type": "prompts", "held-out": 0},
        "rewards": "brightness",
        # A 32 x 32 image counts 256 tokens.
        "engine": {"precision": "float32", "slots": BATCH_SIZE, "micro-batch-tokens": 256 * BATCH_SIZE},
        "phases": [{**phase, "sampler": {"steps": options.denoising_steps}}],
    }
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "recipe.yaml").write_text(json.dumps(recipe))
        subprocess.run([options.launcher, "train", "recipe.yaml", "--run", "run"], cwd=folder, check=True, stdout=sys.stderr)
        rows = [json.loads(line) for line in Path(folder, "run/metrics.jsonl").read_text().splitlines()]
    training = [row["time/gradient"] + row["time/update"] for row in rows]
    return summary([row["time/rollout"] for row in rows], training, max(row["memory/peak_rss"] for row in rows))


def time_diffusers(options: argparse.Namespace) -> dict[str, float]:
    import torch
    from diffusers import DDIMPipeline

    pipeline = DDIMPipeline.from_pretrained(options.model)
    unet, scheduler = pipeline.unet, pipeline.scheduler
    scheduler.set_timesteps(options.denoising_steps)
    optimizer = torch.optim.AdamW(unet.parameters(), 1e-6, fused=True)
    sampling, training = [], []
    for _ in range(options.steps + 1):
        start = time.perf_counter()
        path = [torch.randn(options.images, unet.config.in_channels, unet.config.sample_size, unet.config.sample_size)]
        with torch.inference_mode():
            for timestep in scheduler.timesteps:
                path.append(scheduler.step(unet(path[-1], timestep).sample, timestep, path[-1], eta=1).prev_sample)
        sampled = time.perf_counter()
        # The last step has no noise and is not trained. The loss has the cost of DDPO's, not its value.
        for timestep, before, after in zip(scheduler.timesteps[:-1], path, path[1:], strict=False):
            latents = before.clone()
            mean = scheduler.step(unet(latents, timestep).sample, timestep, latents).prev_sample
            (mean - after).square().mean().backward()
        torch.nn.utils.clip_grad_norm_(unet.parameters(), 1)
        optimizer.step()
        optimizer.zero_grad()
        sampling.append(sampled - start)
        training.append(time.perf_counter() - sampled)
    return summary(sampling, training, 1024 * resource.getrusage(resource.RUSAGE_SELF).ru_maxrss)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--model", default="google/ddpm-cifar10-32")
    parser.add_argument("--images", type=int, default=BATCH_SIZE)
    parser.add_argument("--denoising-steps", type=int, default=4)
    parser.add_argument("--steps", type=int, default=3)
    parser.add_argument("--launcher", default=LAUNCHER)
    options = parser.parse_args()
    ours = time_waggle(options)
    with ProcessPoolExecutor(1) as pool:
        theirs = pool.submit(time_diffusers, options).result()
    print(json.dumps({"waggle": ours, "diffusers": theirs, "ratio": {key: ours[key] / theirs[key] for key in ours}}))
    return int(any(ours[key] > theirs[key] for key in ours))


if __name__ == "__main__":
    sys.exit(main())
