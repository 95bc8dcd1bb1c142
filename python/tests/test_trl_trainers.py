"""What a TRL script finds in output_dir and in its model objects after training."""

import itertools
import json
import math
import os
import shutil
import tempfile
import warnings
from pathlib import Path

import pytest
import torch
import waggle
from datasets import Dataset
from peft import AutoPeftModelForCausalLM, LoraConfig, PeftModel, get_peft_model
from safetensors.torch import load_file, save_file
from transformers import AutoModelForCausalLM, AutoModelForSequenceClassification, AutoTokenizer
from waggle.trl import (
    DPOConfig,
    DPOTrainer,
    GRPOConfig,
    GRPOTrainer,
    RewardConfig,
    RewardTrainer,
    SFTConfig,
    SFTTrainer,
    TrainerCallback,
)

pytestmark = pytest.mark.usefixtures("spark")

BASE = str(Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base")
TEXTS = [{"text": f"{n} and one is {n + 1}"} for n in range(4)]
PAIRS = [{"prompt": f"Is {n} small?", "chosen": " yes", "rejected": " no"} for n in range(4)]
FAST = {"max_steps": 1, "per_device_train_batch_size": 4, "learning_rate": 1e-2, "bf16": False, "save_strategy": "no"}


@pytest.mark.slice
def test_checkpoints_resume_and_a_rerun_loses_nothing(tmp_path):
    def trainer(peft_config=None, **keys):
        saving = {"max_steps": 3, "save_strategy": "steps", "save_steps": 1, "save_total_limit": 2}
        args = SFTConfig(tmp_path, model_init_kwargs={"dtype": torch.bfloat16}, **FAST | saving | keys)
        return SFTTrainer(BASE, args, train_dataset=TEXTS, peft_config=peft_config)

    with pytest.raises(waggle.Error, match="has no checkpoint"):
        trainer().train(resume_from_checkpoint=True)
    first = trainer()
    first.save_metrics("train", first.train().metrics)
    first.save_model()
    weights = (tmp_path / "model.safetensors").read_bytes()
    assert sorted(folder.name for folder in tmp_path.glob("checkpoint-*")) == ["checkpoint-2", "checkpoint-3"]
    assert AutoModelForCausalLM.from_pretrained(tmp_path).dtype == torch.bfloat16
    assert json.loads((tmp_path / "all_results.json").read_text())["train_loss"] > 0
    assert first.model.model.norm.weight.equal(load_file(tmp_path / "checkpoint-3/model.safetensors")["model.norm.weight"])

    with pytest.raises(waggle.Error, match="seed was 42, and is now 1"):
        trainer(seed=1).train(resume_from_checkpoint=True)
    second = trainer(allow_warnings=["changed-data-ignored"])
    second.train_dataset = TEXTS[1:]
    with pytest.warns(UserWarning, match="train_dataset is not the one that .* started with"):
        assert second.train(resume_from_checkpoint=tmp_path / "checkpoint-2").global_step == 3
    second.save_model()
    assert (tmp_path / "model.safetensors").read_bytes() == weights

    third = trainer(LoraConfig(), **FAST)
    third.train()
    third.save_model()
    assert [file.name for file in tmp_path.glob("*.safetensors")] == ["adapter_model.safetensors"]
    assert next(tmp_path.glob("replaced-*/model.safetensors")).read_bytes() == weights
    assert sorted(folder.name for folder in tmp_path.glob("run*")) == ["run", "run-2", "run-3"]


@pytest.mark.parametrize("kind", ["KTO", "Distillation"])
def test_kto_and_distillation_resume_to_the_same_weights(kind, tmp_path):
    fields, arguments = FAST | {"max_steps": 3, "save_strategy": "steps", "save_steps": 1}, {"train_dataset": PAIRS}
    if kind == "Distillation":
        teacher = AutoModelForCausalLM.from_pretrained(BASE)
        teacher.model.norm.weight.data *= 2
        fields["max_completion_length"] = 4
        arguments = {"train_dataset": [{"prompt": pair["prompt"]} for pair in PAIRS], "teacher_model": teacher}

    def weights(**start):
        args = getattr(waggle.trl, f"{kind}Config")(tmp_path, **fields)
        trainer = getattr(waggle.trl, f"{kind}Trainer")(BASE, args=args, **arguments)
        trainer.train(**start)
        trainer.save_model()
        return (tmp_path / "model.safetensors").read_bytes()

    whole = weights()

    assert whole != (tmp_path / "checkpoint-1/model.safetensors").read_bytes()
    assert weights(resume_from_checkpoint=tmp_path / "checkpoint-1") == whole


def test_rewards_are_normalized_separately_even_if_one_returns_none(tmp_path):
    def number(completions, **_):
        return [100.0 * place for place in range(len(completions))]

    def sometimes(completions, **_):
        return [None, 1.0, 0.0, None]

    sampling = {"num_generations": 4, "max_completion_length": 4, "multi_objective_aggregation": "normalize_then_sum"}
    trainer = GRPOTrainer(BASE, [number, sometimes], GRPOConfig(tmp_path, **FAST | sampling), [{"prompt": "3 + 4 ="}])

    assert math.isfinite(trainer.train().training_loss)

    # Each reward's z-scores, with the divisor n - 1.
    sums = torch.tensor([-1.5, -0.5, 0.5, 1.5]) / math.sqrt(5 / 3) + torch.tensor([0, 1, -1, 0]) / math.sqrt(2)
    advantages = [row.advantage for row in trainer.spark_model.rollouts.orderBy("sample").collect()]
    assert advantages == pytest.approx((sums / sums.std()).tolist(), abs=1e-3)


def test_a_resumed_script_may_lower_its_memory_use(tmp_path):
    def trainer(**keys):
        return SFTTrainer(
            BASE, SFTConfig(tmp_path, **FAST | {"save_strategy": "steps", "save_steps": 1} | keys), train_dataset=TEXTS
        )

    trainer(max_steps=1).train()
    smaller = trainer(max_steps=2, recipe_settings={"engine.micro-batch-tokens": 16})

    assert smaller.train(resume_from_checkpoint=True).global_step == 2


def test_a_script_that_loads_its_checkpoint_resumes_with_other_intervals(tmp_path):
    def trainer(model, peft_config=None, **keys):
        args = SFTConfig(tmp_path, **FAST | {"max_steps": 4, "save_strategy": "steps", "save_steps": 1} | keys)
        return SFTTrainer(model, args, train_dataset=TEXTS, eval_dataset=TEXTS, peft_config=peft_config)

    def loaded():
        base = AutoModelForCausalLM.from_pretrained(BASE, dtype="float32")
        return PeftModel.from_pretrained(base, tmp_path / "checkpoint-1", is_trainable=True)

    trainer(BASE, LoraConfig(), gradient_checkpointing=False).train()
    undisturbed = load_file(tmp_path / "checkpoint-4/adapter_model.safetensors")
    for step in (2, 3, 4):
        shutil.rmtree(tmp_path / f"checkpoint-{step}")
    rescaled = loaded()
    rescaled.peft_config["default"].lora_alpha *= 2
    with pytest.raises(waggle.Error, match=r"lora was .*, and is now None"):
        trainer(rescaled).train(resume_from_checkpoint=tmp_path / "checkpoint-1")
    second = trainer(loaded(), save_steps=3, save_total_limit=2, eval_strategy="epoch", gradient_checkpointing=True)

    second.train(resume_from_checkpoint=tmp_path / "checkpoint-1")

    torch.testing.assert_close(load_file(tmp_path / "checkpoint-4/adapter_model.safetensors"), undisturbed, rtol=0, atol=0)
    assert sorted(folder.name for folder in tmp_path.glob("run-2/checkpoints/step-*")) == ["step-000003", "step-000004"]
    assert [entry["step"] for entry in second.state.log_history if "eval_loss" in entry] == [2, 3, 4]


@pytest.mark.filterwarnings("error:.*_dataset is not the one")
@pytest.mark.filterwarnings("ignore:The adapter works only with the changed base model")
@pytest.mark.parametrize(("peft_config", "output"), [(None, "new"), (LoraConfig(), "other")])
def test_a_moved_output_dir_resumes(peft_config, output, tmp_path):
    tokenizer = AutoTokenizer.from_pretrained(BASE)
    tokenizer.chat_template = "{{ messages[0].content }}"
    keys = FAST | {"max_steps": 2, "save_strategy": "steps", "save_steps": 1, "model_init_kwargs": {"dtype": "auto"}}
    given = {"peft_config": peft_config, "eval_dataset": PAIRS}
    first = DPOTrainer(BASE, args=DPOConfig(tmp_path / "old", **keys), train_dataset=PAIRS, processing_class=tokenizer, **given)
    first.train()
    (tmp_path / "old").rename(tmp_path / "new")
    (weights,) = (tmp_path / "new/checkpoint-2").glob("*.safetensors")
    undisturbed = weights.read_bytes()
    weights.unlink()
    second = DPOTrainer(BASE, args=DPOConfig(tmp_path / output, **keys), train_dataset=PAIRS[::-1], **given)

    second.train(resume_from_checkpoint=tmp_path / "new/checkpoint-1")

    assert (tmp_path / output / "checkpoint-2" / weights.name).read_bytes() == undisturbed
    assert second.evaluate()["eval_loss"] < math.log(2)


@pytest.mark.parametrize("starts_with_jvm", [True, False])
def test_an_adapter_keeps_its_base_as_the_working_folder_changes(starts_with_jvm, spark, tmp_path, monkeypatch):
    of_jvm = spark._jvm.java.lang.System.getProperty("user.dir")
    with tempfile.TemporaryDirectory(dir=of_jvm) as project:
        base = shutil.copytree(BASE, Path(project, "base"))
        monkeypatch.chdir(of_jvm if starts_with_jvm else project)
        name = os.path.relpath(base)
        trainer = SFTTrainer(name, SFTConfig(tmp_path / "out", **FAST), train_dataset=TEXTS, peft_config=LoraConfig())
        trainer.train()
        monkeypatch.chdir(tmp_path)
        shutil.copytree(BASE, name)

        trainer.save_model("saved")

        assert Path(LoraConfig.from_pretrained("saved").base_model_name_or_path).samefile(base)


@pytest.mark.parametrize("is_rounded_object", [False, True])
def test_a_saved_adapter_refuses_a_base_that_has_changed(is_rounded_object, spark, tmp_path):
    def scale_base():
        file = base / "model.safetensors"
        save_file({name: 1.001 * tensor.float() for name, tensor in load_file(file).items()}, tmp_path / "new", {"format": "pt"})
        (tmp_path / "new").replace(file)

    base, saved = shutil.copytree(BASE, tmp_path / "base"), tmp_path / "saved"
    scale_base()
    kind = AutoModelForSequenceClassification if is_rounded_object else AutoModelForCausalLM
    if is_rounded_object:
        model = kind.from_pretrained(base, num_labels=1, dtype=torch.bfloat16)
        trainer = RewardTrainer(model, RewardConfig(tmp_path / "out", **FAST), train_dataset=PAIRS, peft_config=LoraConfig())
    else:
        trainer = SFTTrainer(str(base), SFTConfig(tmp_path / "out", **FAST), train_dataset=TEXTS, peft_config=LoraConfig())
    trainer.train()
    trainer.save_model(saved)
    fresh = kind.from_pretrained(base, num_labels=1)
    with warnings.catch_warnings():
        warnings.simplefilter("error", UserWarning)
        PeftModel.from_pretrained(fresh, saved)
    opened, rows = waggle.Model.load(saved), spark.sql("SELECT 'One' AS prompt, ' two' AS completion")
    uses = [lambda: waggle.Model.load(saved), lambda: opened.save(tmp_path / "merged")]
    if not is_rounded_object:
        uses.insert(0, lambda: opened.score(rows, reply="completion"))
        assert math.isfinite(uses[0]().first().score)

    scale_base()

    for use in uses:
        with pytest.raises(waggle.Error, match="has other weights than it was trained on"):
            use()


def test_remove_unused_columns_keeps_the_environment_column(tmp_path):
    def kept(completions, environment, **others):
        return [float(name == "maze" and "level" not in others) for name in environment]

    args = GRPOConfig(tmp_path, remove_unused_columns=True, num_generations=4, max_completion_length=2, logging_steps=1, **FAST)
    trainer = GRPOTrainer(BASE, kept, args, train_dataset=[{"prompt": "Go", "environment": "maze", "level": 1}])
    trainer.train()

    assert trainer.state.log_history[0]["reward"] == 1


def test_a_model_object_is_trained_in_place(tmp_path):
    model, reference = (AutoModelForCausalLM.from_pretrained(BASE, dtype="float32") for _ in range(2))
    trainer = DPOTrainer(model, reference, DPOConfig(tmp_path, **FAST), train_dataset=PAIRS, peft_config=LoraConfig())
    tokens = torch.tensor([[5, 6, 7]])

    class Sampling(TrainerCallback):
        def on_train_begin(self, args, state, control, **others):
            assert model(tokens).logits.equal(reference(tokens).logits)
            raise InterruptedError

    trainer.add_callback(Sampling)
    with pytest.raises(InterruptedError):
        trainer.train()
    with pytest.raises(waggle.Error, match="before its first checkpoint"):
        trainer.save_model()
    trainer.remove_callback(Sampling)
    trainer.train()
    trainer.save_model()

    assert not model(tokens).logits.allclose(reference(tokens).logits)
    assert model(tokens).logits.equal(PeftModel.from_pretrained(reference, tmp_path)(tokens).logits)
    trainer.model = trainer.model.merge_and_unload()
    trainer.save_model(tmp_path / "merged")
    assert AutoModelForCausalLM.from_pretrained(tmp_path / "merged")(tokens).logits.allclose(model(tokens).logits, atol=1e-5)


def test_a_model_that_the_script_loaded_from_the_trainer_gets_adapter_and_head(tmp_path):
    trainer = RewardTrainer(BASE, RewardConfig(tmp_path, **FAST), train_dataset=PAIRS, peft_config=LoraConfig())
    model, tokenizer = trainer.model, trainer.processing_class

    def score(text):
        return model(**tokenizer(text + tokenizer.eos_token, return_tensors="pt")).logits.item()

    trainer.train()

    margins = [score(pair["prompt"] + pair["chosen"]) - score(pair["prompt"] + pair["rejected"]) for pair in PAIRS]
    assert trainer.evaluate(PAIRS)["eval_margin"] == pytest.approx(sum(margins) / len(PAIRS), abs=1e-4)


def test_a_changed_reward_model_is_logged_by_the_name_of_its_folder(tmp_path):
    scorer = AutoModelForSequenceClassification.from_pretrained(BASE, num_labels=1)
    args = GRPOConfig(tmp_path, num_generations=4, max_completion_length=2, logging_steps=1, **FAST)
    trainer = GRPOTrainer(BASE, scorer, args, train_dataset=[{"prompt": "1 and one is"}])

    trainer.train()

    assert "rewards/base/mean" in trainer.state.log_history[0]


@pytest.mark.parametrize("form", ["name", "object", "adapter"])
def test_padding_with_the_eos_token_copies_no_weights_and_is_saved(form, tmp_path):
    model, tokenizer = AutoModelForCausalLM.from_pretrained(BASE), AutoTokenizer.from_pretrained(BASE)
    assert tokenizer.pad_token != tokenizer.eos_token
    tokenizer.pad_token, model.config.pad_token_id = tokenizer.eos_token, tokenizer.eos_token_id
    given = get_peft_model(model, LoraConfig()) if form == "adapter" else {"name": BASE, "object": model}[form]
    args = SFTConfig(tmp_path, **FAST | {"save_strategy": "steps"})

    SFTTrainer(given, args, train_dataset=TEXTS, processing_class=tokenizer).train()

    assert not list(tmp_path.glob("inputs/*/model*.safetensors"))
    assert AutoTokenizer.from_pretrained(tmp_path / "checkpoint-1").pad_token == tokenizer.eos_token


def test_a_run_in_a_deleted_folder_reads_its_own_rows(tmp_path):
    model, tokenizer = AutoModelForCausalLM.from_pretrained(BASE), AutoTokenizer.from_pretrained(BASE)
    for row in TEXTS[:2]:
        ids = tokenizer(row["text"] + tokenizer.eos_token, return_tensors="pt").input_ids

        result = SFTTrainer(BASE, SFTConfig(tmp_path / "out", **FAST), train_dataset=[row]).train()

        assert result.training_loss == pytest.approx(model(ids, labels=ids).loss.item(), abs=1e-5)
        shutil.rmtree(tmp_path / "out")


@pytest.mark.filterwarnings("error:The adapter works only")
@pytest.mark.parametrize("is_wrapped", [False, True])
def test_an_adapter_whose_base_was_only_resized_names_the_original_and_loads_without_the_output_folder(is_wrapped, tmp_path):
    tokenizer, base = AutoTokenizer.from_pretrained(BASE), tmp_path / "base"
    model = AutoModelForCausalLM.from_pretrained(BASE)
    model.resize_token_embeddings(len(tokenizer))
    for part in (model, tokenizer):
        part.save_pretrained(base)
    model, lora = AutoModelForCausalLM.from_pretrained(base), LoraConfig(task_type="CAUSAL_LM")
    tokenizer.add_special_tokens({"pad_token": "[PAD]"})
    model.resize_token_embeddings(len(tokenizer), mean_resizing=False)
    given = {"model": get_peft_model(model, lora)} if is_wrapped else {"model": model, "peft_config": lora}
    trainer = SFTTrainer(args=SFTConfig(tmp_path / "out", **FAST), train_dataset=TEXTS, processing_class=tokenizer, **given)
    ids = torch.tensor([[5, tokenizer.pad_token_id, 7]])

    trainer.train()
    trainer.save_model(tmp_path / "adapter")
    trainer.model.save_pretrained(tmp_path / "of-object")
    tokenizer.save_pretrained(tmp_path / "of-object")
    waggle.Model.load(tmp_path / "adapter").save(tmp_path / "merged")
    shutil.rmtree(tmp_path / "out")

    expected = trainer.model(ids).logits
    torch.testing.assert_close(AutoModelForCausalLM.from_pretrained(tmp_path / "merged")(ids).logits, expected)
    for folder in (tmp_path / "adapter", tmp_path / "of-object"):
        assert LoraConfig.from_pretrained(folder).base_model_name_or_path == str(base)
        assert AutoPeftModelForCausalLM.from_pretrained(folder)(ids).logits.equal(expected)


def test_alpacas_way_of_saving_writes_the_trained_model_and_refuses_other_weights(tmp_path):
    trainer = SFTTrainer(BASE, SFTConfig(tmp_path / "out", **FAST), train_dataset=TEXTS)
    trainer.train()
    state = {name: tensor.cpu() for name, tensor in trainer.model.state_dict().items()}

    trainer._save(tmp_path / "saved", state_dict=state)

    torch.testing.assert_close(AutoModelForCausalLM.from_pretrained(tmp_path / "saved").state_dict(), state, rtol=0, atol=0)
    with pytest.raises(waggle.Error, match="Invalid state_dict"):
        trainer._save(tmp_path / "other", state_dict={name: tensor + 1 for name, tensor in state.items()})


def test_the_best_checkpoint_exists_when_none_was_due_and_names_a_changed_base(tmp_path):
    model = AutoModelForCausalLM.from_pretrained(BASE)
    model.resize_token_embeddings(model.config.vocab_size + 1, mean_resizing=False)
    model.model.norm.weight.data += 0.01
    steps = {"max_steps": 2, "per_device_train_batch_size": 1, "gradient_accumulation_steps": 3, "save_strategy": "steps"}
    # The loss falls, so the first step is the best.
    best = {"eval_strategy": "steps", "eval_steps": 1, "metric_for_best_model": "loss", "greater_is_better": True}
    args = SFTConfig(tmp_path, save_total_limit=1, **FAST | steps | best)
    trainer = SFTTrainer(model, args, train_dataset=TEXTS, eval_dataset=TEXTS, peft_config=LoraConfig())

    with pytest.warns(UserWarning, match="works only with the changed base model"):
        trainer.train()

    assert trainer.state.best_model_checkpoint == str(tmp_path / "checkpoint-1")
    resized_again = AutoModelForCausalLM.from_pretrained(BASE)
    resized_again.resize_token_embeddings(model.config.vocab_size, mean_resizing=False)
    assert PeftModel.from_pretrained(resized_again, tmp_path / "checkpoint-1").lm_head.weight.equal(model.lm_head.weight)
    waggle.Model.load(tmp_path / "checkpoint-1").save(tmp_path / "merged")
    assert [entry["epoch"] for entry in trainer.state.log_history[:2]] == [0.75, 1]
    with pytest.raises(waggle.Error, match=r"(?s)Cannot start the run.*training again resets AdamW's moments"):
        trainer.train()
    trainer.save_model(tmp_path / "kept")
    assert PeftModel.from_pretrained(resized_again, tmp_path / "kept")


def test_a_random_transform_stops_a_run_of_several_epochs(tmp_path):
    draws = itertools.count()
    rows = Dataset.from_list(TEXTS).with_transform(lambda batch: {"text": [f"{one} {next(draws)}" for one in batch["text"]]})

    with pytest.raises(waggle.Error, match=r"(?s)Cannot start the run.*random-transform"):
        SFTTrainer(BASE, SFTConfig(tmp_path, **FAST | {"max_steps": 2}), train_dataset=rows).train()
    with pytest.raises(waggle.Error, match=r"(?s)Cannot start the run.*random-transform"):
        waggle.Sft(BASE, passes=2).fit(rows, tmp_path / "estimator")
    SFTTrainer(BASE, SFTConfig(tmp_path, strict=True, **FAST), train_dataset=rows).train()
