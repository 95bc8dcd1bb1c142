"""Models are evaluated on a table, and compared on the same rows."""

from datetime import date

import pytest
import waggle
from datasets import ClassLabel, Dataset
from pyspark.sql import Row
from test_manual import TINY_MODEL

TYPE = "struct<day:date,food:string>"
USUAL = Row(day=date(2027, 3, 1), food=None)
RARE = Row(day=date(2027, 3, 1), food="fish")
COLUMNS = f"body string, booking {TYPE}, channel string"


def short(completions, **columns):
    return [float(len(text) < 1000 and channel == "web") for text, channel in zip(completions, columns["channel"], strict=True)]


@pytest.fixture(scope="module")
def model(spark, tmp_path_factory):
    """Has learned to answer USUAL to anything."""
    rows = spark.createDataFrame([(f"Book {n}.", USUAL, "web") for n in range(4, 44)], COLUMNS)
    trainer = waggle.Sft(
        TINY_MODEL, inputCol="body", labelCol="booking", steps=50, batch_size=4, learning_rate=0.02, eval_steps=0
    )
    return trainer.fit(rows, tmp_path_factory.mktemp("evaluate") / "sft")


@pytest.fixture(scope="module")
def table(spark):
    """Has equal rows, and two that cannot be scored."""
    rows = [("Book 1.", USUAL, "web")] * 15 + [("Book 2.", RARE, None)] * 5 + [(None, USUAL, "web"), ("Book 3.", None, "app")]
    return spark.createDataFrame(rows, COLUMNS)


def value(result, model, name, metric):
    (found,) = [one for one in result.metrics if (one["model"], one["name"], one["metric"]) == (model, name, metric)]
    return found["value"], found["rows"], found["verdict"]


@pytest.mark.slice
def test_a_baseline_and_a_trained_model_are_compared_by_row_field_and_slice(model, table):
    base = waggle.Model(TINY_MODEL).setParams(maxTokens=3)

    result = waggle.evaluate({"base": base, "sft": model}, table, by="channel", instruction="Extract.")

    assert "records 0.00 → 0.75 (15 won, 0 lost), better" in str(result)
    assert "Not scored: 1 row (column 'booking' is null)" in result._repr_html_().replace("&#x27;", "'")
    assert value(result, "sft", "day", "recall") == (1, 20, "better")
    assert value(result, "sft", "food", "recall") == (0, 5, "no clear change")
    assert value(result, "sft", "channel is null", "records") == (0, 5, "no clear change")
    assert [sum(one[key] for key in ("cut_off", "not_parsed")) for one in result.faults] == [20, 0]
    assert result.rows.columns == ["body", "booking", "channel", "base", "sft"]
    assert result.rows.select("base.prediction").dtypes == [("prediction", TYPE)]
    rows = result.rows.collect()
    assert [(row.sft.prediction, row.sft.correct) for row in rows[14:16]] == [(USUAL, True), (USUAL, False)]
    assert rows[15].sft.scores == {"json": 1 / 2, "field/day/precision": 1, "field/day/recall": 1, "field/food/recall": 0}
    assert [row.sft.unscored for row in rows[19:]] == [None, "column 'body' is null", "column 'booking' is null"]


def test_numbers_do_not_depend_on_partitions_and_the_table_is_not_read_again(spark, model, table, tmp_path):
    table.write.parquet(str(tmp_path / "rows"))
    stored = spark.read.parquet(str(tmp_path / "rows"))

    first, second = (waggle.evaluate(model, rows, reward="random") for rows in (table.coalesce(1), stored.repartition(3)))

    assert first.metrics == second.metrics
    for file in (tmp_path / "rows").glob("*.parquet"):
        file.unlink()
    assert second.rows.where("model.correct").count() == 15


def test_a_runs_code_scores_only_if_the_user_has_trained_or_named_it(model, table, tmp_path):
    keys = {"steps": 1, "problems": 2, "num_generations": 2, "max_tokens": 2, "eval_strategy": "no"}
    trained = waggle.Grpo(model, short, **keys).fit(table.dropna().replace("Book 1.", "Book 4."), tmp_path / "rl")

    def rewards(given):
        return {one["metric"]: one["value"] for one in waggle.evaluate(given, table).metrics if "reward/" in one["metric"]}

    assert rewards(trained) == rewards(tmp_path / "rl") == {"reward/json": 0, "reward/short": 0.75}
    assert rewards(waggle.Model.load(tmp_path / "rl")) == {"reward/json": 0}


def test_rows_that_a_run_or_its_predecessor_trained_on_count_for_no_model(spark, model, table, tmp_path):
    more = spark.createDataFrame([("Book 1.", USUAL, "web")], COLUMNS)
    later = waggle.Sft(model, inputCol="body", labelCol="booking", steps=1, eval_strategy="no").fit(more, tmp_path / "later")
    base = waggle.Model(TINY_MODEL).setParams(maxTokens=1)
    first = spark.createDataFrame([("Book  7.", USUAL, "web")], COLUMNS)

    result = waggle.evaluate({"base": base, "later": later}, first.union(table))

    assert "Not scored: 16 rows (in the training data of later)" in str(result)
    assert [value(result, name, "", "records")[1] for name in ("base", "later")] == [5, 5]
    assert result.rows.where("base.unscored LIKE 'in the training%' AND base.text IS NULL").count() == 16
    with pytest.raises(waggle.Error, match="no row is left without those in the training data of model"):
        waggle.evaluate(later, more)

    later.save(str(tmp_path / "copy"))
    for _ in range(2):
        waggle.Model.load(tmp_path / "copy").write().overwrite().save(str(tmp_path / "copy"))
    with pytest.raises(waggle.Error, match="no row is left without those in the training data of model"):
        waggle.evaluate(tmp_path / "copy", more)
    (tmp_path / "later").rename(tmp_path / "moved")
    assert waggle.evaluate(tmp_path / "copy", more, max_tokens=1).unscored == []


def test_data_that_mark_their_held_out_rows_are_scored_on_those(spark, tmp_path):
    for split, rows in [("train", 4), ("validation", 2), ("test", 1)]:
        (tmp_path / f"{split}.csv").write_text("text,mood\n" + f"A {split} row.,good\n" * rows)
    marked = spark.createDataFrame(
        [("A.", "good", "train"), ("B.", "good", None), ("C.", "bad", "test")], ["text", "mood", "split"]
    )

    folder, column, unmarked = (
        waggle.evaluate(TINY_MODEL, rows, labelCol="mood", max_tokens=1) for rows in (tmp_path, marked, marked.limit(2))
    )

    assert [value(result, "model", "", "accuracy")[1] for result in (folder, column, unmarked)] == [3, 1, 2]
    assert column.unscored == [{"reason": "not held out by column split", "rows": 2}]


def _moods(*names):
    rows = Dataset.from_dict({"text": ["Fine.", "Good.", "Nice.", "Awful."], "mood": [1, 1, 1, 0]})
    return rows.cast_column("mood", ClassLabel(names=list(names)))


@pytest.mark.parametrize(("save", "name"), [(Dataset.to_parquet, "test.parquet"), (Dataset.save_to_disk, "")])
def test_the_classes_of_stored_files_are_evaluated_by_their_names(save, name, spark, tmp_path):
    save(_moods("sad", "glad"), str(tmp_path / name))

    result = waggle.evaluate(TINY_MODEL, tmp_path, labelCol="mood", max_tokens=1)

    assert {cell["label"]: cell["rows"] for cell in result.confusion} == {"glad": 3, "sad": 1}


def test_files_with_other_class_names_are_refused_only_if_the_column_is_read(spark, tmp_path):
    for folder, names in [("joy", ["sad", "glad"]), ("irony", ["plain", "ironic"])]:
        (tmp_path / folder).mkdir()
        _moods(*names).to_parquet(tmp_path / folder / "rows.parquet")
    files, differ = str(tmp_path / "*/rows*"), "column 'mood': its class names differ between .*irony.* and .*joy"

    with pytest.raises(waggle.Error, match=differ):
        waggle.evaluate(TINY_MODEL, files, labelCol="mood", max_tokens=1)
    with pytest.raises(waggle.Error, match=differ):
        waggle.Sft(TINY_MODEL, inputCol="text", labelCol="mood", steps=1).fit(files, tmp_path / "run")
    assert waggle.Model.load(TINY_MODEL).transform(files, "text", max_tokens=1).count() == 8


def test_numbered_files_with_other_class_names_are_refused(spark, tmp_path):
    _moods("sad", "glad").to_parquet(tmp_path / "task1.parquet")
    _moods("plain", "ironic").to_parquet(tmp_path / "task2.parquet")

    with pytest.raises(waggle.Error, match=r"its class names differ between .*task1.* and .*task2"):
        waggle.evaluate(TINY_MODEL, tmp_path, labelCol="mood", max_tokens=1)


def test_the_numbers_of_a_json_file_are_read_as_written_and_returned_as_numbers(spark, tmp_path):
    file = tmp_path / "rows.jsonl"
    file.write_text('{"price": 19.90, "item": {"kg": 1.50}, "answer": 4.0, "text": "19.90 1.50", "reply": "Yes"}')
    model = waggle.Model.load(TINY_MODEL)

    filled, written = (model.score(file, prompt, "reply").first() for prompt in ("{price} {item.kg}", "text"))

    assert filled.score == written.score
    assert (filled.price, filled.item.kg, filled.answer) == (19.9, 1.5, 4.0)
    assert waggle.evaluate(model, file, inputCol="text", reward="random", max_tokens=1).rows.first().price == 19.9


def test_a_number_is_one_slice_however_a_file_writes_it(spark, tmp_path):
    file = tmp_path / "rows.jsonl"
    file.write_text('{"prompt": "Hi", "level": 4.5}\n{"prompt": "Ho", "level": 4.50}')

    result = waggle.evaluate(TINY_MODEL, file, reward="random", by="level", max_tokens=1)

    assert len({one["name"] for one in result.metrics if one["kind"] == "slice"}) == 1


def test_an_untrained_model_predicts_the_classes_of_a_file(tmp_path):
    (tmp_path / "rows.csv").write_text("text,mood\n" + "Fine.,good\n" * 3 + "Awful.,bad\n" * 2)

    result = waggle.evaluate(TINY_MODEL, tmp_path / "rows.csv", labelCol="mood", max_tokens=1)

    assert value(result, "model", "good", "recall") == (0, 3, None)
    assert [(cell["label"], cell["prediction"], cell["rows"]) for cell in result.confusion] == [
        ("good", None, 3),
        ("bad", None, 2),
    ]


def test_models_without_a_label_are_compared_by_a_reward(table):
    result = waggle.evaluate([TINY_MODEL, TINY_MODEL], table.selectExpr("body AS prompt", "channel"), reward=short, max_tokens=1)

    assert "reward/short 0.71 → 0.71 (0 won, 0 lost)" in str(result)


def test_what_cannot_be_evaluated_stops_with_one_message(model, table):
    def broken(completions, **columns):
        raise ValueError("no luck")

    for arguments, message in [
        ((TINY_MODEL, table.selectExpr("body AS prompt")), "Missing value: labelCol or reward"),
        ((model, table.drop("booking")), "Unknown column: booking .it was the label in training"),
        ((model, table.where("booking IS NULL")), "no row can be scored; in the first, column 'booking' is null"),
        ((model, table, "chanel"), "Unknown column: chanel"),
        (({"channel": model}, table), "Invalid name of a model: channel"),
        ((model, table.limit(1), None, broken), "no luck"),
    ]:
        with pytest.raises(waggle.Error, match=message):
            waggle.evaluate(*arguments)


def test_a_reward_evaluator_scores_typed_predictions(model, table):
    predicted = model.transform(table.dropna(subset=["body", "booking"]))

    assert waggle.RewardEvaluator("exact-match", inputCol="body", labelCol="booking").evaluate(predicted) == 0.75
    assert waggle.RewardEvaluator("json", inputCol="body").evaluate(predicted.withColumnRenamed("booking", "label")) == (
        pytest.approx((15 + 5 / 2) / 20)
    )


def test_rewards_get_no_images_that_the_model_could_not_see(model, table):
    rows = table.limit(1).selectExpr("*", "'missing.png' AS image")

    assert waggle.evaluate(model, rows).unscored == []
    assert waggle.RewardEvaluator("exact-match", labelCol="booking").evaluate(model.transform(rows)) == 1
