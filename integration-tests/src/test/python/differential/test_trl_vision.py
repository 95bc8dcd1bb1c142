"""With images, a script under `waggle.trl` trains as under `trl` with a frozen tower, and its rewards get the same values."""

import json
import warnings
from pathlib import Path

import numpy as np
import pytest
import torch
import trl
import waggle
import waggle.trl
from datasets import Dataset
from peft import LoraConfig, get_peft_model
from PIL import Image, ImageOps
from transformers import AutoModelForImageTextToText
from waggle.trl import _vision
from waggle.trl._models import source
from waggle.trl._plan import Plan

from differential import trl_script as script
from support.differences import intended
from support.vision_models import COLORS, QUESTION, load_processor, picture, save_vision_model

ROWS = 4
BATCH = {"per_device_train_batch_size": ROWS, "num_train_epochs": 2, "save_strategy": "no"}
PLACEHOLDER = {"type": "image"}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return save_vision_model(tmp_path_factory.mktemp("vision"))


def load(folder):
    model = AutoModelForImageTextToText.from_pretrained(folder)
    with intended("frozen-vision-tower"):
        model.model.vision_model.requires_grad_(False)
        model.model.connector.requires_grad_(False)
    return model


def logged(trainer, name):
    return [line[name] for line in trainer.state.log_history if name in line]


def text(words):
    return {"type": "text", "text": words}


def language_modeling(index):
    return {"image": picture(index), "messages": script.turn("user", QUESTION) + script.turn("assistant", COLORS[index])}


def several_images(index):
    """Row 0 has none."""
    images = [picture(index), picture(index + 1)][:index]
    prompt = script.turn("user", [text(QUESTION), *[PLACEHOLDER] * len(images)])
    return {"images": images, "prompt": prompt, "completion": script.turn("assistant", [text(COLORS[index])])}


def preference(index):
    sides = {"chosen": script.turn("assistant", COLORS[index]), "rejected": script.turn("assistant", COLORS[index - 1])}
    return {"images": [picture(index)], "prompt": script.turn("user", QUESTION)} | sides


def table(row):
    return Dataset.from_list([row(index) for index in range(ROWS)])


@intended("image-tokens-in-loss")
def without_image_labels(collator, image_token):
    def collate(rows):
        batch = collator(rows)
        batch["labels"][batch["input_ids"] == image_token] = -100
        return batch

    return collate


@pytest.mark.usefixtures("spark")
@pytest.mark.parametrize(("method", "row"), [("SFT", language_modeling), ("SFT", several_images), ("DPO", preference)])
def test_losses_and_gradient_norms_agree(method, row, folder, tmp_path):
    def trained(library):
        processor = load_processor(folder)
        # The run must use this setting, and not the folder's.
        processor.image_processor.do_image_splitting = method == "SFT"
        given = {"model": load(folder), "train_dataset": table(row), "processing_class": processor}
        trainer = script.trainer(library, method, tmp_path, BATCH, **given)
        if library is trl and row is language_modeling:
            trainer.data_collator = without_image_labels(trainer.data_collator, processor.image_token_id)
        trainer.train()
        return trainer

    with warnings.catch_warnings(record=True) as raised:
        warnings.simplefilter("always")
        ours = trained(waggle.trl)
    theirs = trained(trl)

    names = [one.message.name for one in raised if "Unlike in TRL" in str(one.message)]
    assert names == (["image-tokens-not-trained"] if row is language_modeling else [])
    assert len(logged(theirs, "loss")) == 2
    np.testing.assert_allclose(logged(ours, "grad_norm")[0], logged(theirs, "grad_norm")[0], rtol=1e-3)
    np.testing.assert_allclose(logged(ours, "loss"), logged(theirs, "loss"), atol=1e-3, rtol=1e-3)


def described(value):
    """Returns a reward's argument with each image as its mode, size and pixels."""
    if isinstance(value, Image.Image):
        return [value.mode, value.size, value.tobytes().hex()]
    if isinstance(value, dict):
        return {key: described(item) for key, item in value.items()}
    return [described(item) for item in value] if isinstance(value, list) else value


@pytest.mark.usefixtures("spark")
def test_a_reward_gets_trls_prompts_and_images(folder, tmp_path):
    def row(index):
        prompt = script.turn("system", "Look.") + script.turn("user", QUESTION)
        return {"prompt": prompt, "images": [picture(index), picture(index + 1)][: 1 + index % 2]}

    def arguments(library):
        seen = set()

        def reward(prompts, images, **_):
            seen.update(json.dumps(described([*pair]), sort_keys=True) for pair in zip(prompts, images, strict=True))
            return [float(index % 2) for index in range(len(prompts))]

        fields = {"per_device_train_batch_size": 2 * ROWS, "num_generations": 2, "max_completion_length": 3, "max_steps": 1}
        given = {"model": load(folder), "train_dataset": table(row), "processing_class": load_processor(folder)}
        script.trainer(library, "GRPO", tmp_path, fields, reward_funcs=[reward], **given).train()
        return seen

    expected = arguments(trl)

    assert len(expected) == ROWS
    assert arguments(waggle.trl) == expected


@pytest.mark.usefixtures("spark")
def test_a_model_that_is_given_by_name_comes_back_with_its_adapter_and_processor(folder, tmp_path):
    rows = [language_modeling(index) for index in range(ROWS)]
    lora = LoraConfig(r=4, target_modules="all-linear")
    given = {"model": str(folder), "train_dataset": rows, "peft_config": lora}
    with pytest.raises(waggle.Error, match=r"(?s)Cannot start the run.*allow_warnings=.*vision-tower-frozen"):
        script.trainer(waggle.trl, "SFT", tmp_path, BATCH, **given).train()
    trainer = script.trainer(waggle.trl, "SFT", tmp_path, BATCH | {"allow_warnings": ["vision-tower-frozen"]}, **given)

    assert trainer.train_dataset is rows
    with pytest.warns(waggle.RunWarning, match="the vision tower and its connector stay frozen, such as model.vision_model"):
        trainer.train()

    trained = [name for name, weight in trainer.model.named_parameters() if "lora_B" in name and weight.any()]
    assert trained
    assert all("text_model" in name for name in trained)
    assert trainer.processing_class.image_seq_len == 4


@pytest.mark.usefixtures("spark")
def test_what_cannot_be_trained_with_images_is_refused(folder, tmp_path):
    def train(model=folder, fields=None, **given):
        given |= {"model": str(model), "train_dataset": table(language_modeling)}
        script.trainer(waggle.trl, "SFT", tmp_path, BATCH | (fields or {}), **given).train()

    with pytest.raises(waggle.Error, match="Cannot show the images of column 'image' to the model"):
        train(folder.parent / "decoder")
    with pytest.raises(waggle.Error, match="rows with images cannot be packed"):
        train(fields={"packing": True})
    with pytest.raises(waggle.Error, match=r"Invalid row: .*that would cut an image"):
        train(fields={"max_length": 12})
    with pytest.raises(waggle.Error, match="Cannot apply data_collator to rows with images: the model reads only text"):
        train(folder.parent / "decoder", data_collator=lambda rows: {"input_ids": torch.ones(1, 1)})


def chat(index):
    question = script.turn("user", [PLACEHOLDER, text(QUESTION)])
    return {"images": [picture(index)], "messages": question + script.turn("assistant", [text(COLORS[index])])}


def collating(library, folder, output, rows, *, edit_text=str.strip, edit_image=Image.Image.copy, masks_images=True, **fields):
    """Returns a trainer whose collator labels every other token, which no config field can ask for."""
    processor = load_processor(folder)

    def collate(rows):
        texts = [edit_text(processor.apply_chat_template(row["messages"])) for row in rows]
        images = [list(map(edit_image, row["images"])) for row in rows]
        batch = processor(text=texts, images=images, padding=True, add_special_tokens=False, return_tensors="pt")
        is_masked = (batch.attention_mask.cumsum(1) % 2 == 0) | (batch.attention_mask == 0)
        is_masked |= (batch.input_ids == processor.image_token_id) & masks_images
        return dict(batch, labels=batch.input_ids.masked_fill(is_masked, -100))

    given = {"model": load(folder), "train_dataset": rows, "processing_class": processor, "data_collator": collate}
    return script.trainer(library, "SFT", output, BATCH | fields, **given)


@pytest.mark.usefixtures("spark")
@pytest.mark.filterwarnings("error::waggle.RunWarning")
@pytest.mark.parametrize("fields", [{}, {"remove_unused_columns": False, "dataset_kwargs": {"skip_prepare_dataset": True}}])
def test_the_labels_of_a_collator_for_images_are_trained_on_whichever_tokens_they_select(fields, folder, tmp_path):
    rows = table(chat)
    theirs = collating(trl, folder, tmp_path, rows, **fields)
    # With max_length, TRL's own collator would cut an image.
    ours = collating(waggle.trl, folder, tmp_path, rows if fields else list(rows), max_length=12, **fields)

    theirs.train()
    ours.train()

    np.testing.assert_allclose(logged(ours, "grad_norm")[0], logged(theirs, "grad_norm")[0], rtol=1e-3)
    np.testing.assert_allclose(logged(ours, "loss"), logged(theirs, "loss"), atol=1e-3, rtol=1e-3)


@pytest.mark.usefixtures("spark")
@pytest.mark.parametrize(
    ("edit", "message"),
    [
        ({"edit_image": ImageOps.mirror}, "its pixel_values are not what the processor makes of the images in a row"),
        ({"edit_text": lambda text: text.replace(QUESTION, "red")}, r'data_collator gives "red.*but the row has "Which'),
    ],
)
def test_a_collator_that_changes_the_pixels_or_the_tokens_is_refused(edit, message, folder, tmp_path):
    with pytest.raises(waggle.Error, match=message):
        collating(waggle.trl, folder, tmp_path, table(chat), **edit).train()


@pytest.mark.usefixtures("spark")
def test_a_collator_that_builds_the_messages_is_told_to_leave_that_to_the_dataset(folder, tmp_path):
    with pytest.raises(waggle.Error, match=r"it has the columns images, color .*build the messages with dataset\.map"):
        collating(waggle.trl, folder, tmp_path, [{"images": [picture(0)], "color": COLORS[0]}]).train()


@pytest.mark.usefixtures("spark")
def test_a_collator_that_labels_the_tokens_of_images_is_told_that_they_are_left_out(folder, tmp_path):
    trainer = collating(waggle.trl, folder, tmp_path, table(chat), masks_images=False)

    with pytest.warns(waggle.RunWarning, match="leaves out the tokens that stand for images.*-100 in data_collator"):
        metrics = trainer.evaluate(table(chat))

    assert metrics["eval_loss"] == collating(waggle.trl, folder, tmp_path, table(chat)).evaluate(table(chat))["eval_loss"]


def test_only_a_changed_processor_is_saved(folder, tmp_path):
    processor = load_processor(folder)
    assert source(str(folder), processor, tmp_path).path == str(folder)
    assert source(load(folder), processor, tmp_path).path == str(folder)

    processor.image_processor.do_image_splitting = False
    processor.chat_template += " "
    saved = load_processor(Path(source(str(folder), processor, tmp_path).path))

    assert not saved.image_processor.do_image_splitting
    assert saved.chat_template == processor.chat_template


def test_a_changed_model_keeps_its_processor(folder, tmp_path):
    model = load(folder)
    model.lm_head.weight.data += 1

    found = source(model, None, tmp_path)

    assert found.path != str(folder)
    assert found.frozen == ()
    assert load_processor(Path(found.path)).image_seq_len == 4


@pytest.mark.parametrize(
    ("is_frozen", "targets", "example"),
    [
        (False, None, "model.vision_model.embeddings.patch_embedding.weight"),
        (True, None, None),
        (True, "all-linear", "model.vision_model.encoder.layers.0.self_attn.k_proj"),
        (False, ["v_proj"], "model.vision_model.encoder.layers.0.self_attn.v_proj"),
        (False, ["down_proj"], None),
        (False, r".*text_model.*_proj", None),
    ],
)
def test_the_frozen_tower_is_reported_only_where_trl_trains_it(is_frozen, targets, example, folder, tmp_path):
    def given():
        """TRL and PEFT change these objects."""
        adapter = {"peft_config": LoraConfig(target_modules=targets)} if targets else {}
        return {"model": load(folder) if is_frozen else str(folder), "train_dataset": table(language_modeling)} | adapter

    theirs = script.trainer(trl, "SFT", tmp_path, BATCH, **given())
    trained = [name for name, weight in theirs.model.named_parameters() if weight.requires_grad]

    with warnings.catch_warnings(record=True) as raised:
        warnings.simplefilter("always")
        _vision.warn_of_differences(Plan("dpo", None, given()))

    messages = [str(one.message) for one in raised if isinstance(one.message, waggle.RunWarning)]
    assert any("vision_model" in name or "connector" in name for name in trained) == bool(example)
    assert [f"such as {example} (" in message for message in messages] == [True] * bool(example)


@pytest.mark.usefixtures("spark")
def test_a_script_may_repeat_its_images_and_pass_the_model_that_peft_has_changed(folder, tmp_path):
    def row(index):
        prompt = script.turn("user", [PLACEHOLDER | {"image": picture(index)}, text(QUESTION)])
        return {"images": [picture(index)], "messages": prompt + script.turn("assistant", [text(COLORS[index])])}

    model, config = load(folder), LoraConfig(target_modules=["down_proj"])
    get_peft_model(model, config)
    given = {"model": model, "peft_config": config, "train_dataset": list(map(row, range(ROWS)))}
    trainer = script.trainer(waggle.trl, "SFT", tmp_path, BATCH, processing_class=load_processor(folder), **given)

    trainer.train()

    assert "unread-message-keys" not in {warning.name for warning in trainer.spark_model.warnings}
    assert any(tensor.any() for name, tensor in model.named_parameters() if ".lora_B." in name)


@pytest.mark.usefixtures("spark")
@intended("image-marks")
def test_a_mark_in_the_text_trains_as_an_image_part_does(folder, tmp_path):
    def losses(name, content):
        rows = table(lambda _: several_images(1) | {"prompt": script.turn("user", content)})
        trainer = script.trainer(waggle.trl, "SFT", tmp_path / name, BATCH, model=load(folder), train_dataset=rows)
        trainer.train()
        return logged(trainer, "loss")

    assert losses("mark", QUESTION + "<image>") == losses("part", [text(QUESTION), PLACEHOLDER]) != []
