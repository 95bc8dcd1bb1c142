"""Frozen layers, modules_to_save, layers_to_transform and LoRA's dropout train through `waggle.trl` as through `trl`."""

import json
import re
import shutil
from pathlib import Path

import pytest
import torch
import trl
import waggle.trl
from peft import LoraConfig, PeftModel, get_peft_model
from safetensors.torch import load_file

from differential import trl_script as script
from differential.test_trl_training import assert_same_losses, logged

pytestmark = pytest.mark.usefixtures("spark")

WEIGHTS = "adapter_model.safetensors"
SHORT = {"max_steps": 2, "eval_strategy": "no", "save_steps": 1, "lr_scheduler_type": "constant"}


@pytest.fixture(scope="module")
def model(tmp_path_factory):
    return str(script.save_model(tmp_path_factory.mktemp("trainable")))


def adapted(folder, **options):
    config = LoraConfig(r=4, lora_alpha=16, target_modules=["q_proj", "v_proj", "down_proj"], task_type="CAUSAL_LM", **options)
    return get_peft_model(script.load("SFT", folder, False), config)


def trained(method, model, output, fields, **arguments):
    trainer = script.offline(waggle.trl, method, model, output, fields, **arguments)
    trainer.train()
    return trainer


def saved(trainer, step):
    folder = Path(trainer.args.output_dir, f"checkpoint-{step}")
    return json.loads((folder / "adapter_config.json").read_text()), load_file(folder / WEIGHTS)


def frozen_in_part(folder):
    model = script.load("SFT", folder, False)
    for part in (model.model.embed_tokens, model.model.layers[0].self_attn.k_proj, model.model.layers[0].mlp):
        part.requires_grad_(False)
    return model


def with_saved_modules_and_a_frozen_factor(folder):
    model = adapted(folder, modules_to_save=["embed_tokens", "lm_head"], layers_to_transform=[0])
    model.base_model.model.model.layers[0].self_attn.v_proj.lora_A.requires_grad_(False)
    return model


@pytest.mark.parametrize("make", [frozen_in_part, with_saved_modules_and_a_frozen_factor])
def test_only_what_requires_a_gradient_is_trained(make, model, tmp_path):
    ours, theirs = (script.offline(library, "SFT", make(model), tmp_path, {"weight_decay": 5.0}) for library in (waggle.trl, trl))
    before = {name: tensor.clone() for name, tensor in ours.model.named_parameters()}
    ours.train()
    theirs.train()

    assert_same_losses(ours, theirs)
    for name, tensor in ours.model.named_parameters():
        assert tensor.equal(before[name]) != tensor.requires_grad, name


def test_a_peft_config_trains_and_saves_its_modules_and_layers_in_rl(model, tmp_path, capfd):
    config = LoraConfig(r=4, target_modules=["v_proj"], layers_to_transform=0, modules_to_save=["lm_head"], lora_dropout=0.5)
    fields = {"max_steps": 2, "per_device_train_batch_size": 8, "num_generations": 4, "max_completion_length": 4, "beta": 0.1}

    def odd_tokens(completion_ids, **_):
        return [float(sum(token % 2 for token in ids)) for ids in completion_ids]

    trainer = script.trainer(waggle.trl, "GRPO", tmp_path, fields, model=model, reward_funcs=odd_tokens, peft_config=config)
    trainer.train()

    assert "LoRA dropout is off in RL" in "".join(capfd.readouterr())
    # With dropout, or with a reference that shared the trained head, these would not hold.
    assert logged(trainer, "kl")[0] == 0 < logged(trainer, "kl")[1]
    written, weights = saved(trainer, 2)
    theirs = get_peft_model(script.load("SFT", model, False), config)
    theirs.save_pretrained(tmp_path / "peft")
    assert weights.keys() == load_file(tmp_path / "peft" / WEIGHTS).keys()
    assert (written["lora_dropout"], written["layers_to_transform"], written["modules_to_save"]) == (0.5, [0], ["lm_head"])
    assert not trainer.model.get_output_embeddings().weight.equal(theirs.get_output_embeddings().weight)


def test_dropout_changes_training_but_not_evaluation_and_resumes_bitwise(model, tmp_path):
    def run(name, rate, **settings):
        fields = SHORT | {
            "eval_on_start": True,
            "eval_strategy": "epoch",
            "strict": True,
            "use_cpu": False,
            "recipe_settings": settings,
        }
        return trained("SFT", adapted(model, lora_dropout=rate, init_lora_weights=False), tmp_path / name, fields)

    plain, dropped = run("plain", 0), run("dropped", 0.5)
    split = run("split", 0.5, **{"engine.lanes": 3, "engine.micro-batch-tokens": 8, "engine.gradient-checkpointing": False})
    config, weights = saved(dropped, 2)
    dropped.train(resume_from_checkpoint=str(Path(dropped.args.output_dir, "checkpoint-1")))

    assert config["lora_dropout"] == 0.5
    assert logged(dropped, "eval_loss")[0] == logged(plain, "eval_loss")[0]
    assert logged(split, "loss")[0] != pytest.approx(logged(plain, "loss")[0], abs=1e-3)
    assert logged(split, "grad_norm") == pytest.approx(logged(dropped, "grad_norm"), rel=1e-4)
    torch.testing.assert_close(saved(dropped, 2)[1], weights, rtol=0, atol=0)


@pytest.mark.parametrize("is_disabled", [True, False])
def test_dpo_has_dropout_only_without_disable_dropout(is_disabled, model, tmp_path):
    """The reference is the initial adapter without dropout, so only dropout can make the first margin differ from 0."""
    policy = adapted(model, lora_dropout=0.5, init_lora_weights=False)
    trainer = trained("DPO", policy, tmp_path, SHORT | {"max_steps": 1, "disable_dropout": is_disabled})

    assert (logged(trainer, "rewards/margins")[0] == 0) == is_disabled
    assert saved(trainer, 1)[0]["lora_dropout"] == 0.5


def test_the_trained_model_object_has_no_active_dropout(model, tmp_path):
    trainer = trained("DPO", str(model), tmp_path, {}, peft_config=LoraConfig(r=4, lora_dropout=0.5))
    tokens = torch.tensor([[1, 2, 3]])

    assert torch.equal(trainer.model(tokens).logits, trainer.model(tokens).logits)


def test_a_run_that_began_without_dropout_continues_without(model, tmp_path):
    """Earlier releases stored the settings of a rate of 0 for any lora_dropout."""
    weights = saved(trained("SFT", model, tmp_path, SHORT, peft_config={"r": 4}), 2)[1]
    trainer = script.offline(waggle.trl, "SFT", model, tmp_path, SHORT, peft_config={"r": 4, "lora_dropout": 0.5})

    with pytest.warns(UserWarning, match="the run began without dropout"):
        trainer.train(resume_from_checkpoint=str(Path(trainer.args.output_dir, "checkpoint-1")))

    torch.testing.assert_close(saved(trainer, 2)[1], weights, rtol=0, atol=0)


def test_a_run_that_padded_an_adapter_to_all_layers_resumes(model, tmp_path):
    """Earlier releases padded the layers outside layers_to_transform with zeros, as this one pads exclude_modules."""
    deep = script.load("SFT", model, False)
    deep.config.num_hidden_layers, deep.config.layer_types = 2, None
    type(deep)(type(deep.config)(**deep.config.to_dict())).save_pretrained(tmp_path / "base")
    waggle.trl.SFTTrainer(model, train_dataset=[]).processing_class.save_pretrained(tmp_path / "base")
    adapted(tmp_path / "base", layers_to_transform=[1]).save_pretrained(tmp_path / "adapter")
    file = tmp_path / "adapter/adapter_config.json"
    narrow = file.read_text()
    file.write_text(json.dumps(json.loads(narrow) | {"layers_to_transform": None, "exclude_modules": r".*\.0\..*"}))
    rows = [{"text": word} for word in script.WORDS]
    keys = {"model": str(tmp_path / "adapter"), "steps": 2, "batch_size": 2, "bf16": False, "warmup_steps": 0, "save_steps": 1}
    waggle.Sft(**keys, save_total_limit=2).fit(rows, tmp_path / "run")
    last = tmp_path / "run/checkpoints/step-000002"
    weights = (last / "policy" / WEIGHTS).read_bytes()
    shutil.rmtree(last)
    assert last.with_name("step-000001").exists()
    file.write_text(narrow)

    waggle.resume(tmp_path / "run")

    assert (last / "policy" / WEIGHTS).read_bytes() == weights


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        (
            {"settings": {"models.policy.frozen": ["layers.7"]}},
            "Invalid models.policy.frozen: layers.7 (must be a part of the name",
        ),
        ({"frozen": ["*"]}, "(must leave a parameter to train)"),
        ({"lora": {"layers_to_transform": [7]}}, "adapter.layers: 7 (must be a layer that has a target"),
        ({"lora": {"modules_to_save": ["mlp"]}}, "it selects the linear layer model.layers.0.mlp.gate_proj"),
        ({"lora": {"lora_dropout": 1}}, "(must be in [0, 1))"),
    ],
)
def test_a_setting_that_does_not_fit_the_model_is_refused(keys, message, model, tmp_path):
    with pytest.raises(waggle.Error, match=re.escape(message)):
        waggle.Sft(model=model, steps=1, batch_size=2, **keys).fit([{"text": word} for word in script.WORDS], tmp_path / "run")


def test_an_adapter_that_was_loaded_for_inference_is_refused(model, tmp_path):
    adapted(model).save_pretrained(tmp_path / "adapter")
    loaded = PeftModel.from_pretrained(script.load("SFT", model, False), tmp_path / "adapter")

    with pytest.raises(waggle.Error, match="is_trainable=True"):
        trained("SFT", loaded, tmp_path, SHORT)
