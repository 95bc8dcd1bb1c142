"""What a TRL script is told before its first step, and which of TRL's imports and names work."""

import dataclasses
import functools
import json
import shutil
import subprocess
import sys
import types
from pathlib import Path

import pytest
import torch
import trl.rewards
import waggle
import waggle.trl
from peft import LoraConfig, PeftModel, get_peft_model
from transformers import AutoConfig, AutoModelForCausalLM, AutoModelForSequenceClassification
from waggle.trl import (
    DPOConfig,
    DPOTrainer,
    GRPOConfig,
    GRPOTrainer,
    RewardTrainer,
    SFTConfig,
    SFTTrainer,
    _conventions,
    _former,
    _libraries,
)

pytestmark = pytest.mark.usefixtures("spark")

BASE = str(Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base")
TEXTS = [{"text": f"{n} and one is {n + 1}"} for n in range(4)]
FAST = {"max_steps": 1, "per_device_train_batch_size": 4, "learning_rate": 1e-2, "bf16": False}
SIZES = {"vocab_size": 32, "hidden_size": 16, "num_hidden_layers": 1, "num_attention_heads": 2}


def folder_with(folder, **keys):
    """Writes the base model's config with other values, and no weights."""
    folder.mkdir()
    (folder / "config.json").write_text(json.dumps(json.loads(Path(BASE, "config.json").read_text()) | keys))
    return str(folder)


def refusal(trainer, *arguments, **keys):
    with pytest.raises(waggle.Error) as raised:
        trainer(*arguments, train_dataset=TEXTS, **keys)
    return str(raised.value)


@pytest.mark.slice
def test_the_constructor_refuses_unsupported_models_by_name_and_writes_nothing(tmp_path):
    args = SFTConfig(tmp_path / "out", neftune_noise_alpha=5)
    opt = AutoModelForCausalLM.from_config(AutoConfig.for_model("opt", ffn_dim=32, **SIZES))
    awq = folder_with(tmp_path / "awq", quantization_config={"quant_method": "awq"})
    LoraConfig(base_model_name_or_path=awq).save_pretrained(tmp_path / "adapter")

    message = refusal(SFTTrainer, opt, args)

    assert "model: Cannot read the config of OPTForCausalLM: unsupported model_type: opt (supported: " in message
    assert "neftune_noise_alpha=5" in message
    assert "unsupported hidden_act: relu" in refusal(SFTTrainer, folder_with(tmp_path / "relu", hidden_act="relu"), args)
    assert "unsupported quantization_config: awq" in refusal(SFTTrainer, awq, args)
    assert "unsupported quantization_config: awq" in refusal(SFTTrainer, tmp_path / "adapter", args)
    assert f"reward_funcs: Cannot read {awq}/config.json" in refusal(GRPOTrainer, BASE, [len, awq], GRPOConfig(tmp_path / "out"))
    assert not (tmp_path / "out").exists()


def test_a_model_is_refused_without_starting_spark(tmp_path):
    script = """
import sys, pyspark, waggle.trl
waggle.trl.SFTTrainer(sys.argv[1], train_dataset=[])
try:
    waggle.trl.SFTTrainer(sys.argv[2], train_dataset=[])
except waggle.Error as error:
    print(error, pyspark.SparkContext._jvm)
"""
    command = [sys.executable, "-c", script, BASE, folder_with(tmp_path / "opt", model_type="opt")]

    printed = subprocess.run(command, capture_output=True, text=True, check=True).stdout

    assert "opt/config.json: unsupported model_type: opt" in printed
    assert printed.endswith(" None\n")


def test_an_older_transformers_is_refused(monkeypatch):
    monkeypatch.setattr(_libraries, "version", {"transformers": "4.9.2"}.get)

    assert "transformers 4.9.2: the oldest supported release is 4.45" in refusal(SFTTrainer, BASE)


def test_an_object_that_could_not_take_the_trained_weights_is_refused(monkeypatch):
    writer, classifier = AutoModelForCausalLM.from_pretrained(BASE), AutoModelForSequenceClassification.from_pretrained(BASE)

    assert "has no single score" in refusal(RewardTrainer, classifier)
    assert "has no single score" in refusal(RewardTrainer, writer)
    assert "predicts no tokens" in refusal(SFTTrainer, classifier)
    monkeypatch.setattr(_libraries, "version", {"peft": "0.10.0"}.get)
    assert "needs PEFT 0.11 or later" in refusal(SFTTrainer, writer, peft_config={"r": 2})
    assert "its dtype is float64" in refusal(SFTTrainer, writer.double())


def test_a_full_temporary_folder_stops_training_before_it_starts(tmp_path, monkeypatch):
    trainer = SFTTrainer(AutoModelForCausalLM.from_pretrained(BASE), SFTConfig(tmp_path / "out"), train_dataset=TEXTS)
    monkeypatch.setattr(shutil, "disk_usage", lambda folder: types.SimpleNamespace(free=100))

    with pytest.raises(waggle.Error, match=r"Cannot update the model object after training: .*set TMPDIR"):
        trainer.train()

    assert not (tmp_path / "out").exists()


@pytest.mark.filterwarnings("error::waggle.RunWarning")
def test_a_save_that_would_fail_is_announced_before_training(tmp_path):
    model, base = AutoModelForCausalLM.from_pretrained(BASE), shutil.copytree(BASE, tmp_path / "base")
    model.generation_config.temperature = 0.5

    with pytest.raises(waggle.RunWarning, match=r"will fail unless the model's generation_config is corrected: .*temperature"):
        SFTTrainer(model, SFTConfig(tmp_path / "out"), train_dataset=TEXTS).train()
    with pytest.raises(waggle.RunWarning, match="which holds its base model"):
        SFTTrainer(base, SFTConfig(base), train_dataset=TEXTS, peft_config={"r": 2}).train()

    assert not list(tmp_path.glob("*/run"))


@pytest.mark.parametrize("is_object", [False, True])
def test_an_output_dir_may_be_named_like_the_hub_model(is_object, tmp_path, monkeypatch, capsys):
    cached = tmp_path / "cache/models--example--tiny"
    shutil.copytree(BASE, cached / "snapshots" / ("a" * 40))
    (cached / "refs").mkdir()
    (cached / "refs/main").write_text("a" * 40)
    monkeypatch.chdir(tmp_path)
    for name, value in {"HF_HUB_CACHE": str(cached.parent), "HF_HUB_OFFLINE": "1"}.items():
        monkeypatch.setenv(name, value)
        monkeypatch.setattr(f"huggingface_hub.constants.{name}", value)
    model = AutoModelForCausalLM.from_pretrained("example/tiny") if is_object else "example/tiny"
    trainer = SFTTrainer(model, SFTConfig("example/tiny", **FAST), train_dataset=TEXTS, peft_config=LoraConfig())

    trainer.train()
    trainer.save_model()
    trainer.create_model_card()

    assert "Done: tiny, 1 step in" in capsys.readouterr().out
    assert LoraConfig.from_pretrained("example/tiny").base_model_name_or_path == "example/tiny"
    assert any(tensor.any() for name, tensor in trainer.model.named_parameters() if "lora_B" in name)
    assert "base_model: example/tiny\n" in Path("example/tiny/README.md").read_text()


def test_a_short_run_logs_its_reward_and_saves_its_arguments(tmp_path):
    def constant(completions, **columns):
        return [3.0] * len(completions)

    args = GRPOConfig(tmp_path, num_generations=4, max_completion_length=2, hub_token="hf_secret", **FAST)
    trainer = GRPOTrainer(BASE, constant, args, train_dataset=[{"prompt": "Go"}])

    trainer.train()
    trainer.save_model()

    (entry,) = trainer.state.log_history
    assert (entry["reward"], entry["rewards/constant/mean"], "loss" in entry) == (3, 3, False)
    for folder in (tmp_path, tmp_path / "checkpoint-1"):
        saved = torch.load(folder / "training_args.bin", weights_only=False)
        assert (saved.learning_rate, saved.num_generations, saved.hub_token) == (1e-2, 4, "<HUB_TOKEN>")


def test_a_script_that_imported_unsloth_is_told_the_defaults_that_it_left(monkeypatch):
    def told(trainer, *arguments, **keys):
        with pytest.warns(waggle.RunWarning) as raised:
            trainer(BASE, *arguments, train_dataset=TEXTS, **keys)
        (warning,) = raised
        return str(warning.message).partition(", set ")[2].partition(" (see")[0]

    monkeypatch.setitem(sys.modules, "unsloth", types.ModuleType("unsloth"))
    # TRL's own defaults count as chosen once the script has passed them.
    chosen = {"seed": 42, "warmup_ratio": 0.2, "per_device_train_batch_size": 8, "gradient_accumulation_steps": 1}
    assigned = SFTConfig(**chosen)
    assigned.weight_decay = 0.1

    assert told(SFTTrainer, assigned) == "learning_rate=5e-05"
    assert told(SFTTrainer, SFTConfig(**chosen), learning_rate=2e-5) == "weight_decay=0.001"
    assert told(GRPOTrainer, len, GRPOConfig(loss_type="grpo", learning_rate=1e-6, **chosen)) == "weight_decay=0.001, beta=0.001"
    assert "_named" not in vars(assigned)


@pytest.mark.filterwarnings("ignore:num_generations=4 does not divide")
@pytest.mark.parametrize(("accumulation", "is_raised"), [(2, True), (4, False)])
def test_a_script_that_imported_unsloth_is_told_that_it_raised_the_batch_to_a_group(accumulation, is_raised, monkeypatch):
    monkeypatch.setitem(sys.modules, "unsloth", types.ModuleType("unsloth"))
    args = GRPOConfig(per_device_train_batch_size=1, gradient_accumulation_steps=accumulation, num_generations=4)

    with pytest.warns(waggle.RunWarning, match="Unsloth's defaults") as raised:
        GRPOTrainer(BASE, len, args, train_dataset=TEXTS)

    assert any("per_device_train_batch_size=4" in str(warning.message) for warning in raised) == is_raised


def test_a_model_that_unsloth_patched_is_refused_with_its_counterpart(monkeypatch):
    model = AutoModelForCausalLM.from_pretrained(BASE)
    monkeypatch.setattr(type(model).forward, "__module__", "unsloth.models.llama")

    assert "in place of FastLanguageModel, pass the model's name" in refusal(SFTTrainer, model)


def test_submodules_have_waggles_trainers_and_trls_helpers():
    from waggle.trl.rewards import think_format_reward
    from waggle.trl.trainer import grpo_config
    from waggle.trl.trainer.grpo_trainer import GRPOTrainer as FromSubmodule

    assert (FromSubmodule, grpo_config.GRPOConfig) == (GRPOTrainer, GRPOConfig)
    assert think_format_reward is trl.rewards.think_format_reward
    for line, message in [
        ("from waggle.trl import PPOConfig", "waggle.trl has only DPOTrainer, "),
        ("from waggle.trl.trainer.ppo_trainer import PPOTrainer", "waggle.trl has only DPOTrainer, "),
        ("from waggle.trl import nonsense", "cannot import name 'nonsense'"),
        ("from waggle.trl.trainer import nonsense", "cannot import name 'nonsense'"),
    ]:
        with pytest.raises(ImportError, match=message):
            exec(line)


def test_the_parser_leaves_a_shared_flag_to_the_scripts_own_dataclass():
    @dataclasses.dataclass
    class Own:
        max_seq_length: int = 5

    args, own = waggle.trl.TrlParser((SFTConfig, Own)).parse_args_and_config(["--max_seq_length=7", "--seed=3"])

    assert (type(args), args.max_length, args.seed, own) == (SFTConfig, 1024, 3, Own(7))


def test_a_formatting_func_may_take_rows_or_batches():
    def of_batch(batch):
        return [f"{batch['q'][n]} {batch['a'][n]}" for n in range(len(batch["q"]))]

    rows = [{"q": "long question", "a": "yes"}, {"q": "no", "a": "long answer"}]

    for function in (of_batch, lambda row: f"{row['q']} {row['a']}"):
        for ordered in (rows, rows[::-1]):
            assert sorted(map(_former.for_rows(function), ordered)) == ["long question yes", "no long answer"]
    assert _former.for_rows(lambda row: [f"{row['q']}"])(rows[0]) == ["long question"]
    with pytest.raises(KeyError, match="missing"):
        _former.for_rows(lambda row: row["missing"])(rows[0])


@pytest.mark.parametrize(
    "fields",
    [
        {"rpo_alpha": 1.0},
        {"max_completion_length": 0},
        {"reference_free": True},
        {"ref_adapter_name": "other"},
        {"model_adapter_name": "other"},
        {"ref_model_init_kwargs": {"revision": "v1"}},
    ],
)
def test_former_dpo_fields_that_cannot_be_honored_are_refused(fields):
    (line,) = refusal(DPOTrainer, BASE, args=DPOConfig(**fields)).splitlines()[1:]

    assert line.strip().startswith(f"{next(iter(fields))}=")


def adapted(config, is_trained=False):
    model = get_peft_model(AutoModelForCausalLM.from_pretrained(BASE), config)
    for name, tensor in model.named_parameters():
        if is_trained and "lora_B" in name:
            torch.nn.init.ones_(tensor)
    return model


@pytest.mark.parametrize(
    ("release", "trainer", "roles", "expected"),
    [
        ("0.15.2", SFTTrainer, ["text"], "the EOS token is appended"),
        ("0.16.1", SFTTrainer, ["prompt", "completion"], "prompts are not trained on"),
        ("0.19.1", SFTTrainer, ["messages", "completion"], "the header of the assistant's turn"),
        ("0.19.1", SFTTrainer, ["text"], None),
        ("0.19.1", DPOTrainer, ["prompt", "chosen", "rejected"], "a prompt starts with a BOS token only"),
        ("1.21.0", DPOTrainer, ["prompt", "chosen", "rejected"], None),
        (
            "0.14.0",
            functools.partial(GRPOTrainer, reward_funcs=len),
            ["prompt"],
            "per_device_train_batch_size counts completions",
        ),
    ],
)
def test_a_script_is_told_where_its_earlier_trl_would_train_on_other_tokens(
    release, trainer, roles, expected, monkeypatch, capsys
):
    plan = trainer(BASE, train_dataset=TEXTS)._policy.plan
    monkeypatch.setattr(_libraries, "version", {"trl": release}.get)

    _conventions.note_differences(plan, roles)

    notes = capsys.readouterr().out.splitlines()
    assert [f"installed TRL {release}, {expected}" in note for note in notes] == ([True] if expected else [])


@pytest.mark.parametrize(
    ("release", "roles", "expected"),
    [
        ("4.45.2", ["text"], "all tokens of an update have the same weight"),
        ("4.55.4", ["text"], "the loss is a mean over predicted tokens"),
        ("4.55.4", ["prompt", "completion"], None),
        ("5.5.3", ["prompt", "completion"], "the gradient is divided by gradient_accumulation_steps only once"),
        ("5.5.4", ["prompt", "completion"], None),
        ("5.11.0", ["text"], None),
    ],
)
def test_a_script_is_told_where_its_earlier_transformers_would_scale_the_loss_otherwise(
    release, roles, expected, monkeypatch, capsys
):
    plan = SFTTrainer(BASE, SFTConfig(gradient_accumulation_steps=2), train_dataset=TEXTS)._policy.plan
    monkeypatch.setattr(_libraries, "version", {"transformers": release}.get)

    _conventions.note_differences(plan, roles)

    notes = capsys.readouterr().out.splitlines()
    assert [f"installed transformers {release}, {expected}" in note for note in notes] == ([True] if expected else [])


@pytest.mark.parametrize("release", ["0.15.2", "1.19.1", trl.__version__])
def test_an_earlier_trl_is_named_in_one_line_although_the_script_has_not_imported_transformers(release, monkeypatch, capsys):
    monkeypatch.setattr(_libraries, "version", {"trl": release}.get)
    monkeypatch.delitem(sys.modules, "transformers")

    GRPOTrainer(BASE, len, train_dataset=TEXTS)

    followed = trl.__version__.rpartition(".")[0]
    note = f"note: TRL {release} is installed, but waggle.trl follows TRL {followed}"
    assert [line.startswith(note) for line in capsys.readouterr().out.splitlines()] == [True] * (release != trl.__version__)


@pytest.mark.parametrize("is_read_by_script", [False, True])
def test_the_note_about_eos_is_printed_if_rows_are_tokenized_before_the_run(is_read_by_script, tmp_path, monkeypatch, capsys):
    trainer = SFTTrainer(BASE, SFTConfig(tmp_path, **FAST), train_dataset=TEXTS)
    pad = trainer.data_collator

    def without_first_label(row):
        return row | {"labels": [-100, -100, *row["labels"][2:]]}

    if is_read_by_script:
        trainer.train_dataset = [without_first_label(row) for row in trainer.train_dataset]
    else:
        trainer.data_collator = lambda rows: pad([without_first_label(row) for row in rows])
    monkeypatch.setattr(_libraries, "version", {"trl": "0.15.2"}.get)

    trainer.train()

    assert capsys.readouterr().out.count("installed TRL 0.15.2, the EOS token is appended") == 1


@pytest.mark.parametrize("is_trained", [False, True])
def test_a_script_is_told_that_its_earlier_trl_would_compare_a_trained_adapter_with_the_base(is_trained, monkeypatch, capsys):
    plan = GRPOTrainer(adapted(LoraConfig(), is_trained), len, GRPOConfig(beta=0.1), train_dataset=TEXTS)._policy.plan
    monkeypatch.setattr(_libraries, "version", {"trl": "0.19.1"}.get)

    _conventions.note_differences(plan, ["prompt"])

    assert ("the reference is the model with its initial adapter" in capsys.readouterr().out) == is_trained


def test_a_new_adapter_may_be_passed_together_with_its_config():
    config = LoraConfig(r=2)
    model = adapted(config)

    assert SFTTrainer(model, train_dataset=TEXTS, peft_config=config).model is model
    assert "has an adapter already" in refusal(SFTTrainer, model, peft_config=LoraConfig(r=4))
    assert "has an adapter already" in refusal(SFTTrainer, adapted(config, is_trained=True), peft_config=config)


@pytest.mark.filterwarnings("ignore:Model has `tie_word_embeddings")
@pytest.mark.parametrize("layer", ["lm_head", "embed_tokens"])
def test_the_constructor_refuses_lora_on_the_head_or_the_embeddings_and_names_modules_to_save(layer):
    def config():
        return LoraConfig(target_modules=["q_proj", layer])

    remedy = (
        f"LoRA cannot adapt {layer}; remove that from target_modules, and to train it in full, set modules_to_save=['{layer}']"
    )
    loaded = AutoModelForCausalLM.from_pretrained(BASE)

    assert f"model: {remedy}" in refusal(SFTTrainer, adapted(config()))
    assert f"peft_config: {remedy}" in refusal(SFTTrainer, loaded, peft_config=config())
    assert f"peft_config: {remedy}" in refusal(DPOTrainer, BASE, peft_config={"target_modules": f".*(q_proj|{layer})"})
    model = adapted(LoraConfig(modules_to_save=[layer]))
    assert SFTTrainer(model, train_dataset=TEXTS).model is model


def test_an_adapter_that_peft_rounded_to_the_bases_dtype_may_be_the_reference(tmp_path):
    adapted(LoraConfig()).save_pretrained(tmp_path)
    model = PeftModel.from_pretrained(AutoModelForCausalLM.from_pretrained(BASE, dtype="bfloat16"), tmp_path, is_trainable=True)
    model.load_adapter(str(tmp_path), "reference")
    copies = [tensor.data for name, tensor in model.named_parameters() if "lora_A.reference" in name]
    for tensor in copies:
        tensor.copy_(tensor.bfloat16())
    args = DPOConfig(ref_adapter_name="reference")

    assert DPOTrainer(model, args=args, train_dataset=TEXTS).model is model
    copies[0].add_(0.01)
    assert "must name a copy of the trained adapter" in refusal(DPOTrainer, model, args=args)


def test_model_init_kwargs_change_the_model_that_is_trained(tmp_path):
    args = SFTConfig(tmp_path, model_init_kwargs={"rms_norm_eps": 0.5}, **FAST)
    trainer = SFTTrainer(BASE, args, train_dataset=TEXTS)
    batch = trainer.data_collator(trainer.train_dataset)
    changed, stored = (
        AutoModelForCausalLM.from_pretrained(BASE, **keys)(**batch).loss.item() for keys in (args.model_init_kwargs, {})
    )

    loss = trainer.train().training_loss
    trainer.save_model()

    assert loss == pytest.approx(changed, abs=1e-5)
    assert loss != pytest.approx(stored, abs=1e-3)
    assert AutoConfig.from_pretrained(tmp_path).rms_norm_eps == trainer.model.config.rms_norm_eps == 0.5


def test_ignore_data_skip_is_refused_only_when_a_run_is_resumed(tmp_path):
    trainer = SFTTrainer(BASE, SFTConfig(tmp_path, ignore_data_skip=True), train_dataset=TEXTS)

    with pytest.raises(waggle.Error, match="ignore_data_skip=True: a resumed run continues its data"):
        trainer.train(resume_from_checkpoint=True)


def test_a_dataset_of_pytorch_is_refused_in_the_constructor_with_its_counterpart():
    with pytest.raises(waggle.Error, match=r"train_dataset: rows are stored before training.*range\(len\(dataset\)\)"):
        SFTTrainer(BASE, train_dataset=torch.utils.data.Subset(TEXTS, [0, 1]))


def test_a_part_of_trls_training_loop_is_missing_with_a_reason():
    for owner in (SFTTrainer, SFTTrainer(BASE, train_dataset=TEXTS)):
        with pytest.raises(AttributeError, match=r"SFTTrainer of waggle\.trl has no attribute 'compute_loss'.*runs in the JVM"):
            owner.compute_loss  # noqa: B018
