"""The loss, sampling and optimizer values that waggle.trl refuses or warns of. The differential suite checks the numbers."""

import json

import pytest
from waggle import _migration
from waggle.trl import _length, _omitted, _sampling, _table
from waggle.trl._configs import CONFIGS


def plan(kind, **fields):
    return _table.translate(kind, CONFIGS[kind](**fields))


@pytest.mark.parametrize(
    ("kind", "fields", "remedy"),
    [
        ("sft", {"loss_type": "dft"}, "nll"),
        ("sft", {"optim": "adafactor"}, "adamw_torch"),
        ("sft", {"lr_scheduler_type": "reduce_lr_on_plateau"}, "linear, cosine"),
        ("sft", {"lr_scheduler_kwargs": {"timescale": 0}, "lr_scheduler_type": "inverse_sqrt"}, "updates above 0"),
        ("sft", {"lr_scheduler_kwargs": {}, "lr_scheduler_type": "cosine_with_min_lr"}, "either min_lr or min_lr_rate"),
        ("sft", {"lr_scheduler_kwargs": {"num_cycles": 3}, "lr_scheduler_type": "cosine_with_restarts"}, "remove num_cycles"),
        ("sft", {"router_aux_loss_coef": 0.01}, "set it to 0"),
        ("dpo", {"loss_type": ["sigmoid", "hinge"]}, "exactly one of"),
        ("dpo", {"ref_model_mixup_alpha": 0, "sync_ref_model": True}, "above 0"),
        ("grpo", {"multi_objective_aggregation": "product"}, "sum_then_normalize, normalize_then_sum"),
        ("grpo", {"loss_type": "vespo"}, "dapo, grpo"),
        ("sft", {"deepspeed": "missing.json"}, "cannot be read"),
        ("sft", {"deepspeed": {"scheduler": {"type": "WarmupLR"}, "train_batch_size": 64}}, "its scheduler, train_batch_size"),
        ("sft", {"deepspeed": {"optimizer": {"type": "Lamb", "params": {"lr": 1}}}}, "optimizer.type, optimizer.params.lr"),
        ("grpo", {"importance_sampling_level": "sequence", "delta": 4}, '"token"'),
        ("grpo", {"entropy_coef": 0.1, "top_entropy_quantile": 0.2}, "either this or"),
        ("rloo", {"generation_kwargs": {"num_beams": 2, "do_sample": True, "top_k": 5}}, "remove num_beams;"),
        ("rloo", {"max_completion_length": None}, "a number of tokens"),
    ],
)
def test_a_value_that_waggle_lacks_gets_one_refusal_with_a_remedy(kind, fields, remedy):
    (refusal,) = plan(kind, **fields).refusals
    assert refusal.startswith(f"{next(iter(fields))}=")
    assert remedy in refusal


def test_a_compact_adamw_is_accepted_silently_and_trains_like_the_default():
    paged, default = plan("sft", optim="paged_adamw_8bit"), plan("sft")
    assert (paged.refusals, paged.ignored) == ([], [])
    assert (paged.keywords, paged.settings) == (default.keywords, default.settings)


def test_a_deepspeed_config_that_only_shards_changes_nothing(tmp_path):
    optimizer = {"type": "AdamW", "params": {"lr": "auto", "betas": [0.9, 0.999]}}
    config = {"zero_optimization": {"stage": 2}, "bf16": {"enabled": "auto"}, "train_batch_size": "auto", "optimizer": optimizer}
    (tmp_path / "zero.json").write_text(json.dumps(config | {"gradient_clipping": 1.0}))

    for given in (config, str(tmp_path / "zero.json")):
        sharded, default = plan("grpo", deepspeed=given), plan("grpo")
        assert (sharded.refusals, sharded.keywords, sharded.settings) == ([], default.keywords, default.settings)
        assert sharded.ignored == ["deepspeed"]


@pytest.mark.parametrize("loss", [{}, {"loss_type": "bnpo"}, {"loss_type": "bnpo", "entropy_coef": 0.1}])
def test_a_run_that_began_with_whole_groups_resumes_with_them(loss):
    whole, split = (
        plan("grpo", per_device_train_batch_size=6, steps_per_generation=2, num_generations=size, **loss).settings
        for size in (3, 4)
    )
    _migration.trl_settings(split, split)
    assert split["phases[0].split-groups"]

    _migration.trl_settings(whole, split)
    assert split == whole


@pytest.mark.parametrize("alpha", [1.0, 0.5])
def test_a_run_that_stored_no_share_for_its_reference_replaces_it_whole(alpha):
    wanted = plan("grpo", beta=0.1, sync_ref_model=True, ref_model_sync_steps=4, ref_model_mixup_alpha=alpha).settings
    stored = wanted | {"phases[0].reference": {"type": "periodic", "every-steps": 4}}

    _migration.trl_settings(stored, wanted)

    assert (stored == wanted) == (alpha == 1)


def test_generation_kwargs_override_the_sampling_fields():
    args = CONFIGS["grpo"](top_k=None, top_p=0.9, generation_kwargs={"top_p": 0.5, "min_new_tokens": 3})
    assert _sampling.settings(args) == {"temperature": 1, "max-tokens": 512, "top-p": 0.5, "min-tokens": 3}


def test_a_models_own_dropout_and_router_loss_are_not_dropped_silently():
    config = {"attention_dropout": 0.0, "resid_pdrop": 0.1, "summary_first_dropout": 0.1, "router_aux_loss_coef": 0.001}
    dropout, router = _omitted.differences(plan("sft"), config, is_adapter=False)
    assert "(resid_pdrop) has no effect" in dropout.message
    assert router.name == "router-loss-not-applied"
    assert [one.name for one in _omitted.differences(plan("sft"), config, is_adapter=True)] == ["setting-without-effect"] * 2
    assert not list(_omitted.differences(plan("dpo", router_aux_loss_coef=0), config, is_adapter=False))


@pytest.mark.parametrize(
    ("kind", "fields", "is_repeated"),
    [
        ("sft", {}, True),
        ("sft", {"num_train_epochs": 1}, False),
        ("sft", {"max_steps": 3}, False),
        ("sft", {"max_steps": 4}, True),
        ("grpo", {"max_steps": 40, "num_iterations": 2}, False),
        ("grpo", {"max_steps": 21}, True),
    ],
)
def test_whether_a_training_repeats_its_twenty_rows(kind, fields, is_repeated):
    assert _length.repeats_rows(plan(kind, **fields), 20) == is_repeated


@pytest.mark.parametrize(
    ("config", "is_reported"),
    [
        ({"model_type": "llama", "pad_token_id": 2, "eos_token_id": 2}, True),
        ({"text_config": {"model_type": "llama", "pad_token_id": 2, "eos_token_id": [1, 2]}}, True),
        ({"model_type": "llama", "pad_token_id": 0, "eos_token_id": 2}, False),
        ({"model_type": "qwen2"}, False),
        ({"model_type": "gpt2", "pad_token_id": 2, "eos_token_id": 2}, False),
    ],
)
def test_an_eos_embedding_that_transformers_would_not_train_is_found(config, is_reported):
    assert _omitted.pads_with_eos(config) == is_reported
