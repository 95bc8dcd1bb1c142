"""A TRL script trains on the tokens of its own tokenizer, or is told why not."""

import functools
import shutil
from pathlib import Path

import pytest
import transformers
import waggle
from tokenizers.processors import TemplateProcessing
from transformers import AutoModelForCausalLM, AutoTokenizer
from waggle import trl

pytestmark = pytest.mark.usefixtures("spark")

BASE = str(Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base")
FAST = {"max_steps": 1, "logging_steps": 1, "bf16": False, "save_strategy": "no"}
QUESTION = [{"role": "user", "content": "2 + 2?"}]
RIGHT, WRONG = ([{"role": "assistant", "content": answer}] for answer in "45")
CHATS = {
    "SFT": {"messages": QUESTION + RIGHT},
    "DPO": {"prompt": QUESTION, "chosen": RIGHT, "rejected": WRONG},
    "KTO": {"prompt": QUESTION, "completion": RIGHT, "label": True},
    "Reward": {"chosen": QUESTION + RIGHT, "rejected": QUESTION + WRONG},
    "GRPO": {"prompt": QUESTION},
    "RLOO": {"prompt": QUESTION},
    "Distillation": {"prompt": QUESTION},
}


def length(completions, **columns):
    return [float(len(str(one))) for one in completions]


def trainer(name, output, row, tokenizer=None, model=BASE, **given):
    samples = name in ("GRPO", "RLOO", "Distillation")
    args = getattr(trl, f"{name}Config")(output, **FAST, **{"max_completion_length": 2} if samples else {})
    if samples:
        given |= {"teacher_model": BASE} if name == "Distillation" else {"reward_funcs": length}
    return getattr(trl, f"{name}Trainer")(model, args=args, train_dataset=[row] * 8, processing_class=tokenizer, **given)


def without_thinking():
    tokenizer = AutoTokenizer.from_pretrained(BASE)
    tokenizer.chat_template += "{% if enable_thinking is false %}<think></think>{% endif %}"
    tokenizer.apply_chat_template = functools.partial(tokenizer.apply_chat_template, enable_thinking=False)
    return tokenizer


def test_a_variable_that_a_replaced_apply_chat_template_adds_reaches_the_prompts(tmp_path):
    tokenizer = without_thinking()
    grpo = trainer("GRPO", tmp_path, CHATS["GRPO"], tokenizer)

    grpo.train()

    logged, expected = grpo.state.log_history[0], tokenizer.apply_chat_template(QUESTION, add_generation_prompt=True)["input_ids"]
    assert tokenizer.decode(expected).endswith("<think></think>")
    assert logged["num_tokens"] / 8 - logged["completions/mean_length"] == len(expected)


def test_such_a_variable_reaches_the_examples_of_sft_and_the_rows_that_the_script_reads(tmp_path):
    tokenizer = without_thinking()
    ids = tokenizer.apply_chat_template(QUESTION + RIGHT, return_tensors="pt")["input_ids"]
    sft = trainer("SFT", tmp_path, CHATS["SFT"], tokenizer)

    assert sft.train_dataset[0]["input_ids"] == ids[0].tolist()
    expected = AutoModelForCausalLM.from_pretrained(BASE)(ids, labels=ids).loss.item()
    assert sft.train().training_loss == pytest.approx(expected, abs=1e-5)


@pytest.mark.parametrize("name", ["DPO", "Reward"])
def test_such_a_variable_reaches_both_sides_of_a_pair(name, tmp_path, capsys):
    trainer(name, tmp_path, CHATS[name], without_thinking()).train()

    lines = capsys.readouterr().out.splitlines()
    assert sum("tokens): " in line and "<think>" in line for line in lines) == 2


def test_a_turn_that_lacks_its_prompts_ending_gets_a_warning_whose_remedy_works(tmp_path, capsys):
    tokenizer = AutoTokenizer.from_pretrained(BASE)
    tokenizer.chat_template += "{{ '<think></think>' if add_generation_prompt }}"

    def printed(folder, **settings):
        args = trl.DPOConfig(tmp_path / folder, **FAST, recipe_settings=settings)
        trl.DPOTrainer(BASE, args=args, train_dataset=[CHATS["DPO"]] * 8, processing_class=tokenizer).train()
        return capsys.readouterr().out

    assert "but sampled after" in printed("trl")
    assert printed("standard", **{"task.preprocessing": "standard"}).count("<think></think>[[") == 2


@pytest.mark.parametrize("name", CHATS)
def test_every_trainer_refuses_an_apply_chat_template_that_changes_the_messages(name, tmp_path, monkeypatch):
    original = transformers.PreTrainedTokenizerBase.apply_chat_template

    @functools.wraps(original)
    def with_system_prompt(self, conversation, **keywords):
        return original(self, [{"role": "system", "content": "Be brief."}, *conversation], **keywords)

    monkeypatch.setattr(transformers.PreTrainedTokenizerBase, "apply_chat_template", with_system_prompt)

    message = r"its apply_chat_template gives 'system.*but the run would have 'user.*set chat_template_kwargs"
    with pytest.raises(waggle.Error, match=message):
        trainer(name, tmp_path, CHATS[name], AutoTokenizer.from_pretrained(BASE)).train()
    assert not (tmp_path / "run").exists()


@pytest.mark.parametrize("has_collator", [False, True])
def test_a_subclass_that_changes_the_text_is_refused(has_collator, tmp_path):
    class Shouting(type(AutoTokenizer.from_pretrained(BASE))):
        def __call__(self, text, **keywords):
            return super().__call__(text.upper(), **keywords)

    tokenizer = Shouting.from_pretrained(BASE)
    collator = trl.DataCollatorForCompletionOnlyLM(" is", tokenizer=tokenizer) if has_collator else None

    with pytest.raises(waggle.Error, match=r"from token 0 of a row on, its __call__ gives 'ONE.*change the text with dataset"):
        trainer("SFT", tmp_path, {"text": "one and one is two"}, tokenizer, data_collator=collator).train()


def test_text_that_starts_with_a_bos_token_gets_no_second_one(spark, tmp_path):
    folder = shutil.copytree(BASE, tmp_path / "base")
    # As in Llama 3, the template and the tokenizer each write the BOS token.
    tokenizer = AutoTokenizer.from_pretrained(BASE, bos_token="<|im_start|>")
    tokenizer.backend_tokenizer.post_processor = TemplateProcessing("<|im_start|> $A", special_tokens=[("<|im_start|>", 1)])
    tokenizer.save_pretrained(folder)
    prompt = "<|im_start|>user\n2 + 2?"

    trainer("GRPO", tmp_path / "out", {"prompt": prompt}, model=str(folder)).train()

    sampled = spark.read.parquet(str(tmp_path / "out/run/rollouts")).first()
    assert sampled.prompt_tokens == tokenizer.encode(prompt, add_special_tokens=False)
