"""Rewards and callbacks see the same calls and the same weights under `trl` and under `waggle.trl`."""

import copy
import threading
from collections import defaultdict

import pytest
import torch
import trl
import waggle.trl
from peft import LoraConfig, PeftModel, get_peft_model, get_peft_model_state_dict
from safetensors.torch import load_file
from transformers import AutoModelForCausalLM, BitsAndBytesConfig, TrainerCallback

from differential import trl_script as script

pytestmark = pytest.mark.usefixtures("spark")

TOKENS = torch.tensor([[5, 6, 7]])


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return str(script.save_model(tmp_path_factory.mktemp("model")))


def recording_trainer(library, folder, output):
    """Returns a trainer, the calls of its rewards, and the loss that its model had on TOKENS in each call of one of them."""
    model, calls, losses, level = AutoModelForCausalLM.from_pretrained(folder), [], [], {"now": 0}

    def record(name, trainer_state, log_extra, log_metric, **keywords):
        is_main = threading.current_thread() is threading.main_thread()
        calls.append((name, is_main, trainer_state.global_step, len(trainer_state.log_history), level["now"], keywords))
        log_extra(name, keywords["index"])
        log_metric(f"{name}_calls", len(calls))

    async def waiting(**keywords):
        record("waiting", **keywords)
        return [1.0 if index % 2 else None for index in keywords["index"]]

    def odd_tokens(**keywords):
        record("odd_tokens", **keywords)
        return [float(sum(token % 2 for token in ids)) for ids in keywords["completion_ids"]]

    def likely(**keywords):
        record("likely", **keywords)
        with torch.inference_mode():
            losses.append(model(TOKENS, labels=TOKENS).loss.item())
        return [0.0] * len(keywords["prompts"])

    class Curriculum(TrainerCallback):
        def on_step_begin(self, args, state, control, **_):
            level["now"] += 1

    fields = {"per_device_train_batch_size": 8, "per_device_eval_batch_size": 8, "num_generations": 4, "max_completion_length": 6}
    fields |= {"num_train_epochs": 1, "shuffle_dataset": False, "eval_strategy": "epoch", "gradient_checkpointing": False}
    # TRL shuffles the held-out rows, so they are equal.
    arguments = {"reward_funcs": [waiting, odd_tokens, likely], "eval_dataset": script.table("GRPO", [5] * 4)}
    return script.trainer(library, "GRPO", output, fields, model=model, callbacks=[Curriculum], **arguments), calls, losses


def test_rewards_get_the_calls_and_the_weights_of_trl(folder, tmp_path):
    ours, our_calls, our_losses = recording_trainer(waggle.trl, folder, tmp_path)
    ours.train()
    ours.evaluate()
    theirs, their_calls, their_losses = recording_trainer(trl, folder, tmp_path)
    # TRL is given the completions that Waggle sampled.
    sampled = iter(keywords["completion_ids"] for name, *_, keywords in our_calls if name == "likely")
    theirs._generate_single_turn = lambda *_: (next(sampled), None, None)
    theirs.train()
    theirs.evaluate()

    assert len(our_calls) == 3 * (2 + 2 + 2)
    assert our_calls == their_calls
    assert our_losses == pytest.approx(their_losses, abs=1e-4)
    assert min(abs(our_losses[1] - our_losses[0]), abs(our_losses[2] - our_losses[1])) > 1e-3
    for name in ("reward", "rewards/waiting/mean", "likely_calls", "eval_reward", "eval_likely_calls"):
        mine, expected = ([entry[name] for entry in one.state.log_history if name in entry] for one in (ours, theirs))
        assert mine
        assert mine == pytest.approx(expected), name
    assert [row.extra["likely"] for row in ours.spark_model.rollouts.orderBy("step", "group_id").collect()][::4] == list("0123")


@pytest.mark.parametrize(
    ("given", "lora"), [("name", False), ("name", True), ("object", False), ("object", True), ("peft", True)]
)
def test_a_callback_sees_the_weights_of_its_steps_checkpoint(given, lora, folder, tmp_path):
    own = folder if given == "name" else script.load("SFT", folder, lora=given == "peft")
    seen = defaultdict(dict)

    class Watching(TrainerCallback):
        """Each step uses the model in another way first."""

        def on_step_end(self, args, state, control, model, **_):
            step = state.global_step
            if step == 1:
                with torch.inference_mode():
                    seen[step]["logits"] = (model if given == "name" else own)(TOKENS).logits
            elif step == 2:
                model.save_pretrained(tmp_path / "saved")
            elif step == 3:
                seen[step]["sum"] = sum(one.double().sum().item() for one in trainer.model.parameters() if one.requires_grad)
            assert isinstance(model, PeftModel) == lora
            seen[step]["weights"] = copy.deepcopy(get_peft_model_state_dict(model) if lora else model.state_dict())
            seen[step]["tokens"] = model.generate(TOKENS, max_new_tokens=3, do_sample=False)

    config = LoraConfig(r=4) if lora and given != "peft" else None
    fields = {"save_steps": 1, "per_device_train_batch_size": script.PROMPTS}
    trainer = script.trainer(waggle.trl, "SFT", tmp_path, fields, model=own, peft_config=config, callbacks=[Watching])
    trainer.train()

    file, output = "adapter_model.safetensors" if lora else "model.safetensors", tmp_path / "waggle.trl"
    saved = {step: load_file(output / f"checkpoint-{step}" / file) for step in (1, 2, 3)}
    for step, weights in saved.items():
        torch.testing.assert_close(seen[step]["weights"], weights, rtol=0, atol=0)
    first = AutoModelForCausalLM.from_pretrained(output / "checkpoint-1")
    torch.testing.assert_close(seen[1]["logits"], first(TOKENS).logits)
    assert seen[1]["tokens"].equal(first.generate(TOKENS, max_new_tokens=3, do_sample=False))
    torch.testing.assert_close(load_file(tmp_path / "saved" / file), saved[2], rtol=0, atol=0)
    assert seen[3]["sum"] == pytest.approx(sum(one.double().sum().item() for one in saved[3].values()), abs=1e-9)
    assert not (output / "run/current-weights").exists()


def test_a_reward_runs_the_current_adapter_on_a_4_bit_model(folder, tmp_path, monkeypatch):
    # With bfloat16 instructions, bitsandbytes repacks the weights, and fails on rows that are shorter than a block.
    monkeypatch.setattr("bitsandbytes.nn.modules.has_avx512bf16", lambda: False)
    nf4 = BitsAndBytesConfig(load_in_4bit=True, bnb_4bit_quant_type="nf4")
    model = get_peft_model(AutoModelForCausalLM.from_pretrained(folder, quantization_config=nf4), LoraConfig(r=4))
    seen = []

    def odd_tokens(completion_ids, **_):
        with torch.no_grad():
            seen.append(model(TOKENS).logits)
            # This freezes the adapter for a while, which is no change.
            with model.disable_adapter():
                model(TOKENS)
        return [float(sum(token % 2 for token in ids)) for ids in completion_ids]

    fields = {"per_device_train_batch_size": 16, "num_generations": 4, "max_completion_length": 6, "save_steps": 1}
    script.trainer(waggle.trl, "GRPO", tmp_path, fields, model=model, reward_funcs=odd_tokens).train()

    assert len(seen) == 3
    for step in (1, 2):
        base = AutoModelForCausalLM.from_pretrained(folder, quantization_config=nf4)
        with torch.no_grad():
            expected = PeftModel.from_pretrained(base, tmp_path / f"waggle.trl/checkpoint-{step}")(TOKENS).logits
        torch.testing.assert_close(seen[step], expected)
        assert not seen[step].equal(seen[step - 1])


def test_an_unused_model_costs_nothing_and_a_changed_one_stops_the_run(folder, tmp_path):
    written = []

    class Freezing(TrainerCallback):
        def on_step_end(self, args, state, control, model, **_):
            written.append((tmp_path / "waggle.trl/run/current-weights").exists())
            if state.global_step == 2:
                model.lm_head.weight.requires_grad = False

    fields = {"save_steps": 1, "per_device_train_batch_size": script.PROMPTS}
    trainer = script.trainer(
        waggle.trl, "SFT", tmp_path, fields, model=script.load("SFT", folder, lora=False), callbacks=[Freezing]
    )
    with pytest.raises(waggle.Error, match="changed, froze or unfroze weights of the model object"):
        trainer.train()

    assert written == [False, False]
    assert trainer.state.global_step == 2
