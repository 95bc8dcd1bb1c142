"""Batch inference where Python has a part in it: paths, saving, reward functions and messages."""

import pickle
from pathlib import Path

import pytest
import waggle

MODEL = Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base"
ROWS = [{"prompt": f"What is {n} + 1?", "completion": str(n + 1)} for n in range(8)]


@pytest.fixture(scope="module")
def base(spark):
    return waggle.Model.load(MODEL)


def answers(model, table=ROWS[:2], **keys):
    return [row.answer for row in model.transform(table, max_tokens=3, **keys).collect()]


def test_a_model_works_after_it_is_saved_over_its_run_from_another_directory(spark, tmp_path, monkeypatch):
    model = waggle.Sft(model=MODEL, max_steps=1, batch_size=4, output_dir=tmp_path / "out").fit(ROWS)
    monkeypatch.chdir(tmp_path)
    other = waggle.Model.load("out")
    before = answers(other)

    model.write().overwrite().save("out")
    monkeypatch.chdir(tmp_path / "out")

    assert (tmp_path / "out/config.json").is_file()
    assert answers(model) == answers(other) == before


def test_a_model_keeps_its_tools_when_it_is_saved_over_its_run(spark, tmp_path):
    def today() -> str:
        """Returns the date."""
        return "Monday"

    keys = {"steps": 1, "problems": 1, "num_generations": 2, "max_tokens": 4, "settings": {"task.held-out": 0}}
    model = waggle.Grpo(model=MODEL, tools=[today], reward="finished", output_dir=tmp_path / "out", **keys).fit(ROWS)

    model.write().overwrite().save(tmp_path / "out")

    episodes = model.transform(ROWS[:1], max_tokens=4, n=2).collect()
    assert [(row.answer_sample, "today" in row.answer_episode.opening) for row in episodes] == [(0, True), (1, True)]


def test_a_reward_function_cannot_receive_two_columns_of_one_name(spark, base):
    def length(completions, **kwargs):
        return [len(str(completion)) for completion in completions]

    joined = spark.sql("SELECT 1 id, 'hi' prompt, 1 id, 'x' team")

    with pytest.raises(waggle.Error, match=r"^Invalid column: id \(the table has 2 of that name; rename one\)$"):
        base.transform(joined, sampler={"type": "best-of-n", "n": 2}, reward=length, max_tokens=3)


def test_a_path_is_read_as_training_reads_it(spark, base, tmp_path):
    (tmp_path / "rows.csv").write_text("Question;id\n" + "".join(f"{row['prompt']};1\n" for row in ROWS[:2]))
    spark.createDataFrame(ROWS[:2]).coalesce(1).write.parquet(str(tmp_path / "parquet"))

    assert answers(base, tmp_path / "rows.csv") == answers(base, tmp_path / "parquet") == answers(base)
    with pytest.raises(waggle.Error, match=r"none\.jsonl"):
        base.score(tmp_path / "none.jsonl")


def test_repeated_prompts_get_a_hint_once_they_are_sampled(spark, base):
    jvm, log = spark._jvm, spark._jvm.java.io.StringWriter()
    core = jvm.org.apache.logging.log4j.core
    appender = core.appender.WriterAppender.createAppender(None, None, log, "hints", False, True)
    appender.start()
    logger = jvm.org.apache.logging.log4j.LogManager.getRootLogger()
    logger.addAppender(appender)
    copies = [{"prompt": "Tell a story", "copy": n} for n in range(2)]
    try:
        independent = base.transform(copies, temperature=1, max_tokens=3, seed_column="copy")
        assert independent.collect() == independent.collect()
        answers(base, copies)
        assert "hint" not in log.toString()
        answers(base, copies, temperature=1)
    finally:
        logger.removeAppender(appender)

    assert log.toString().count("hint: some rows have the same prompt and seed") == 1


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({"labels": ["1", "2"], "max_tokens": 1}, "must be fewer than max-tokens 1"),
        ({"top_k": 2**40}, "must fit in 32 bits"),
        ({"n": "two"}, 'param "n"'),
        ({"precision": "fp8"}, "must be float32 or bfloat16"),
        ({"quantization": "awq"}, "must be nf4, fp4, none or auto"),
    ],
)
def test_a_limit_is_an_error_of_the_call(base, keys, message):
    with pytest.raises(waggle.Error, match=message):
        base.transform(ROWS, **keys)


def test_score_chooses_an_answer_over_a_completion_only_if_it_was_generated(base):
    answered = base.transform(ROWS[:1], max_tokens=3)

    assert base.score(answered).first().score == base.score(answered, reply="answer").first().score
    with pytest.raises(waggle.Error, match=r"the table has answer and completion \(name one with reply=\)"):
        base.score([ROWS[0] | {"answer": "1"}])


def test_a_qlora_model_scores_on_its_quantized_base(spark, tmp_path):
    def score(model, **keys):
        return model.score(ROWS[:1], **keys).first().score

    trainer = waggle.Sft(MODEL, lora=2, quantization="nf4", max_steps=1, batch_size=4, bf16=False, output_dir=tmp_path / "run")
    model = trainer.fit(ROWS)
    model.save(tmp_path / "merged")

    trained = pytest.approx(score(model), abs=1e-4)
    assert score(waggle.Model.load(tmp_path / "merged")) == trained != score(model, quantization="none")
    with pytest.raises(waggle.Error, match="round the adapter away"):
        model.setParams(quantization="nf4").save(tmp_path / "again")


def test_a_pickle_of_an_earlier_release_gets_the_new_params(base):
    earlier = {name: value for name, value in pickle.loads(pickle.dumps(base.__getstate__())).items() if name != "n"}
    restored = waggle.Model.__new__(waggle.Model)
    restored.__setstate__(earlier)

    assert restored.transform(ROWS[:1], n=2, max_tokens=2).count() == 2
