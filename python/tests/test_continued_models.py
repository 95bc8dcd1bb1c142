"""A trained model keeps its prompt format when it is trained further."""

from pathlib import Path

import waggle
from pyspark.ml import PipelineModel
from test_manual import TINY_MODEL

FORMAT = {
    "models.policy.prompts": {"type": "chat", "system": "Return JSON."},
    "task.columns": {"prompt": "Extract: {text}", "answer": "label"},
}


def test_a_model_its_checkpoint_and_its_saved_stage_keep_the_format(spark, tmp_path, capsys):
    table = spark.createDataFrame([(f"A table for {n}.", f"{n}") for n in range(4)], "text string, label string")
    first = waggle.Sft(TINY_MODEL, steps=1, settings=FORMAT).fit(table, tmp_path / "first")
    (checkpoint,) = Path(first.path, "checkpoints").glob("step-*")
    loaded = waggle.Model.load(checkpoint)
    PipelineModel([loaded]).save(str(tmp_path / "pipeline"))
    (stage,) = (tmp_path / "pipeline/stages").iterdir()

    policy = waggle.Model.load(checkpoint / "policy")
    assert loaded.score(table, reply="label").collect() == policy.score(table, reply="label").collect()
    for number, model in enumerate([first, loaded, stage]):
        capsys.readouterr()
        waggle.Sft(model, steps=1).fit(table, tmp_path / f"next-{number}")
        assert r"Return JSON.<|im_end|>\n<|im_start|>user\nExtract: A table for" in capsys.readouterr().out


def test_another_prompt_column_fills_the_template_for_all_compared_models(spark, tmp_path):
    table = spark.createDataFrame([(f"A table for {n}.", f"{n}") for n in range(4)], "text string, label string")
    model = waggle.Sft(TINY_MODEL, steps=1, settings=FORMAT).fit(table, tmp_path / "run").setParams(maxTokens=8, temperature=1.0)
    base = waggle.Model(TINY_MODEL).setParams(maxTokens=8, temperature=1.0)

    def answers(column, **named):
        rows = spark.createDataFrame([("Two seats.", "2")], f"{column} string, label string")
        compared = waggle.evaluate({"base": base, "sft": model}, rows, reward="random", **named).rows.first()
        return model.transform(rows, question=named.get("inputCol")).first().answer, compared.base.text, compared.sft.text

    trained = answers("text")
    assert answers("question") == trained
    assert answers("body", inputCol="body") == trained
    model.setInputCol("body")
    assert answers("body") == trained
