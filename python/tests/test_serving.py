"""A saved model keeps its prompt format for transformers, for Waggle and for a TRL script."""

import json

import pytest
import waggle
from test_manual import TINY_MODEL, example
from transformers import AutoTokenizer
from waggle.trl import SFTConfig, SFTTrainer

USER = [{"role": "user", "content": "What is 5 + 1?"}]
ROWS = [{"prompt": f"What is {number} + 1?", "completion": str(number + 1)} for number in range(4)]
CHATS = [{"messages": [*USER, {"role": "assistant", "content": str(number)}]} for number in range(4)]


def rendered(folder):
    return AutoTokenizer.from_pretrained(folder).apply_chat_template(USER, tokenize=False, add_generation_prompt=True)


def saved(model, prompts, folder):
    settings = {"task.held-out": 0, "models.policy.prompts": prompts}
    waggle.Sft(model, max_steps=1, settings=settings, output_dir=folder / "run").fit(ROWS).save(folder / "saved")
    return folder / "saved"


@pytest.fixture(scope="module")
def export(spark, tmp_path_factory):
    return saved(TINY_MODEL, {"type": "chat", "system": "Be brief."}, tmp_path_factory.mktemp("first"))


@pytest.mark.slice
def test_the_manual_prompts_a_saved_model_with_its_system_message(export):
    names = {}

    exec(example("docs/guides/serving.md", "pipeline").replace('"models/a"', repr(str(export))), names)

    assert rendered(export) == "<|im_start|>system\nBe brief.<|im_end|>\n" + rendered(TINY_MODEL)
    assert isinstance(names["reply"], str)
    assert "What is" not in (export / "README.md").read_text()


def test_further_training_can_replace_the_system_message(export, tmp_path):
    second = saved(export, {"type": "chat", "system": ""}, tmp_path)

    assert (second / "chat_template.jinja").read_text() == (TINY_MODEL / "chat_template.jinja").read_text()


def test_a_trl_script_saves_the_template_that_it_was_given(export, tmp_path):
    for index, model in enumerate([TINY_MODEL, export]):
        out = tmp_path / str(index)
        rows = ROWS if model == TINY_MODEL else CHATS
        trainer = SFTTrainer(str(model), SFTConfig(str(out), max_steps=1, bf16=False, save_strategy="no"), train_dataset=rows)
        trainer.train()
        trainer.save_model()

        assert (out / "chat_template.jinja").read_text() == (model / "chat_template.jinja").read_text()
        assert "max_new_tokens" not in json.loads((out / "generation_config.json").read_text())
        assert not {"README.md", "waggle_export.json"} & {file.name for file in out.iterdir()}
