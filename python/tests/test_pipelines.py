"""Training on chats with Python rewards, and Spark ML persistence."""

import json
import shutil
import subprocess
from pathlib import Path

import pandas as pd
import pytest
import waggle
from pyspark.ml import Pipeline, PipelineModel, Transformer
from pyspark.ml.util import DefaultParamsReadable, DefaultParamsWritable

ROOT = Path(__file__).parents[2]
CHAT_MODEL = ROOT / "driver/src/test/resources/reward-models/base"


def chat(number):
    turns = [("system", "Add."), ("user", "1+1"), ("assistant", "2"), ("user", f"{number}+1")]
    return [{"role": role, "content": content} for role, content in turns]


CHATS = [{"prompt": chat(number), "answer": str(number + 1), "target_length": 3} for number in range(12)]


class Unchanged(Transformer, DefaultParamsReadable, DefaultParamsWritable):
    """Makes PySpark save a pipeline by itself instead of through the JVM."""

    def _transform(self, dataset):
        return dataset


@pytest.fixture(scope="module")
def chats(spark):
    return spark.createDataFrame(CHATS, "prompt array<struct<role: string, content: string>>, answer string, target_length int")


@pytest.fixture(scope="module")
def fitted(chats, tmp_path_factory):
    def concise(completions, target_length, **kwargs):
        return [-abs(len(c[0]["content"]) - n) for c, n in zip(completions, target_length, strict=True)]

    folder = tmp_path_factory.mktemp("pipeline")
    trainer = waggle.Grpo(
        model=CHAT_MODEL,
        reward_funcs=[concise, "finished"],
        reward_weights=[0.5, 2],
        max_steps=2,
        problems=2,
        num_generations=4,
        max_completion_length=4,
        beta=0.1,
        lora=2,
        bf16=False,  # In bfloat16, merging an adapter into float32 weights changes how they are rounded.
        optimizer={"learning_rate": 0.25},
        output_dir=folder / "run",
    )
    Pipeline(stages=[trainer]).save(str(folder / "unfitted"))
    pipeline = Pipeline.load(str(folder / "unfitted")).fit(chats, {trainer.num_generations: 3})
    pipeline.stages[0].setParams(maxTokens=4, temperature=1, topK=20, seed=7)
    return pipeline


@pytest.mark.slice
def test_a_saved_pipeline_trains_with_its_keywords_and_functions(fitted):
    model = fitted.stages[0]
    rollouts = model.rollouts.collect()
    assert len(rollouts) == 2 * 2 * 3
    for row in rollouts:
        assert row.reward == -0.5 * abs(len(row.completion) - 3) + 2 * row.rewards["finished"]
    assert [(row.step, row.lr) for row in model.metrics.collect()] == [(1, 0.25), (2, 0.25)]
    assert json.loads(next(Path(model.path).rglob("adapter_config.json")).read_text())["r"] == 2


def stored_dtypes(folder):
    (file,) = folder.glob("*.safetensors")
    content = file.read_bytes()
    header = json.loads(content[8 : 8 + int.from_bytes(content[:8], "little")])
    return file.stem, {tensor["dtype"] for name, tensor in header.items() if name != "__metadata__"}


def test_save_takes_a_dtype_or_writes_the_adapter_alone(fitted, tmp_path):
    fitted.stages[0].save(tmp_path / "adapter", adapter_only=True)
    assert stored_dtypes(tmp_path / "adapter") == ("adapter_model", {"F32"})

    waggle.Model.load(tmp_path / "adapter").save(tmp_path / "merged")
    assert stored_dtypes(tmp_path / "merged") == ("model", {"F32"})

    template = tmp_path / "merged" / "additional_chat_templates" / "short.jinja"
    template.parent.mkdir()
    template.write_text("{{ messages[-1].content }}")
    waggle.Model.load(tmp_path / "merged").write().overwrite().save(tmp_path / "merged", dtype="bfloat16")
    assert stored_dtypes(tmp_path / "merged") == ("model", {"BF16"})
    assert template.is_file()

    config = tmp_path / "adapter" / "adapter_config.json"
    config.write_text(json.dumps(json.loads(config.read_text()) | {"base_model_name_or_path": str(tmp_path / "merged")}))
    with pytest.raises(waggle.Error, match="has other weights than it was trained on"):
        waggle.Model.load(tmp_path / "adapter")
    (tmp_path / "adapter" / "waggle_base.json").unlink()
    with pytest.raises(waggle.Error, match="overwriting would delete its base model"):
        waggle.Model.load(tmp_path / "adapter").write().overwrite().save(tmp_path / "merged", adapter_only=True)

    adapted = waggle.Model.load(tmp_path / "adapter")
    adapted.write().overwrite().save(tmp_path / "merged")
    assert adapted.path.endswith("merged")


def test_a_saved_model_is_a_hugging_face_folder_with_its_params(fitted, chats, tmp_path):
    path, prompts = tmp_path / "model", chats.select("prompt")
    rows = fitted.transform(prompts).collect()
    assert all(row.answer is not None for row in rows)
    fitted.stages[0].save(path)
    loaded = waggle.Model.load(path)
    loaded.write().overwrite().save(path)

    assert (path / "model.safetensors").exists()
    assert loaded.transform(prompts).collect() == rows
    greedy = loaded.transform(prompts, {loaded.temperature: 0}).collect()
    assert loaded.transform(prompts, top_p=1e-6).collect() == greedy != rows
    with pytest.raises(waggle.Error, match="it is not a run"):
        loaded.metrics.count()


def test_a_table_is_answered_by_search_or_with_labels(fitted, chats):
    def fits(completions, target_length, **kwargs):
        return [-abs(len(c[0]["content"]) - 2 * n) for c, n in zip(completions, target_length, strict=True)]

    def answers(table, **keys):
        return [row.prediction for row in fitted.stages[0].transform(table, **keys).collect()]

    searched = answers(chats, sampler={"type": "best-of-n", "n": 8}, reward=fits)
    errors = [(abs(len(best) - 6), abs(len(first) - 6)) for best, first in zip(searched, answers(chats), strict=True)]

    assert all(best <= first for best, first in errors)
    assert any(best < first for best, first in errors)
    assert set(answers(chats, labels=["12", "1", "no"])) <= {"12", "1", "no"}
    with pytest.raises(waggle.Error, match="Missing value: reward"):
        answers(chats, sampler="best-of-n")


def test_saving_to_the_run_folder_suggests_a_folder_that_keeps_the_run(fitted):
    model = fitted.stages[0]
    with pytest.raises(waggle.Error, match=r"it holds a run.*such as .*/run/final\)"):
        model.save(model.path)
    model.save(Path(model.path, "final"))
    assert model.metrics.count() == 2


def test_a_base_model_finds_a_standard_prompt_column(spark):
    model = waggle.Model.load(CHAT_MODEL)
    tables = [[{column: chat(1)}] for column in ("question", "prompt", "messages")]
    (answer,) = {model.transform(table, max_tokens=2).first().answer for table in tables}
    assert answer is not None


@pytest.mark.parametrize("others", [[], [Unchanged()]], ids=["jvm", "python"])
def test_a_released_pipeline_loads_and_is_saved_over_its_path(spark, tmp_path, others):
    path = str(shutil.copytree(ROOT / "integration-tests/src/test/resources/released-pipeline", tmp_path / "pipeline"))
    sums = spark.createDataFrame([(f"{b}+{b}=",) for b in range(3)], "question string")
    first = PipelineModel([*others, *PipelineModel.load(path).copy().stages])
    first.write().overwrite().save(path)
    second = PipelineModel.load(path)
    second.write().overwrite().save(path)
    for pipeline in (first, second, PipelineModel.load(path)):
        assert [row.prediction for row in pipeline.transform(sums).collect()] == ["777=", "26==", "668"]


def test_a_trainer_that_the_jvm_saved_fits(spark, chats, tmp_path):
    jvm = spark._jvm
    stages = spark.sparkContext._gateway.new_array(jvm.org.apache.spark.ml.PipelineStage, 1)
    trainer = jvm.org.waggle.ml.PolicyTrainer().setModel(str(CHAT_MODEL)).setRun(str(tmp_path / "run")).setOutputCol("said")
    stages[0] = trainer.setRecipe("phases: {type: sft, steps: 1, batch-size: 2}")
    jvm.org.apache.spark.ml.Pipeline().setStages(stages).save(str(tmp_path / "saved"))

    (model,) = Pipeline.load(str(tmp_path / "saved")).fit(chats).stages
    assert model.transform(chats, max_tokens=2).first().said is not None


def test_a_replay_query_without_the_needed_columns_is_refused_before_training(spark, tmp_path):
    sampling = {"type": "grpo", "name": "sample", "steps": 1, "problems": 2}
    query = {"type": "query", "sql": "SELECT prompt FROM rollouts"}
    phases = [sampling, sampling | {"name": "replay", "completions": "recorded", "task": query}]

    with pytest.raises(waggle.Error, match=r"use SELECT \*.*phases.replay.task"):
        waggle.Grpo(model=CHAT_MODEL, reward="math", settings={"phases": phases}).fit(pd.DataFrame(CHATS), tmp_path / "run")

    assert not (tmp_path / "run/metrics.jsonl").exists()


def test_pairs_from_pandas_or_a_file_need_no_reward(spark, tmp_path):
    pairs = pd.DataFrame([{"prompt": row["prompt"], "chosen": row["answer"], "rejected": "0", "note": None} for row in CHATS])
    pairs.to_json(tmp_path / "pairs.jsonl", orient="records", lines=True)
    trainer = waggle.Dpo(model=CHAT_MODEL, steps=1, batch_size=2, output_dir=tmp_path / "run")

    models = [trainer.fit(table=pairs[:10], eval_dataset=pairs[10:]), trainer.fit(tmp_path / "pairs.jsonl")]
    assert [Path(model.path).name for model in models] == ["run", "run-2"]
    assert [model.metrics.first().loss for model in models] == pytest.approx([0.6931] * 2, abs=1e-4)
    assert models[0].rollouts.count() == 0
    with pytest.raises(waggle.Error, match="answer") as refusal:
        trainer.setParams(reward="math").fit(pairs[:10], tmp_path / "none", eval_dataset=pairs[10:])
    assert "global_temp" not in str(refusal.value)
    assert not (tmp_path / "none/metrics.jsonl").exists()


def test_a_run_resumes_with_its_stored_function(fitted, tmp_path):
    run = shutil.copytree(fitted.stages[0].path, tmp_path / "run", ignore=shutil.ignore_patterns("checkpoints"))
    weights = "checkpoints/step-000002/policy/adapter_model.safetensors"
    assert Path(waggle.resume(run).path, weights).read_bytes() == Path(fitted.stages[0].path, weights).read_bytes()


def test_a_plugins_method_has_a_class_once_the_session_has_its_jar(chats, tmp_path):
    files = {
        "my/Mine.java": "package my; import org.waggle.common.spi.*; public class Mine implements Plugin {"
        " public void register(ComponentRegistry registry) { registry.addMethods(Mine.class); } }",
        "my/methods/my-way.yaml": "{about: Three samples., paper: None, keys: {type: rl, allocator: 3}}",
        "META-INF/services/org.waggle.common.spi.Plugin": "my.Mine",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    subprocess.run(["javac", "-proc:none", "-cp", waggle.jars()[-1], "my/Mine.java"], cwd=tmp_path, check=True)
    subprocess.run(["jar", "cf", "mine.jar", "my", "META-INF"], cwd=tmp_path, check=True)
    assert not hasattr(waggle, "MyWay")

    waggle.session(spark_jars=tmp_path / "mine.jar")
    assert waggle.MyWay is waggle.method("my-way")
    trainer = waggle.MyWay(CHAT_MODEL, "math", steps=1, problems=2, max_tokens=2, selector="all")
    assert trainer.fit(chats, tmp_path / "run").rollouts.count() == 2 * 3


def test_errors_name_python_arguments(fitted, chats):
    with pytest.raises(waggle.Error, match=r"top_p=2\b"):
        waggle.Grpo(CHAT_MODEL, "math", top_p=2).fit(chats)
    with pytest.raises(waggle.Error, match=r"settings=\{'engine.lanes': 0\}"):
        waggle.Grpo(CHAT_MODEL, "math", {"engine.lanes": 0}).fit(chats)
    with pytest.raises(waggle.Error, match=r'waggle\.resume\("/'):
        waggle.Grpo(CHAT_MODEL, "math").fit(chats, fitted.stages[0].path)
    with pytest.raises(waggle.Error, match=r"^Missing value: reward \(pass a function"):
        waggle.Grpo(CHAT_MODEL).fit(chats)
    with pytest.raises(waggle.Error, match="neither a model"):
        waggle.Model.load(ROOT / "docs")
    with pytest.raises(waggle.Error, match="nope"):
        waggle.Model.load("./nope")
