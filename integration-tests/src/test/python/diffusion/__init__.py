"""Diffusion and flow models against diffusers, and image rewards against transformers."""
