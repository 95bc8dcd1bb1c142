"""A pipeline of diffusers, taken apart into the steps that training needs."""

from pathlib import Path

import diffusers
import torch
from torch import Tensor


def load(folder: Path | str) -> diffusers.DiffusionPipeline:
    index = diffusers.DiffusionPipeline.load_config(folder)
    absent = {name: None for name, component in index.items() if component == [None, None]}
    pipeline = diffusers.DiffusionPipeline.from_pretrained(folder, **absent)
    pipeline.set_progress_bar_config(disable=True)
    return pipeline


class Reference:
    """Guidance is ignored by an unconditional model."""

    def __init__(self, folder: Path | str, guidance: float = 1) -> None:
        self.pipeline, self.guidance = load(folder), guidance
        self.is_flow = hasattr(self.pipeline, "transformer")
        self.is_conditional = hasattr(self.pipeline, "tokenizer")
        self.denoiser = self.pipeline.transformer if self.is_flow else self.pipeline.unet
        config = self.denoiser.config
        self.shape = (config.in_channels, config.sample_size, config.sample_size)

    def predict(self, latents: Tensor, time: Tensor, prompt: str) -> Tensor:
        prediction = self._unguided(latents, time, prompt)
        if self.guidance == 1 or not self.is_conditional:
            return prediction
        negative = self._unguided(latents, time, "")
        return negative + self.guidance * (prediction - negative)

    def _unguided(self, latents: Tensor, time: Tensor, prompt: str) -> Tensor:
        times, count = time.expand(len(latents)), len(latents)
        if not self.is_conditional:
            return self.denoiser(latents, times).sample
        if not self.is_flow:
            with torch.no_grad():
                hidden, _ = self.pipeline.encode_prompt(prompt, "cpu", count, False)
            return self.denoiser(latents, times, hidden).sample
        with torch.no_grad():
            hidden, _, pooled, _ = self.pipeline.encode_prompt(prompt, None, None, "cpu", count, False)
        return self.denoiser(
            hidden_states=latents, encoder_hidden_states=hidden, pooled_projections=pooled, timestep=times
        ).sample

    def scheduler(self, steps: int) -> diffusers.SchedulerMixin:
        own = self.pipeline.scheduler
        scheduler = own if self.is_flow else diffusers.DDIMScheduler.from_config(own.config)
        scheduler.set_timesteps(steps)
        return scheduler

    def transition(self, steps: int, step: int, latents: Tensor, prompt: str, noise: float) -> tuple[Tensor, Tensor]:
        """Returns the mean and standard deviation of DDIM with eta, or of Flow-GRPO's SDE (arXiv:2505.05470, equation 9)."""
        scheduler = self.scheduler(steps)
        time = scheduler.timesteps[step]
        prediction = self.predict(latents, time, prompt)
        if not self.is_flow:
            mean, shifted = [
                scheduler.step(prediction, time, latents, eta=noise, variance_noise=torch.full_like(latents, value)).prev_sample
                for value in (0, 1)
            ]
            return mean, (shifted - mean).mean().detach()
        sigma, following = scheduler.sigmas[step : step + 2]
        variance = noise**2 * sigma / (1 - (following if step == 0 else sigma))
        drift = prediction + variance / (2 * sigma) * (latents + (1 - sigma) * prediction)
        return latents + drift * (following - sigma), (variance * (sigma - following)).sqrt()

    def decode(self, latents: Tensor) -> Tensor:
        """Returns images in [0, 1]."""
        if self.is_conditional:
            vae = self.pipeline.vae
            latents = vae.decode(latents / vae.config.scaling_factor + (vae.config.shift_factor or 0)).sample
        return (latents / 2 + 0.5).clamp(0, 1)

    def encode(self, images: Tensor, noise: Tensor) -> Tensor:
        """Returns a sample of the latents of images in [0, 1]."""
        if not self.is_conditional:
            return 2 * images - 1
        vae = self.pipeline.vae
        posterior = vae.encode(2 * images - 1).latent_dist
        return (posterior.mean + posterior.std * noise - (vae.config.shift_factor or 0)) * vae.config.scaling_factor
