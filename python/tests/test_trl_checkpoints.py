"""Training from a checkpoint-N into the output_dir that holds it."""

import shutil
from pathlib import Path

import pytest
from waggle.trl import SFTConfig, SFTTrainer

BASE = str(Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base")
TEXTS = [{"text": f"{n} and one is {n + 1}"} for n in range(4)]
FAST = {"max_steps": 1, "per_device_train_batch_size": 4, "bf16": False, "save_steps": 1}


@pytest.mark.usefixtures("spark")
def test_training_from_a_checkpoint_of_a_clone_keeps_the_earlier_checkpoints(tmp_path):
    def trained(model, peft_config=None, **keys):
        args = SFTConfig(tmp_path, **FAST | keys)
        trainer = SFTTrainer(model, args, train_dataset=TEXTS, eval_dataset=TEXTS, peft_config=peft_config)
        trainer.train()
        return trainer

    trained(BASE, max_steps=2)
    shutil.rmtree(tmp_path / "run")
    earlier = {file: file.read_bytes() for file in tmp_path.glob("checkpoint-*/model.safetensors")}

    best = {"eval_strategy": "steps", "eval_steps": 1, "metric_for_best_model": "loss"}
    adapter = Path(trained(tmp_path / "checkpoint-1", {"r": 2}, **best).state.best_model_checkpoint)
    trained(adapter)

    assert adapter == tmp_path / "checkpoint-01" and (adapter / "adapter_model.safetensors").exists()
    assert len(earlier) == 2 and earlier == {file: file.read_bytes() for file in earlier}
    assert sorted(folder.name for folder in tmp_path.glob("run*")) == ["run-2", "run-3"]
