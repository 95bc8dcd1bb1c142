"""TRL's trainers on Spark: replace `from trl import ...` by `from waggle.trl import ...`."""

from waggle.trl._configs import DPOConfig, GRPOConfig, RewardConfig, RLOOConfig, SFTConfig

__all__ = ["DPOConfig", "GRPOConfig", "RLOOConfig", "RewardConfig", "SFTConfig"]
