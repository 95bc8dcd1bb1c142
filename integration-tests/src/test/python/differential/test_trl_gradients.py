"""KTO and distillation have TRL's gradients and metrics. `pytest -rP` prints the differences.

Both libraries train with AdamW's beta1 at 0, so that the first moment after a step is that step's gradient.
"""

from collections import defaultdict
from pathlib import Path

import numpy as np
import pytest
import torch
import trl
import waggle.trl
from datasets import Dataset
from peft import LoraConfig, get_peft_model
from safetensors import safe_open
from safetensors.torch import load_file
from transformers import AutoConfig, AutoModelForCausalLM, AutoTokenizer, set_seed
from waggle.trl import _data

from differential import trl_script as script
from support.chat_models import CHATML
from support.differences import intended

pytestmark = pytest.mark.usefixtures("spark")

TOLERANCE = 1e-5
STEPS = 2
# A large epsilon keeps AdamW from turning the rounding errors of tiny gradients into whole steps.
OPTIMIZER = {"adam_beta1": 0.0, "adam_epsilon": 1e-2, "max_grad_norm": 0, "lr_scheduler_type": "constant", "learning_rate": 2e-2}
COMMON = OPTIMIZER | {"max_steps": STEPS, "save_steps": STEPS}
LANES = {"recipe_settings": {"engine.lanes": 2, "engine.shards": 1}, "strict": True, "allow_warnings": ["setting-without-effect"]}
WORDS = script.WORDS


@pytest.fixture(scope="module")
def models(tmp_path_factory):
    """A Llama, and a wider Gemma 2 with soft caps."""
    folder = tmp_path_factory.mktemp("gradients")
    llama = script.save_model(folder)
    tokenizer = AutoTokenizer.from_pretrained(llama)
    sizes = {"hidden_size": 48, "intermediate_size": 64, "num_hidden_layers": 2, "num_attention_heads": 4, "head_dim": 8}
    tokens = {"vocab_size": len(tokenizer), "eos_token_id": tokenizer.eos_token_id, "pad_token_id": tokenizer.pad_token_id}
    config = AutoConfig.for_model(
        "gemma2", **sizes, **tokens, initializer_range=0.1, final_logit_softcapping=3.0, bos_token_id=None
    )
    # SDPA has no soft cap for attention.
    config.attn_logit_softcapping = None
    config.max_position_embeddings = AutoConfig.from_pretrained(llama).max_position_embeddings
    set_seed(1)
    AutoModelForCausalLM.from_config(config).save_pretrained(folder / "gemma")
    tokenizer.save_pretrained(folder / "gemma")
    return {"llama": str(llama), "gemma": str(folder / "gemma")}


def load(folder, lora):
    set_seed(0)
    model = AutoModelForCausalLM.from_pretrained(folder)
    return (
        get_peft_model(model, LoraConfig(r=4, lora_alpha=16, target_modules="all-linear", task_type="CAUSAL_LM"))
        if lora
        else model
    )


def logged(trainer, name):
    return [line[name] for line in trainer.state.log_history if name in line]


def assert_same_gradient(ours, theirs):
    """Compares the last step's gradient of every trained weight."""
    (checkpoint,) = Path(ours.args.output_dir).glob(f"run/checkpoints/step-*{STEPS}")
    actual = first_moments(checkpoint)
    expected = {
        name.replace(".default", ""): theirs.optimizer.state[weight]["exp_avg"]
        for name, weight in theirs.model.named_parameters()
        if weight in theirs.optimizer.state
    }
    assert actual.keys() == expected.keys()
    error = max((actual[name] - expected[name]).abs().max().item() for name in expected)
    largest = max(gradient.abs().max().item() for gradient in expected.values())
    print(f"gradient: differs by {error:.1e}, largest entry {largest:.3g}")
    assert largest > 100 * TOLERANCE
    assert error <= TOLERANCE * min(1, 10 * largest)


def first_moments(checkpoint):
    """Returns AdamW's first moments by weight name. They are one flat vector, in the order of the weights in their file."""
    flat = load_file(checkpoint / "policy-optimizer" / "shard-00000.safetensors")["exp_avg"]
    (file,) = (checkpoint / "policy").glob("*.safetensors")
    with safe_open(file, "pt") as stored:
        weights = {name: stored.get_tensor(name) for name in stored.offset_keys()}
    parts = flat.split([weight.numel() for weight in weights.values()])
    return {name: part.view_as(weight) for (name, weight), part in zip(weights.items(), parts, strict=True)}


def assert_same_metrics(ours, theirs, names):
    for name in names:
        assert logged(theirs, name), name
        np.testing.assert_allclose(logged(ours, name), logged(theirs, name), atol=1e-4, rtol=1e-4, err_msg=name)


def labeled(indices, *, chat):
    def row(index):
        prompt, completion = f"Say {WORDS[index]}.", f" Yes, {WORDS[index]}" if index % 3 else f" No, {WORDS[index - 1]}"
        texts = (script.turn("user", prompt), script.turn("assistant", completion)) if chat else (prompt, completion)
        return {"prompt": texts[0], "completion": texts[1], "label": bool(index % 3), "index": index}

    return Dataset.from_list([row(index) for index in indices])


@pytest.mark.parametrize(
    ("model", "lora", "chat", "fields"),
    [
        ("llama", False, True, {}),
        ("gemma", True, False, {"beta": 0.3, "desirable_weight": 1.5, "undesirable_weight": 0.7}),
        ("llama", True, True, {"loss_type": "apo_zero_unpaired", "max_length": 107}),
    ],
)
def test_kto_has_trls_gradient(model, lora, chat, fields, models, tmp_path, monkeypatch):
    # Eight rows make micro-batches of 3, 3 and 2.
    rows, held_out = labeled(range(8), chat=chat).remove_columns("index"), labeled(range(2, 9), chat=chat).remove_columns("index")
    batches = {"per_device_train_batch_size": 3, "per_device_eval_batch_size": 3, "gradient_accumulation_steps": 3}
    fields = COMMON | batches | {"eval_strategy": "steps"} | fields

    def trainer(library, more):
        given = {"model": load(models[model], lora), "train_dataset": rows, "eval_dataset": held_out}
        return script.trainer(library, "KTO", tmp_path, fields | more, **given)

    ours = trainer(waggle.trl, LANES)
    ours.train()
    with intended("random-row-order"):
        keys = [row[_data.ROW_ORDER] for row in _data.prepare("kto", ours.args, rows, None).train.collect()]
        monkeypatch.setattr(Dataset, "shuffle", lambda dataset, seed: dataset.select(np.argsort(keys)))
    theirs = trainer(trl, {})
    theirs.train()

    print("kl:", logged(theirs, "kl"))
    assert (logged(theirs, "kl")[-1] > 0.1) == (theirs.args.loss_type == "kto")
    assert_same_gradient(ours, theirs)
    names = ["loss", "kl", "entropy", "rewards/chosen", "rewards/rejected", "rewards/margins", "logps/chosen", "logps/rejected"]
    assert_same_metrics(ours, theirs, [*names, *(f"eval_{name}" for name in names), "grad_norm", "num_tokens", "epoch"])


def test_kto_takes_pairs_apart_as_trl_does(models, tmp_path):
    # Without the KL estimate, a batch of all rows does not depend on their order.
    fields = COMMON | {"loss_type": "apo_zero_unpaired", "per_device_train_batch_size": 10}
    pairs = script.table("DPO", range(5))
    ours, theirs = (
        script.trainer(library, "KTO", tmp_path, fields | more, model=models["llama"], train_dataset=pairs)
        for library, more in ((waggle.trl, LANES), (trl, {}))
    )
    ours.train()
    theirs.train()

    assert_same_gradient(ours, theirs)
    assert_same_metrics(ours, theirs, ["loss", "logps/chosen", "logps/rejected", "num_tokens", "epoch"])


def replay(trainer, rollouts):
    """Trains TRL on the completions that Waggle sampled."""
    waiting = defaultdict(list)
    for row in sorted(rollouts, key=lambda row: row.step):
        waiting[tuple(row.prompt_tokens)].append(row.completion_tokens)
    trainer._generate_single_turn = lambda prompts, *_: [waiting[tuple(prompt)].pop(0) for prompt in prompts]
    trainer.train()


def distillation(library, model, teacher, output, fields, **arguments):
    batches = {"per_device_train_batch_size": 2, "gradient_accumulation_steps": 2, "max_completion_length": 6}
    prompts = script.table("GRPO", range(script.PROMPTS))
    more = LANES if library is waggle.trl else {}
    given = {"model": model, "teacher_model": teacher, "train_dataset": prompts} | arguments
    return script.trainer(library, "Distillation", output, COMMON | batches | more | fields, **given)


@pytest.mark.parametrize(
    ("student", "teacher", "lora", "fields"),
    [
        pytest.param("llama", "gemma", False, {}, marks=pytest.mark.slice),
        ("llama", "gemma", True, {"beta": 0.0, "temperature": 0.7}),
        ("gemma", "llama", False, {"beta": 0.3, "temperature": 1.3, "top_k": 20}),
        ("gemma", "llama", True, {"beta": 1.0}),
    ],
)
def test_distillation_has_trls_gradient(student, teacher, lora, fields, models, tmp_path):
    # The teacher is a name with full fine-tuning, and an object with LoRA.
    ours, theirs = (
        distillation(
            library, load(models[student], lora), load(models[teacher], False) if lora else models[teacher], tmp_path, fields
        )
        for library in (waggle.trl, trl)
    )
    ours.train()
    with intended("random-streams"):
        replay(theirs, ours.spark_model.rollouts.collect())

    assert_same_gradient(ours, theirs)
    lengths = [f"completions/{name}" for name in ("mean_length", "min_length", "max_length", "clipped_ratio")]
    assert_same_metrics(ours, theirs, ["loss", "grad_norm", "num_tokens", "epoch", *lengths])
    assert logged(ours, "entropy") and logged(ours, "step_time") and not logged(ours, "reward")


def test_distillation_evaluates_as_trl_does_and_resumes_with_a_changed_teacher_object(models, tmp_path):
    # With top_k=1 both libraries sample the same completions.
    fields = {"top_k": 1, "eval_strategy": "steps", "per_device_eval_batch_size": 2, "save_steps": 1, "eval_on_start": True}
    teacher = load(models["gemma"], False)
    with torch.no_grad():
        teacher.model.norm.weight.add_(0.5)

    def trainer(library):
        return distillation(library, models["llama"], teacher, tmp_path, fields, eval_dataset=script.table("GRPO", range(4, 9)))

    ours, theirs, resumed = trainer(waggle.trl), trainer(trl), trainer(waggle.trl)
    ours.train()
    theirs.train()
    resumed.train(resume_from_checkpoint=Path(ours.args.output_dir, "checkpoint-1"))

    assert_same_metrics(ours, theirs, ["loss", "eval_loss", "eval_entropy", "eval_completions/mean_length"])
    assert logged(resumed, "loss") == logged(ours, "loss")
    assert resumed.evaluate()["eval_loss"] == logged(ours, "eval_loss")[-1]


@pytest.mark.parametrize(
    ("words", "message"),
    [
        (["other words"], r"its vocabulary has \d+ tokens, and the policy's \d+"),
        ([word.upper() for word in WORDS], r"token \d+ is '.+' in its vocabulary, and '.+' in the policy's"),
    ],
)
def test_a_teacher_with_another_vocabulary_is_refused_before_the_first_step(words, message, models, tmp_path):
    teacher = CHATML.save_policy(tmp_path / "teacher", words)

    with pytest.raises(waggle.Error, match=f"Cannot use .*teacher as the teacher or reference model: {message}"):
        distillation(waggle.trl, models["llama"], teacher, tmp_path, {}).train()

    assert not list(tmp_path.rglob("metrics.jsonl"))


def test_a_teacher_with_more_padding_teaches_as_without_it(models, tmp_path):
    padded = load(models["gemma"], False)
    padded.resize_token_embeddings(padded.config.vocab_size + 32, mean_resizing=False)
    ours = distillation(waggle.trl, load(models["llama"], False), padded, tmp_path, {})
    theirs = distillation(trl, load(models["llama"], False), models["gemma"], tmp_path, {})
    ours.train()
    with intended("random-streams"):
        replay(theirs, ours.spark_model.rollouts.collect())

    assert_same_gradient(ours, theirs)


def test_the_estimators_train_on_pairs_and_from_a_teacher_in_bfloat16(models, tmp_path):
    common = {"steps": 4, "learning_rate": 3e-3, "warmup_steps": 0, "eval_steps": 2, "strict": True, "bf16": True}
    pairs, prompts = script.table("DPO", range(9)), script.table("DPO", range(9)).select_columns("prompt")
    kto = waggle.Kto(models["llama"], beta=0.2, batch_size=12, **common)
    student = waggle.Distillation(models["llama"], teacher_model=Path(models["gemma"]), problems=8, max_tokens=6, **common)

    for trainer, rows in ((kto, pairs), (student, prompts)):
        model = trainer.fit(rows, tmp_path / trainer.name, eval_dataset=rows.map(renamed))
        first, last = (row["eval/loss"] for row in model.metrics.orderBy("step").collect() if row["eval/loss"] is not None)

        assert last < first


def renamed(row):
    """Rows that are also held out would be dropped from training."""
    return {"prompt": script.turn("user", row["prompt"][0]["content"] + " Now.")}
