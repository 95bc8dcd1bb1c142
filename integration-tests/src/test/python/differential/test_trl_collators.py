"""An SFT collator has the effect that it has in TRL, or is refused. `pytest -rP` prints the differences."""

import random
import shutil
from pathlib import Path

import numpy as np
import pytest
import torch
import trl
import waggle.trl
from datasets import Dataset
from transformers import AutoTokenizer, DataCollatorForLanguageModeling, DataCollatorForSeq2Seq, DataCollatorWithFlattening
from trl.trainer import sft_trainer
from waggle import Error
from waggle._warnings import RunWarning
from waggle.trl import DataCollatorForCompletionOnlyLM, _data, _probe

from differential import trl_script as script
from support.differences import intended

pytestmark = pytest.mark.usefixtures("spark")

TOLERANCE = 1e-4
TEXTS = [{"text": f"Say {word}.\nA:{word}"} for word in script.WORDS[:4]]
CHATS = [{"messages": script.row("SFT", n)["messages"] * (1 + n % 2)} for n in range(4)]
RAW = {"dataset_kwargs": {"skip_prepare_dataset": True}, "remove_unused_columns": False}
STRICT = {"strict": True, "use_cpu": False}
USER, ASSISTANT = "<|im_start|>user\n", "<|im_start|>assistant\n"


@pytest.fixture(scope="module")
def model(tmp_path_factory):
    return str(script.save_model(tmp_path_factory.mktemp("collators")))


@pytest.fixture
def tokenizer(model):
    return AutoTokenizer.from_pretrained(model)


@pytest.fixture
def sft(model, tmp_path):
    """Creates a trainer whose one batch holds all rows."""

    def create(collator, rows=TEXTS, library=waggle.trl, arguments=None, **fields):
        rows = Dataset.from_list(rows) if isinstance(rows, list) else rows
        batches = {"per_device_train_batch_size": 4, "per_device_eval_batch_size": 4}
        given = {"model": model, "data_collator": collator, "train_dataset": rows, "eval_dataset": rows} | (arguments or {})
        return script.trainer(library, "SFT", tmp_path, batches | fields, **given)

    return create


def prepared(trainer):
    """Returns the tables and settings that a run would get."""
    train, held_out = trainer._dataset("train_dataset"), trainer._dataset("eval_dataset")
    return _data.prepare("sft", trainer.args, train, held_out, collation=trainer._checked_plan(held_out).collation)


def labels_of(table):
    return [row.labels for row in table.collect()]


def assert_same_loss(ours, theirs):
    actual, expected = ours.evaluate()["eval_loss"], theirs.evaluate()["eval_loss"]
    print(f"eval_loss {expected:.4f}: differs by {abs(actual - expected):.1e}")
    assert actual == pytest.approx(expected, abs=TOLERANCE)


def left_padded(tokenizer, first_label):
    tokenizer.padding_side = "left"
    padded = tokenizer([row["text"] + tokenizer.eos_token for row in TEXTS], padding="max_length", max_length=32)
    mask = np.array(padded["attention_mask"])
    labels = np.where(mask.cumsum(1) > (0 if first_label else 1), padded["input_ids"], -100)
    return Dataset.from_dict({**padded, "labels": labels.tolist()})


def tokenizing(tokenizer):
    def collate(rows):
        batch = tokenizer([row["text"] + tokenizer.eos_token for row in rows], padding=True, return_tensors="pt")
        batch["labels"] = batch["input_ids"].masked_fill(batch["attention_mask"] == 0, -100)
        batch["labels"][:, :3] = -100
        return batch

    return collate


def test_transformers_collator_gets_tokenized_text(sft, tokenizer):
    tokenizer.pad_token = "."
    collator = DataCollatorForLanguageModeling(tokenizer, mlm=False)

    def without_labels(rows):
        """That collator cannot pad the labels that TRL now passes."""
        return collator([{"input_ids": row["input_ids"]} for row in rows])

    assert_same_loss(sft(collator), sft(without_labels, library=trl))


@pytest.mark.parametrize("removes", [False, True])
def test_left_padding_is_hidden_where_trl_passes_its_mask(sft, tokenizer, removes, recwarn):
    rows, collator = left_padded(tokenizer, first_label=False), DataCollatorForSeq2Seq(tokenizer)

    assert_same_loss(*(sft(collator, rows, library, remove_unused_columns=removes) for library in (waggle.trl, trl)))
    assert not [warning for warning in recwarn if warning.category is RunWarning]


def test_the_first_token_is_not_predicted_from_left_padding(sft, tokenizer, capsys):
    collator = DataCollatorForSeq2Seq(tokenizer)
    with intended("hidden-padding"):
        theirs = sft(collator, left_padded(tokenizer, first_label=False), trl, remove_unused_columns=False)

    assert_same_loss(sft(collator, left_padded(tokenizer, first_label=True), remove_unused_columns=False), theirs)
    assert "4 start after padding, from which their first token is not predicted" in capsys.readouterr().out


@pytest.mark.parametrize("fields", [RAW, {"remove_unused_columns": False}])
def test_a_function_may_tokenize_the_rows_itself(sft, tokenizer, fields):
    assert_same_loss(*(sft(tokenizing(tokenizer), TEXTS, library, **fields) for library in (waggle.trl, trl)))


def test_training_with_the_completion_only_collator_agrees_and_resumes(sft, tokenizer):
    collator = DataCollatorForCompletionOnlyLM(ASSISTANT, USER, tokenizer=tokenizer)
    ours, theirs = sft(collator, CHATS, **STRICT), sft(collator, CHATS, trl)
    ours.train()
    theirs.train()

    for name in ("loss", "grad_norm"):
        actual, expected = ([line[name] for line in one.state.log_history if name in line] for one in (ours, theirs))
        print(f"{name}: differs by {np.abs(np.subtract(actual, expected)).max():.1e}")
        np.testing.assert_allclose(actual, expected, rtol=1e-3)
    same = sft(collator, CHATS, num_train_epochs=4, **STRICT)
    assert "labels" in same.train_dataset[0]
    assert same.train(resume_from_checkpoint=True).global_step == 4
    changed = "data_collator gives other tokens or labels than when"
    with pytest.warns(RunWarning, match=changed), pytest.raises(waggle.Error, match=changed):
        sft(DataCollatorForCompletionOnlyLM(ASSISTANT, tokenizer=tokenizer), CHATS, num_train_epochs=5, use_cpu=False).train(True)


def test_the_completion_only_collator_labels_the_responses(tokenizer):
    pad, rows = tokenizer.pad_token_id, [[5, 6, 7, 8, 9, 5, 6, 7, 8, 10, 5, 11], [12, 7, 8, 13, 5, 7, 8, 14]]

    def labels(*templates, **options):
        return DataCollatorForCompletionOnlyLM(*templates, tokenizer=tokenizer, **options)(rows)["labels"].tolist()

    def only(row, *kept):
        return [token if index in kept else -100 for index, token in enumerate(row + [pad] * (12 - len(row)))]

    assert labels([7, 8]) == [only(rows[0], 9, 10, 11), only(rows[1], 7)]
    assert labels([7, 8], [5]) == [only(rows[0], 4, 9), only(rows[1], 3, 7)]
    assert labels([7, 8], [5], padding_free=True) == [only(rows[0], 4, 9) + only(rows[1], 3, 7)[:8]]


def test_rows_without_the_template_are_reported(sft, tokenizer, capsys):
    with pytest.warns(RunWarning, match="response_template 'A:' are not trained on, such as 'bee") as caught:
        prepared(sft(DataCollatorForCompletionOnlyLM("A:", tokenizer=tokenizer), [*TEXTS, {"text": "bee"}, {"text": "wax"}]))

    assert {warning.message.name for warning in caught if warning.category is RunWarning} == {"response-template-not-found"}
    assert "changes 6 of the 6 rows of train_dataset; 2 have no token left to train on" in capsys.readouterr().out
    with pytest.warns(RunWarning), pytest.raises(Error, match="it leaves no token of train_dataset to train on"):
        sft(DataCollatorForCompletionOnlyLM("B:", tokenizer=tokenizer)).train()


def test_truncating_for_a_collator_gives_no_warning(sft, tokenizer):
    trainer = sft(DataCollatorForCompletionOnlyLM("Say", tokenizer=tokenizer), max_length=7, max_steps=1, **STRICT)

    trainer.train()

    assert trainer.warnings == []


@pytest.mark.parametrize("strategy", ["bfd", "wrapped"])
def test_a_collator_that_only_pads_leaves_the_rows_to_be_packed(sft, tokenizer, strategy):
    pads = sft_trainer.DataCollatorForLanguageModeling
    collators = DataCollatorForSeq2Seq(tokenizer, pad_to_multiple_of=8), pads(0, padding_free=True), DataCollatorWithFlattening()
    fields = {"packing": True, "packing_strategy": strategy, "assistant_only_loss": True}
    expected = prepared(sft(None, CHATS, **fields)).settings

    assert [prepared(sft(collator, CHATS, **fields)).settings for collator in collators] == [expected] * 3


def test_a_spark_table_and_a_dict_of_evaluation_sets_are_collated(sft, tokenizer, spark):
    collator = DataCollatorForCompletionOnlyLM(ASSISTANT, tokenizer=tokenizer)
    table = spark.createDataFrame([(row["messages"],) for row in CHATS], "messages array<struct<role: string, content: string>>")
    expected = [collator([row])["labels"][0].tolist() for row in sft(None, CHATS, trl).train_dataset]

    data = prepared(sft(collator, table, arguments={"eval_dataset": {"first": CHATS[:1], "others": CHATS[1:]}}))

    assert labels_of(data.train) == labels_of(data.held_out["first"]) + labels_of(data.held_out["others"]) == expected


def test_collators_need_no_pytorch(sft, tokenizer, monkeypatch):
    def refuse(*_):
        raise ImportError("No module named 'torch'")

    tokenizer.pad_token = "."
    collator = DataCollatorForLanguageModeling(tokenizer, mlm=False)
    expected = labels_of(prepared(sft(collator)).train)
    monkeypatch.setattr(_probe, "find_spec", lambda name: None)
    monkeypatch.setattr(DataCollatorForLanguageModeling, "torch_call", refuse)

    assert labels_of(prepared(sft(collator)).train) == expected
    assert collator.return_tensors == "pt"


def edited(tokenizer, edit):
    def collate(rows):
        batch = dict(DataCollatorForSeq2Seq(tokenizer)(rows))
        return batch | edit(batch)

    return collate


def masked(batch, where):
    return {"labels": batch["labels"].masked_fill(torch.as_tensor(where), -100)}


PRIVATE = random.Random(0)
REFUSED = {
    "torch": (lambda batch: masked(batch, torch.rand(batch["labels"].shape) < 0.2), "it is random"),
    "numpy": (lambda batch: masked(batch, np.random.rand(*batch["labels"].shape) < 0.2), "it is random"),
    "python": (lambda batch: masked(batch, random.random() < 0.5), "it is random"),
    "rare": (lambda batch: masked(batch, [[PRIVATE.random() < 0.03] for _ in batch["labels"]]), "it is random"),
    "mixing": (lambda batch: masked(batch, batch["attention_mask"].amin(0) == 0), "it mixes rows"),
    "padding": (lambda batch: {"labels": batch["input_ids"]}, "it labels the padding that it adds"),
    "shifted": (lambda batch: {"labels": batch["labels"].roll(-1, 1)}, "labels that differ from input_ids"),
    "unlabeled": (lambda batch: {"labels": None}, "it returned no labels"),
    "images": (lambda batch: {"pixel_values": torch.zeros(1)}, "it returned pixel_values"),
    "failing": (lambda batch: batch["text"], "raised KeyError: 'text' .* set remove_unused_columns=False"),
}


@pytest.mark.parametrize("case", REFUSED)
def test_a_collator_is_refused_without_disturbing_the_random_state(sft, tokenizer, case):
    def state():
        return random.getstate(), repr(np.random.get_state()[1:3]), torch.get_rng_state().tolist()

    edit, message = REFUSED[case]
    trainer, before = sft(edited(tokenizer, edit)), state()

    with pytest.raises(Error, match=message):
        trainer.train()

    assert state() == before
    assert not Path(trainer.args.output_dir, "run").exists()


def test_wrapped_packing_refuses_a_collator_that_reads_whole_rows(sft, tokenizer):
    with pytest.raises(Error, match="it treats a pack differently from its rows"):
        sft(DataCollatorForCompletionOnlyLM("A:", tokenizer=tokenizer), packing=True, packing_strategy="wrapped").train()


def test_hidden_tokens_that_cannot_be_removed_are_reported(sft, tokenizer):
    stop = tokenizer.convert_tokens_to_ids(".")
    collator = edited(tokenizer, lambda batch: {"attention_mask": batch["attention_mask"] * (batch["input_ids"] != stop)})

    with pytest.warns(RunWarning, match="in 4 rows of .*, and unlike in TRL, the model attends to them"):
        prepared(sft(collator))


@pytest.mark.parametrize(
    ("rows", "fields"),
    [
        (TEXTS, {"max_length": 12}),
        (CHATS, {"max_length": 20, "truncation_mode": "keep_end", "assistant_only_loss": True}),
        ([{"prompt": f"Say {word}.", "completion": word} for word in script.WORDS], {"max_length": 7}),
        ([{"input_ids": [5, 6, 7, 8], "completion_mask": [0, 0, 1, 1]}], {"max_length": 3, "completion_only_loss": True}),
    ],
)
def test_the_dataset_and_the_default_collator_read_as_in_trl(sft, rows, fields):
    ours, theirs = (sft(None, rows, library, **fields) for library in (waggle.trl, trl))
    columns = theirs.train_dataset.column_names
    theirs.data_collator.pad_to_multiple_of = None

    assert ours.train_dataset.select_columns(columns).to_list() == theirs.train_dataset.to_list()
    torch.testing.assert_close(ours.data_collator(list(ours.eval_dataset)), theirs.data_collator(list(theirs.eval_dataset)))
    assert ours._dataset("train_dataset").to_list() == rows


def test_datasets_and_a_collator_that_are_assigned_later_are_used(sft, tokenizer):
    def mask(row):
        return {"labels": [-100] * 4 + row["input_ids"][4:]}

    def changed(library):
        trainer = sft(None, TEXTS, library, {"eval_dataset": {"a": Dataset.from_list(TEXTS)}})
        trainer.train_dataset = trainer.train_dataset.map(mask)
        trainer.eval_dataset["a"] = trainer.eval_dataset["a"].map(mask)
        trainer.data_collator = edited(tokenizer, lambda batch: masked(batch, batch["input_ids"] % 2 == 0))
        return trainer

    ours, theirs = changed(waggle.trl), changed(trl)

    assert ours.evaluate()["eval_a_loss"] == pytest.approx(theirs.evaluate()["eval_a_loss"], abs=TOLERANCE)
    rows = theirs.train_dataset.remove_columns("text")
    assert labels_of(prepared(ours).train) == [theirs.data_collator([row])["labels"][0].tolist() for row in rows]


@pytest.mark.parametrize("name", ["train_dataset", "eval_dataset"])
def test_one_dataset_can_be_replaced_by_its_prepared_rows(sft, name):
    def mask(row):
        return {"labels": [-100] * 4 + row["input_ids"][4:]}

    def eval_loss(library):
        trainer = sft(None, TEXTS, library, eval_strategy="steps", eval_steps=1, max_steps=1, learning_rate=1e-12)
        setattr(trainer, name, getattr(trainer, name).map(mask))
        trainer.train()
        return next(entry["eval_loss"] for entry in trainer.state.log_history if "eval_loss" in entry)

    assert eval_loss(waggle.trl) == pytest.approx(eval_loss(trl), abs=TOLERANCE)


def test_a_padding_collator_needs_no_padding_token(sft, tokenizer, capsys):
    tokenizer.pad_token = None

    data = prepared(sft(DataCollatorForSeq2Seq(tokenizer)))

    assert "input_ids" not in data.train.columns
    assert "data_collator" not in capsys.readouterr().out
    assert tokenizer.pad_token is None


def test_the_collator_cannot_be_replaced_during_training(sft):
    class Replacing(waggle.trl.TrainerCallback):
        def on_train_begin(self, *_, **__):
            trainer.data_collator = None

    trainer = sft(None, arguments={"callbacks": [Replacing()]})

    with pytest.raises(Error, match="Cannot replace data_collator during training"):
        trainer.train()


def test_a_list_that_is_edited_in_place_is_trained_as_edited(sft):
    trainer = sft(None, arguments={"train_dataset": TEXTS})

    trainer.train_dataset[0]["labels"][1] = -100

    assert [labels[1] == -100 for labels in labels_of(prepared(trainer).train)] == [True, False, False, False]
    assert list(TEXTS[0]) == ["text"]


@pytest.mark.parametrize("source", ["file", "folder", "tokenizer"])
def test_a_peft_model_without_a_chat_template_takes_the_scripts(sft, model, tokenizer, source, tmp_path):
    base = shutil.copytree(model, tmp_path / "base", ignore=shutil.ignore_patterns("*.jinja"))
    own = AutoTokenizer.from_pretrained(base)
    assert own.chat_template is None
    paths = {"file": f"{model}/chat_template.jinja", "folder": model}
    own.chat_template = tokenizer.chat_template if source == "tokenizer" else None
    arguments = {"model": script.load("SFT", base, lora=True)} | ({} if source == "file" else {"processing_class": own})
    collator = DataCollatorForCompletionOnlyLM(ASSISTANT, tokenizer=tokenizer) if source == "folder" else None
    trainer = sft(collator, CHATS, arguments=arguments, chat_template_path=paths.get(source), max_steps=1, **STRICT)
    expected = sft(collator, CHATS, trl).evaluate()["eval_loss"]

    assert trainer.train().training_loss == pytest.approx(expected, abs=TOLERANCE)
    assert trainer.evaluate()["eval_loss"] < expected
    trainer.save_model()
    waggle.Model.load(trainer.args.output_dir).save(tmp_path / "merged")
    assert AutoTokenizer.from_pretrained(trainer.args.output_dir).chat_template == tokenizer.chat_template
    assert trainer.warnings == []
