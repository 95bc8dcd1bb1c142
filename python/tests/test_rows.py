"""Local data reach training and the rewards as they are."""

import json
from datetime import date, datetime
from pathlib import Path

import pandas
import pyarrow
import pyarrow.parquet
import pytest
import waggle
from datasets import ClassLabel, Dataset, DatasetDict
from waggle._files import table_or_files
from waggle._tables import data_frame, splits

MODEL = {"type": "random-llama", "alphabet": "0123456789+=", "max-positions": 16, "hidden-size": 32}
CALLS = [{"factor": 0.5, "id": 1}, {"id": "a", "factor": 2, "unit": None}, {"id": 2**70}]


def test_rewards_get_each_rows_own_values_and_paths_follow_chdir(spark, tmp_path, monkeypatch):
    def exact(completions, arguments, expected, **kwargs):
        assert [json.dumps(value) for value in arguments] == expected
        return [0.0] * len(completions)

    monkeypatch.chdir(tmp_path)
    rows = [
        {"prompt": f"{n}+1=", "arguments": value, "expected": json.dumps(value)}
        for n, value in enumerate([*CALLS, 2, "2", "2 cm"])
    ]
    keys = {"steps": 1, "problems": 6, "num_generations": 2, "max_tokens": 2, "output_dir": "out"}
    model = waggle.Grpo(MODEL, exact, {"task.held-out": 0}, **keys).fit(rows)
    assert Path(model.path).resolve() == tmp_path.resolve() / "out"
    assert (tmp_path / "out/recipe.yaml").exists()


def test_rewards_get_timestamps_in_whatever_unit_each_parquet_file_has(spark, tmp_path):
    def exact(completions, at, events, by_name, **kwargs):
        expected = datetime(1969, 7, 20, 20, 17, 40, 123456)
        assert (at[0], events[0], by_name[0]) == (expected, [{"at": expected, "n": 1}], {"a": expected})
        return [0.0] * len(completions)

    (tmp_path / "data").mkdir()
    at = datetime(1969, 7, 20, 20, 17, 40, 123456)
    for n, unit in enumerate(["ns", "us"]):
        time = pyarrow.timestamp(unit)
        events = pyarrow.list_(pyarrow.struct({"at": time, "n": pyarrow.int64()}))
        types = {"prompt": pyarrow.string(), "at": time, "events": events, "by_name": pyarrow.map_(pyarrow.string(), time)}
        row = {"prompt": f"{n}+1=", "at": at, "events": [{"at": at, "n": 1}], "by_name": {"a": at}}
        pyarrow.parquet.write_table(pyarrow.Table.from_pylist([row], pyarrow.schema(types)), tmp_path / f"data/{unit}.parquet")

    keys = {"steps": 1, "problems": 2, "num_generations": 2, "max_tokens": 2}
    model = waggle.Grpo(MODEL, exact, {"task.held-out": 0}, **keys).fit(tmp_path / "data", tmp_path / "run")
    assert model.rollouts.where("reward = 0").count() == 4


def test_dates_and_zoned_timestamps_of_a_saved_dataset_are_iso_text(spark, tmp_path):
    at = pandas.to_datetime(["2001-09-09T10:46:40.5+09:00"]).as_unit("ns")
    table = pyarrow.table({"prompt": ["1+1="], "day": [date(2024, 2, 29)], "at": at})
    Dataset(table).save_to_disk(tmp_path / "data")

    row = table_or_files(tmp_path / "data", "", exact=False).first()
    assert (row["day"], row["at"]) == ("2024-02-29", "2001-09-09T01:46:40.500Z")


@pytest.mark.parametrize("save", [None, Dataset.to_parquet, Dataset.save_to_disk])
def test_classes_are_trained_by_their_names(save, spark, tmp_path):
    rows = Dataset.from_dict({"question": ["1=", "2="], "answer": [1, 0]})
    rows = rows.cast_column("answer", ClassLabel(names=["20", "31"]))
    path = str(tmp_path / ("rows.parquet" if save is Dataset.to_parquet else "rows"))
    if save:
        save(rows, path)
    waggle.Sft(MODEL, settings={"task.held-out": 0}, steps=1).fit(path if save else rows, tmp_path / "run")
    assert sorted(row.answer for row in spark.read.parquet(str(tmp_path / "run/data/*.parquet")).collect()) == ["20", "31"]


def test_a_dataset_dict_is_trained_and_held_out_by_its_splits(spark, tmp_path, capsys):
    table = DatasetDict({name: Dataset.from_dict({"body": [str(n)]}) for n, name in enumerate(["test", "train", "validation"])})
    waggle.Sft(MODEL, steps=1, dataset_text_field="body").fit(table, tmp_path / "run")
    out = capsys.readouterr().out
    assert "splits: test (kept out of training), train (train), validation (held out)" in out
    assert "1 to train on, 1 held out" in out
    with pytest.raises(waggle.Error, match="must have the split train"):
        waggle.Sft(MODEL).fit(DatasetDict(test=table["test"]))
    with pytest.raises(waggle.Error, match="whether to train on the split synthetic beside train"):
        waggle.Sft(MODEL).fit(DatasetDict(train=table["train"], synthetic=table["test"]))


@pytest.mark.parametrize("names_validation", [False, True])
def test_no_copy_of_a_dataset_dicts_test_question_is_trained_on(spark, tmp_path, names_validation):
    table = DatasetDict(
        train=Dataset.from_dict({"prompt": ["1+0", "1+1", "1+2", "1+3"], "completion": ["1", "2", "3", "4"]}),
        validation=Dataset.from_dict({"prompt": ["1+4"], "completion": ["5"]}),
        test_unlabeled=Dataset.from_dict({"prompt": ["1+2", "1+5"]}),
        test_hidden=Dataset.from_dict({"prompt": ["1+3"], "completion": [None]}),
        test_empty=Dataset.from_dict({"prompt": []}),
    )
    waggle.Sft(MODEL, steps=1).fit(table, tmp_path / "run", eval_dataset={"a": table["validation"]} if names_validation else None)
    trained = spark.read.parquet(str(tmp_path / "run/data/train-*.parquet")).collect()
    assert sorted(row.prompt for row in trained) == ["1+0", "1+1"]


def test_a_dataset_dict_holds_out_only_what_the_initial_model_has_not_learned(spark, tmp_path):
    def rows(*numbers):
        return Dataset.from_dict({"prompt": [f"1+{n}" for n in numbers], "completion": ["1"] * len(numbers)})

    def held_out(run):
        return sorted(row.prompt for row in spark.read.parquet(str(tmp_path / run / "data/held-out-*.parquet")).collect())

    later = waggle.Sft(waggle.Sft(MODEL, steps=1).fit(rows(0, 1), tmp_path / "first"), steps=1)
    later.fit(DatasetDict(train=rows(2, 3), test=rows(1, 4)), tmp_path / "dict")
    later.fit(rows(2, 3), tmp_path / "stated", eval_dataset=rows(1, 4))
    assert held_out("dict") == ["1+4"]
    assert held_out("stated") == ["1+1", "1+4"]


def test_splits_are_chosen_as_in_a_folder(spark):
    def chosen(*names):
        table = DatasetDict({name: Dataset.from_dict({"text": [name]}) for name in names})
        return [list(split["text"]) for split in splits(table, hold_out=True)[:2]]

    assert chosen("train_gen", "train_sft", "test_gen", "test_sft") == [["train_sft"], ["test_sft"]]
    assert chosen("train", "test_matched", "test_mismatched") == [["train"], ["test_matched", "test_mismatched"]]
    rows = Dataset.from_dict({"text": ["a"]})
    with pytest.raises(waggle.Error, match="Invalid split: test has no rows"):
        splits(DatasetDict(train=rows, test=rows.select([])), hold_out=True)


def test_inference_keeps_values_beside_those_of_another_type(spark):
    chat = [{"role": "user", "content": "Hi"}]
    rows = data_frame([{"prompt": "Hi", "big": 2**53 + 1, "small": 7}, {"prompt": chat, "big": 2.5, "small": 2.5}]).collect()
    assert [tuple(row) for row in rows] == [("Hi", str(2**53 + 1), 7), (json.dumps(chat), "2.5", 2.5)]


def test_inference_keeps_a_struct_unless_it_would_change_a_prompt(spark):
    even = [{"role": "user", "content": "Hi"}, {"role": "assistant", "content": None, "tool_calls": [{"arguments": CALLS[0]}]}]
    uneven = [{"role": "assistant", "tool_calls": [{"arguments": arguments} for arguments in CALLS[:2]]}]
    row = data_frame([{"even": even, "uneven": uneven}]).first()
    assert row.even[0].content == "Hi"
    assert row.uneven == json.dumps(uneven)


def test_an_oversized_value_is_refused_before_it_reaches_spark():
    table = pandas.DataFrame({"prompt": [[], [{"role": "user", "content": "x" * 20_000_001}]]})
    with pytest.raises(waggle.Error, match="index 1: column 'prompt' is larger than the limit of 20 MB"):
        data_frame(table)
