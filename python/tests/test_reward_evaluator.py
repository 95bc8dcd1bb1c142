"""The mean reward of a table's completions, alone and in Spark ML's tuning."""

from pathlib import Path
from statistics import fmean

import pytest
import waggle
from pyspark.ml.tuning import ParamGridBuilder, TrainValidationSplit, TrainValidationSplitModel
from tokenizers import Tokenizer

MODELS = Path(__file__).parents[2] / "driver/src/test/resources/reward-models"
ROWS = [("1+1", "2", 1, "2"), ("5+7", "12", 2, "twelve"), ("2+2", "4", 3, "4"), ("3+4", "7", 4, "It is 8")]


@pytest.fixture(scope="module")
def answered(spark):
    return spark.createDataFrame(ROWS, "prompt string, answer string, wanted_length int, prediction string")


def off_length(completions, wanted_length, **columns):
    return [-abs(len(text) - wanted) for text, wanted in zip(completions, wanted_length, strict=True)]


@pytest.mark.slice
def test_names_keys_and_functions_are_added_up_with_their_weights(answered):
    rewards = ["exact-match", {"type": "regex", "pattern": "twelve"}, off_length]

    assert waggle.RewardEvaluator("exact-match").evaluate(answered) == 2 / 4
    assert waggle.RewardEvaluator(rewards).evaluate(answered) == (2 + 1 - (0 + 4 + 2 + 3)) / 4
    assert waggle.RewardEvaluator(rewards, reward_weights=[4, 2, 0.5]).evaluate(answered) == (8 + 2 - 4.5) / 4


def test_a_schema_may_be_a_dict_whose_keys_keep_their_spelling(spark):
    replies = spark.createDataFrame([("When?", '{"due_date": "2017-02-03"}')], "prompt string, prediction string")
    schema = {"properties": {"due_date": {"format": "date"}}, "additionalProperties": False}

    assert waggle.RewardEvaluator({"type": "json-schema", "schema": schema}).evaluate(replies) == 1


def test_a_function_gets_conversations_as_in_training_and_no_column_of_the_model(spark):
    def shape(prompts, completions, **columns):
        assert not [name for name in columns if name.startswith("prediction")]
        return [10 * len(prompt) + len(reply[0]["content"]) for prompt, reply in zip(prompts, completions, strict=True)]

    table = spark.createDataFrame(
        [([("system", "Add."), ("user", "1+1")], "two", None, 0)],
        "prompt array<struct<role: string, content: string>>, prediction string, prediction_reason string, prediction_sample int",
    )

    assert waggle.RewardEvaluator(shape).evaluate(table) == 23


def test_a_function_that_takes_token_ids_needs_the_tokenizer(answered):
    def tokens(completion_ids, **columns):
        return [len(ids) for ids in completion_ids]

    tokenizer = Tokenizer.from_file(str(MODELS / "base/tokenizer.json"))
    expected = fmean(len(tokenizer.encode(row[3], add_special_tokens=False)) for row in ROWS)

    assert waggle.RewardEvaluator(tokens, tokenizer=MODELS / "base").evaluate(answered) == expected
    with pytest.raises(waggle.Error, match=r"Missing value: tokenizer \(the reward tokens takes completion_ids"):
        waggle.RewardEvaluator(tokens).evaluate(answered)


def test_a_reward_model_gives_the_mean_of_its_scores_while_the_policy_generates(answered):
    generated = waggle.Model(MODELS / "base").transform(answered.drop("prediction"), max_tokens=3)
    judge = waggle.Model(MODELS / "one-label")
    expected = fmean(row.score for row in judge.score(generated, reply="prediction").collect())

    assert waggle.RewardEvaluator(judge).evaluate(generated) == pytest.approx(expected, abs=1e-5)
    assert fmean(row.score for row in judge.score(generated).collect()) == expected


def test_a_row_to_which_no_reward_applies_is_an_error(answered):
    def digits(completions, **columns):
        return [None if text == "twelve" else 1 for text in completions]

    with pytest.raises(waggle.Error, match=r"the row with the prompt '5\+7': No reward applies: digits returned None"):
        waggle.RewardEvaluator(digits).evaluate(answered)


def test_a_train_validation_split_measures_each_setting_and_is_saved_with_its_functions(spark, answered, tmp_path):
    # Without a column answer, transform writes the completions there.
    table = spark.createDataFrame([(f"{n}+1", 40) for n in range(12)], "prompt string, wanted_length int")
    trainer = waggle.Grpo(
        MODELS / "base", off_length, {"evaluators": {}}, steps=1, problems=2, num_generations=2, output_dir=tmp_path / "runs/a"
    )
    grid = ParamGridBuilder().addGrid(trainer.max_completion_length, [1, 4]).build()
    evaluator = waggle.RewardEvaluator(off_length)
    tuning = TrainValidationSplit(
        estimator=trainer, estimatorParamMaps=grid, evaluator=evaluator, parallelism=2, collectSubModels=True, seed=1
    )

    tuned = tuning.fit(table)

    held_out = table.where("rand(1) >= 0.75")
    expected = [fmean(-abs(len(row.answer) - 40) for row in model.transform(held_out).collect()) for model in tuned.subModels]
    assert tuned.validationMetrics == pytest.approx(expected)
    assert expected[0] < expected[1]
    assert not any("_rand" in warning.message for model in tuned.subModels for warning in model.warnings)
    assert "max-tokens: 4" in Path(tuned.bestModel.path, "recipe.yaml").read_text()
    assert sorted(run.name for run in (tmp_path / "runs").iterdir()) == ["a", "a-2", "a-3"]

    tuned.write().option("persistSubModels", "false").save(str(tmp_path / "tuned"))
    assert TrainValidationSplitModel.load(str(tmp_path / "tuned")).getEvaluator().evaluate(answered) == -9 / 4
