"""Generates scheduler configurations and Stable Diffusion folders, as current and earlier releases of diffusers wrote them."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import diffusers
import torch
from diffusers.schedulers.scheduling_utils import KarrasDiffusionSchedulers
from hypothesis import strategies as st
from safetensors.torch import load_file, save_file

from diffusion.folders import perturb, stable_diffusion

Config = dict[str, Any]

EXACT = ("DDIMScheduler", "DDPMScheduler", "LCMScheduler")
# The first has another noise process and is refused. The others need SciPy and torchsde; StableDiffusionFolderTest opens them.
NOT_COMPARED = ("EDMEulerScheduler", "LMSDiscreteScheduler", "DPMSolverSDEScheduler")
REPLACED = (*(each.name for each in KarrasDiffusionSchedulers if each.name not in EXACT + NOT_COMPARED), "SASolverScheduler")
OWN_SCHEDULES = {"DDPMScheduler": ["sigmoid", "laplace"], "HeunDiscreteScheduler": ["exp"]}
NETWORKS = ("text_encoder", "unet", "vae")
OLD_ATTENTION = {".to_q.": ".query.", ".to_k.": ".key.", ".to_v.": ".value.", ".to_out.0.": ".proj_attn."}
DTYPES = {"fp16": torch.float16, "bf16": torch.bfloat16}


@st.composite
def schedulers(draw: st.DrawFn) -> Config:
    """Any key may be missing, or be left over from the class that the scheduler was converted from."""
    name = draw(st.sampled_from(EXACT) | st.sampled_from(REPLACED))
    options = {
        "beta_start": st.sampled_from([0.00085, 0.0002]),
        "beta_end": st.sampled_from([0.012, 0.015]),
        "beta_schedule": st.sampled_from([*OWN_SCHEDULES.get(name, []), "scaled_linear", "linear", "squaredcos_cap_v2"]),
        "num_train_timesteps": st.sampled_from([1000, 975]),
        "prediction_type": st.sampled_from(["v_prediction", "epsilon", "sample"]),
        "timestep_spacing": st.sampled_from(["linspace", "trailing", "leading"]),
        "steps_offset": st.integers(0, 1),
        "clip_sample": st.just(False) if name == "LCMScheduler" else st.booleans(),
        "set_alpha_to_one": st.booleans(),
        "rescale_betas_zero_snr": st.booleans(),
        "variance_type": st.sampled_from(["fixed_small", "fixed_small_log"] if name == "DDPMScheduler" else [None]),
        "lambda_min_clipped": st.just(float("-inf")),
        "original_inference_steps": st.sampled_from([50, 60]),
        "timestep_scaling": st.sampled_from([10.0, 0.01]),
    }
    config = {key: draw(values) for key, values in options.items() if draw(st.booleans())}
    if draw(st.integers(0, 7)) == 7:
        config["trained_betas"] = (torch.linspace(0.1, 0.22, config.get("num_train_timesteps", 1000)) ** 3).tolist()
    if config.get("rescale_betas_zero_snr") or config.get("beta_schedule") in ("squaredcos_cap_v2", "laplace", "exp"):
        # Almost no signal is left at the last timestep, where epsilon would only magnify rounding errors.
        config["prediction_type"] = "v_prediction"
    return {"_class_name": name, **config}


@dataclass(frozen=True)
class Folder:
    """A pipeline's folder; `variant` is stored for the networks in `varied`, and is all that the first of them has."""

    scheduler: Config
    is_second: bool
    has_mid_block: bool
    variant: str | None
    varied: list[str]
    is_sharded: bool
    unet_version: str
    quirks: set[str]
    has_added_token: bool = False

    def write(self, path: Path) -> Path:
        torch.manual_seed(0)
        pipeline = stable_diffusion(second=self.is_second)
        # Attention over 64 x 64 latents would take seconds.
        blocks = {"down_block_types": ["DownBlock2D"] * 2, "up_block_types": ["UpBlock2D"] * 2} if self.is_outdated else {}
        middle = {} if self.has_mid_block or self.is_outdated else {"mid_block_type": None}
        pipeline.unet = diffusers.UNet2DConditionModel.from_config({**pipeline.unet.config}, **blocks, **middle)
        for name in NETWORKS:
            perturb(getattr(pipeline, name))
        if self.has_added_token:
            pipeline.tokenizer.add_tokens(["<cat-toy>", "<v>", "<v>_1", "<v>_2"])
            pipeline.text_encoder.resize_token_embeddings(len(pipeline.tokenizer), mean_resizing=False)
        pipeline.save_pretrained(path)
        for name in self.varied:
            self._write_variant(getattr(pipeline, name), path / name)
        (path / "scheduler/scheduler_config.json").write_text(json.dumps(self.scheduler))
        with edited(path / "model_index.json") as index:
            index["scheduler"][1] = self.scheduler["_class_name"]
        with edited(path / "unet/config.json") as unet:
            unet["_diffusers_version"] = self.unet_version
        for quirk in sorted(self.quirks):
            QUIRKS[quirk](path)
        return path

    @property
    def is_outdated(self) -> bool:
        return self.unet_version == "0.7.2"

    def _write_variant(self, network: Any, path: Path) -> None:
        if path.name == self.varied[0] or not self.variant:
            next(path.glob("*.safetensors")).unlink()
        perturb(network)
        size = "8KB" if self.is_sharded else "1GB"
        network.to(DTYPES.get(str(self.variant), torch.float32)).save_pretrained(path, variant=self.variant, max_shard_size=size)


@contextmanager
def edited(file: Path) -> Iterator[Config]:
    config = json.loads(file.read_text())
    yield config
    file.write_text(json.dumps(config))


def other_class_in_scheduler_config(path: Path) -> None:
    with edited(path / "scheduler/scheduler_config.json") as config:
        config["_class_name"] = "PNDMScheduler"


def missing_keys(path: Path) -> None:
    for name, keys in {
        "unet": ["in_channels", "out_channels", "act_fn", "flip_sin_to_cos", "norm_eps", "downsample_padding"],
        "vae": ["scaling_factor", "latent_channels", "layers_per_block", "use_quant_conv", "mid_block_add_attention"],
    }.items():
        with edited(path / name / "config.json") as config:
            for key in keys:
                del config[key]


def values_per_block(path: Path) -> None:
    with edited(path / "unet/config.json") as config:
        config |= {key: [config[key]] * 2 for key in ("layers_per_block", "cross_attention_dim", "only_cross_attention")}


def shifted_vae(path: Path) -> None:
    with edited(path / "vae/config.json") as config:
        config["shift_factor"] = 0.5


def declared_float16(path: Path) -> None:
    with edited(path / "text_encoder/config.json") as config:
        own = config.get("text_config", config)
        del own["dtype"]
        own["torch_dtype"] = "float16"


def config_of_whole_clip(path: Path) -> None:
    with edited(path / "text_encoder/config.json") as config:
        config |= {"text_config": {**config}, "model_type": "clip", "hidden_act": "relu"}


def old_tensor_names(path: Path) -> None:
    if (file := path / "vae/diffusion_pytorch_model.safetensors").exists():
        tensors = load_file(file)
        for new, old in OLD_ATTENTION.items():
            tensors = {name.replace(new, old): tensor.clone() for name, tensor in tensors.items()}
        save_file(tensors, file, {"format": "pt"})
    if (file := path / "text_encoder/model.safetensors").exists():
        tensors = {"text_model." + name.removeprefix("text_model."): tensor.clone() for name, tensor in load_file(file).items()}
        save_file({**tensors, "text_model.embeddings.position_ids": torch.arange(24)[None]}, file, {"format": "pt"})


def slow_tokenizer(path: Path) -> None:
    """As in Stable Diffusion 2, only special_tokens_map.json has the true padding token."""
    folder = path / "tokenizer"
    rules = json.loads((folder / "tokenizer.json").read_text())
    model, added = rules["model"], {token["content"]: token["id"] for token in rules["added_tokens"] if not token["special"]}
    (folder / "added_tokens.json").write_text(json.dumps(added))
    (folder / "tokenizer.json").unlink()
    (folder / "vocab.json").write_text(json.dumps(model["vocab"]))
    (folder / "merges.txt").write_text("#version: 0.2\n" + "".join(" ".join(pair) + "\n" for pair in model["merges"]))
    with edited(folder / "tokenizer_config.json") as config:
        (folder / "special_tokens_map.json").write_text(json.dumps({"pad_token": config["pad_token"]}))
        config["pad_token"] = "<|endoftext|>"


QUIRKS = {
    quirk.__name__: quirk
    for quirk in (
        other_class_in_scheduler_config,
        missing_keys,
        values_per_block,
        shifted_vae,
        declared_float16,
        config_of_whole_clip,
        old_tensor_names,
        slow_tokenizer,
    )
}

folders = st.builds(
    Folder,
    scheduler=schedulers(),
    is_second=st.booleans(),
    has_mid_block=st.booleans(),
    variant=st.sampled_from([None, "fp16", "bf16", "non_ema"]),
    varied=st.lists(st.sampled_from(NETWORKS), min_size=1, unique=True),
    is_sharded=st.booleans(),
    has_added_token=st.booleans(),
    unet_version=st.sampled_from(["0.43.0", "0.9.0.dev0", "0.10.2", "0.7.2"]),
    quirks=st.sets(st.sampled_from(sorted(QUIRKS))),
)
