"""Warnings as records: how a script sees them, and how they reach its run and its model."""

import json
import pickle
import re
import warnings
from pathlib import Path

import pytest
import waggle
from pyspark.ml import Pipeline, PipelineModel
from waggle._messages import Interface
from waggle._training import COMMON
from waggle.trl import GRPOConfig, GRPOTrainer, KTOConfig, KTOTrainer, SFTConfig, SFTTrainer, TrainerCallback
from waggle.trl._runs import _rule_for_warnings

ROOT = Path(__file__).parents[2]
BASE = str(ROOT / "driver/src/test/resources/reward-models/base")
TEXTS = [{"text": f"{n} and one is {n + 1}"} for n in range(4)]
FAST = {"max_steps": 1, "per_device_train_batch_size": 4, "learning_rate": 1e-2, "bf16": False, "save_strategy": "no"}


def names(records):
    return [record.name for record in records]


def test_the_package_warns_only_through_records():
    sources = [file for file in Path(waggle.__file__).parent.rglob("*.py") if file.name != "_warnings.py"]

    assert [file.name for file in sources if re.search(r"warnings\.warn\(|[\"'](hint|warning): ", file.read_text())] == []


def test_a_warning_is_a_named_user_warning_at_the_scripts_line():
    with pytest.warns(UserWarning) as raised:
        waggle.Sft(logging_steps=1)
        GRPOTrainer(BASE, len, GRPOConfig(per_device_train_batch_size=6, report_to="trackio"), train_dataset=[])

    records = [one.message for one in raised]
    assert names(records) == ["setting-without-effect", "devices-inferred", "tracker-skipped"]
    assert {one.filename for one in raised} == {__file__}
    assert str(records[0]) == records[0].message
    assert "logging_steps has no effect" in records[0].message
    assert pickle.loads(pickle.dumps(records)) == records


@pytest.mark.slice
def test_the_catalog_has_every_warning_that_python_raises(spark):
    sources = "".join(path.read_text() for path in Path(waggle.__file__).parent.rglob("*.py"))
    raised = set(re.findall(r'RunWarning\(\s*"([^"]+)"', sources))

    assert "setting-without-effect" in raised
    assert raised <= set(spark._jvm.org.waggle.common.warning.WarningKind.names())


def test_a_failed_run_is_no_model_unless_its_checkpoint_is_named(spark, tmp_path):
    def ratio(completions, trainer_state, **columns):
        return [len(completion) / (1 - trainer_state.global_step) for completion in completions]

    failed = tmp_path / "failed"
    checkpoint = failed / "checkpoints/step-000001/policy"
    with pytest.raises(waggle.Error, match="division by zero"):
        waggle.Grpo(BASE, ratio, steps=3, problems=1, max_tokens=3, output_dir=str(failed)).fit([{"prompt": "a"}])

    for use in (lambda: waggle.Sft(str(failed), steps=1).fit(TEXTS, tmp_path / "next"), lambda: waggle.Model.load(failed)):
        with pytest.raises(waggle.Error, match=f"has not finished .*name {checkpoint} to use its model after step 1 of 3"):
            use()
    assert waggle.Sft(str(checkpoint), steps=1).fit(TEXTS, tmp_path / "next").metrics.count() == 1


TRL = Interface(list(vars(GRPOConfig())), "recipe_settings")


@pytest.mark.parametrize(
    ("interface", "parts", "worded"),
    [
        (TRL, [("KEY", "max-tokens"), ", or ", ("KEY", "group-size")], "max_completion_length, or num_generations"),
        (TRL, [("KEY_AND_NUMBER", "optimizer.schedule.warm-up", "0"), ", or a warm-up"], "warmup_steps=0, or a warm-up"),
        (TRL, [("SET", "phases.grpo.steps=20", "a.b=c", "d=true")], "max_steps=20 recipe_settings={'a.b': 'c', 'd': True}"),
        (
            COMMON,
            [("SET", "phases.grpo.steps=20"), ", or ", ("SET", 'a={"b": "c d"}')],
            "steps=20, or settings={'a': {'b': 'c d'}}",
        ),
        (COMMON, ["at most ", ("ROW_LIMIT",), " 9"], "at most max_length 9"),
        (COMMON, [("SET", "a.b=my top-k", 'c="{x}"')], "settings={'a.b': 'my top-k', 'c': '{x}'}"),
        (COMMON, [("KEY", "task.max-tokens"), ", not ", ("KEY", "task.columns")], "max_length, not task.columns"),
        (Interface(waggle.Grpo._keywords()), [("KEY", "mini-batches")], "mini_batches"),
        (TRL, ["the row's text 'it's max-tokens --run' in /a/group-size/top-k.jsonl"], None),
        (TRL, ["server.js --run tools has the columns top-k and batch-size"], None),
        (COMMON, [r'(such as "a \" top-k --run…), so raise ', ("KEY", "top-k")], r'(such as "a \" top-k --run…), so raise top_k'),
        (COMMON, [("KEY", "evaluators.greedy.max-tokens")], "evaluators.greedy.max-tokens"),
        (COMMON, [("KEY", "validation.batch-size")], "validation.batch-size"),
    ],
)
def test_a_runs_warnings_use_the_scripts_names(interface, parts, worded, spark):
    jvm, gateway = spark._jvm, spark.sparkContext._gateway

    def marked(term, *arguments):
        array = gateway.new_array(jvm.String, len(arguments))
        array[:] = arguments
        return jvm.org.waggle.common.message.Term.valueOf(term).of(array)

    message = "".join(part if isinstance(part, str) else marked(*part) for part in parts)
    keywords = jvm.org.waggle.driver.table.KeywordNames(set(interface.keywords), interface.settings, None)
    wording = jvm.org.waggle.common.message.PythonWording(keywords, interface.settings, False, "")

    assert wording.of(message) == (worded or message)


def test_an_executors_failure_names_the_scripts_settings_and_keeps_the_users_text(spark, tmp_path):
    cell = "server.js --run tools --set a=1 file:/x"
    trainer = waggle.Sft(model=BASE, steps=1, max_length=2, settings={"task.too-long": "refuse"})

    with pytest.raises(waggle.Error) as raised:
        trainer.fit([{"text": cell}], tmp_path / "run")

    assert cell in str(raised.value)
    assert str(raised.value).endswith("at most task.max-tokens 2; or pass settings={'task.too-long': 'drop'})")


def test_a_rewards_exception_is_not_reworded(spark, tmp_path):
    (tmp_path / "failing.py").write_text("def reward(completions, **_):\n    raise OSError('server.js --' + 'run tools')\n")
    trainer = waggle.Grpo(model=BASE, reward=str(tmp_path / "failing.py"), steps=1, problems=1, max_tokens=1)

    with pytest.raises(waggle.Error, match=r"^.*server\.js --run tools"):
        trainer.fit([{"prompt": row["text"]} for row in TEXTS], tmp_path / "run")


def test_an_actions_failure_is_in_pythons_words(spark):
    search = {"reward": {"type": "http", "url": "http://localhost/${UNSET}"}, "sampler": {"type": "best-of-n", "n": 2}}
    lazy = waggle.Model(BASE).transform([{"prompt": "one"}], max_tokens=1, **search)

    with pytest.raises(waggle.Error, match=r"set spark\.executorEnv\.UNSET in waggle\.session\(\)"):
        lazy.collect()


def test_a_trl_scripts_error_names_recipe_settings(spark, tmp_path):
    args = SFTConfig(tmp_path, recipe_settings={"engine.lanes": 0}, **FAST)

    with pytest.raises(waggle.Error, match=r", recipe_settings=\{'engine.lanes': 0\}"):
        SFTTrainer(BASE, args, train_dataset=TEXTS).train()


def test_a_warning_from_a_snapshot_is_stored_in_the_scripts_words(spark, tmp_path):
    trainer = waggle.Sft(model=BASE, steps=1, batch_size=2, max_length=30, bf16=False)

    model = trainer.fit([*TEXTS, {"text": "one and " * 30}], tmp_path / "run")

    (unusable,) = (str(one) for one in model.warnings if one.name == "many-unusable-rows")
    assert unusable.endswith("(correct the rows, or raise max_length)")


def test_a_completion_longer_than_the_context_is_refused_with_the_scripts_keyword(spark, tmp_path):
    trainer = waggle.Grpo(model=BASE, reward="finished", max_completion_length=16384)

    with pytest.raises(waggle.Error, match=r"context length.*, max_completion_length=16384 \(phases\.grpo\.\S+\)$"):
        trainer.fit([{"prompt": "Go"}], tmp_path / "run")


def test_data_without_a_name_is_called_the_dataframe(spark, tmp_path):
    with pytest.raises(waggle.Error, match=r"^Cannot infer which column of the DataFrame is the prompt: it has x \("):
        waggle.Sft(model=BASE).fit([{"x": 1, "waggle_row_order": 2}], tmp_path / "run")
    assert spark._jvm.org.waggle.executor.prompt.task.Table.described("global_temp.waggle_1f") == "the DataFrame"


@pytest.mark.slice
@pytest.mark.filterwarnings("ignore:logging_steps")
def test_an_estimators_warnings_reach_its_run_and_survive_saving(spark, tmp_path, capsys):
    model = waggle.Sft(model=BASE, steps=1, batch_size=2, warmup_steps=0, bf16=False, logging_steps=1).fit(
        TEXTS, tmp_path / "run"
    )

    stored = [json.loads(line) for line in (tmp_path / "run/warnings.jsonl").read_text().splitlines()]
    assert [vars(warning) for warning in model.warnings] == stored
    assert "setting-without-effect" in names(model.warnings)
    assert "logging_steps has no effect" in (tmp_path / "run/report.html").read_text()
    assert capsys.readouterr().out.count("logging_steps has no effect") == 1  # In the closing summary.
    model.save(tmp_path / "saved")
    saved = waggle.Model.load(tmp_path / "saved").warnings
    assert [(one.name, one.step) for one in saved] == list(dict.fromkeys((one.name, one.step) for one in model.warnings))
    Pipeline(stages=[waggle.Model.load(tmp_path / "saved")]).fit(spark.range(1)).save(str(tmp_path / "pipeline"))
    PipelineModel.load(str(tmp_path / "pipeline")).write().overwrite().save(str(tmp_path / "pipeline"))
    assert PipelineModel.load(str(tmp_path / "pipeline")).stages[0].warnings == saved
    assert waggle.Model.load(BASE).warnings == []


@pytest.mark.filterwarnings("ignore:bnb_4bit_use_double_quant")
def test_a_strict_estimator_stops_before_step_one_unless_the_warning_is_allowed(spark, tmp_path):
    double = {"load_in_4bit": True, "bnb_4bit_quant_type": "nf4", "bnb_4bit_use_double_quant": True}
    trainer = waggle.Sft(model=BASE, steps=1, batch_size=2, warmup_steps=0, bf16=False, lora=2, quantization=double, strict=True)

    with pytest.raises(waggle.Error, match=r'(?s)allow_warnings="setting-without-effect".*double_quant has no effect'):
        trainer.fit(TEXTS, tmp_path / "run")

    assert not list(tmp_path.glob("run/checkpoints/step-*"))
    allowed = trainer.fit(TEXTS, tmp_path / "run", params={trainer.allow_warnings: ["setting-without-effect"]})
    assert names(allowed.warnings) == ["setting-without-effect"]
    assert trainer.fit(TEXTS, tmp_path / "without", params={trainer.quantization: "nf4"}).warnings == []


def test_a_strict_trl_script_stops_and_records_what_it_allows(spark, tmp_path):
    class Gradients(TrainerCallback):
        def on_substep_end(self, args, state, control, **others):
            raise AssertionError

    args = SFTConfig(tmp_path / "out", strict=True, group_by_length=True, allow_warnings=["setting-without-effect"], **FAST)
    with pytest.warns(UserWarning, match="Gradients will not get"):
        trainer = SFTTrainer(BASE, args, train_dataset=TEXTS, callbacks=[Gradients])
    with warnings.catch_warnings():
        # The script has seen it once.
        warnings.simplefilter("error", waggle.RunWarning)
        with pytest.raises(waggle.Error, match="callback-event-not-delivered"):
            trainer.train()
    assert names(trainer.warnings) == ["setting-without-effect", "callback-event-not-delivered"]
    trainer.remove_callback(Gradients)

    trainer.train()
    trainer.save_model(tmp_path / "saved")

    assert names(trainer.warnings) == ["setting-without-effect"]
    assert trainer.spark_model.warnings == trainer.warnings
    assert names(waggle.Model.load(tmp_path / "saved").warnings) == ["setting-without-effect"]


def test_a_warning_during_training_is_stored_with_the_run(spark, tmp_path):
    SFTTrainer(BASE, SFTConfig(tmp_path, **FAST), train_dataset=TEXTS).save_model(tmp_path / "checkpoint-1")
    trainer = SFTTrainer(tmp_path / "checkpoint-1", SFTConfig(tmp_path, **FAST | {"save_strategy": "steps"}), train_dataset=TEXTS)

    trainer.train()

    assert "checkpoint-not-replaced" in names(trainer.warnings)


def test_a_kto_script_trains_on_one_label_as_in_trl(spark, tmp_path):
    rows = [{"prompt": f"{n} and one is", "completion": f" {n + 1}", "label": True} for n in range(4)]
    trainer = KTOTrainer(BASE, args=KTOConfig(tmp_path, **FAST), train_dataset=rows)

    trainer.train()

    assert "unbalanced-labels" in names(trainer.warnings)


def test_a_resumed_script_trains_on_with_a_failing_tool_unless_it_is_strict(spark, tmp_path):
    assert "failing-tool" in " ".join(_rule_for_warnings(SFTConfig(tmp_path)))
    assert "failing-tool" not in " ".join(_rule_for_warnings(SFTConfig(tmp_path, strict=True)))


def test_a_trl_script_is_told_of_the_columns_that_have_no_effect(spark, tmp_path, capsys):
    def scored(completions, limit, **others):
        return [float(len(reply) < most) for reply, most in zip(completions, limit, strict=True)]

    def unread(trainer):
        trainer.train()
        return [str(one) for one in trainer.warnings if one.name == "unread-columns"]

    # This file counts as the reward's code, and so must not spell out the column's name.
    extra, text = "body".upper(), "Ann has some pens, and Bob has twice as many."
    rows = [row | {"id": n, "sum": n + 1, "limit": 10 + n, extra: text} for n, row in enumerate(TEXTS)]
    prompts = [{"prompt": row.pop("text"), **row} for row in map(dict, rows)]
    args = GRPOConfig(tmp_path / "grpo", num_generations=4, max_completion_length=1, **FAST)

    (of_sft,) = unread(SFTTrainer(BASE, SFTConfig(tmp_path / "sft", **FAST), train_dataset=rows))
    (of_grpo,) = unread(GRPOTrainer(BASE, scored, args, train_dataset=prompts))

    assert re.findall(r"(\w+) \(4 rows", of_sft) == ["limit", extra] and "the model gets only text. " in of_sft
    assert re.findall(r"(\w+) \(4 rows", of_grpo) == [extra] and "dataset.map" in of_grpo
    assert f"{extra} (unused)" in (columns := re.findall("columns: .*", capsys.readouterr().out)[-1])
    assert "limit (passed to the reward)" in columns
    formatted = SFTTrainer(BASE, SFTConfig(tmp_path / "formatted", **FAST), train_dataset=rows, formatting_func=str)
    assert unread(formatted) == []


def test_the_column_that_a_librarys_reward_takes_is_not_reported(spark, tmp_path):
    # TRL's reward is pickled by its name, and this file is no part of its code.
    from trl.rewards import accuracy_reward

    rows = [{"prompt": [{"role": "user", "content": "Go"}], "solution": f"${n}$", "zone": 7 + n} for n in range(4)]
    args = GRPOConfig(tmp_path, num_generations=4, max_completion_length=1, **FAST)
    trainer = GRPOTrainer(BASE, accuracy_reward, args, train_dataset=rows)

    trainer.train()

    (unread,) = (str(one) for one in trainer.warnings if one.name == "unread-columns")
    assert re.findall(r"(\w+) \(4 rows", unread) == ["zone"]


def test_a_trl_script_reads_its_own_fields_and_no_internal_column(spark, tmp_path, capsys):
    received = tmp_path / "received"

    def constant(completions, **columns):
        received.write_text(" ".join(columns))
        return [1.0] * len(completions)

    args = GRPOConfig(tmp_path / "out", num_generations=4, max_completion_length=1, **FAST)
    trainer = GRPOTrainer(BASE, constant, args, train_dataset=[{"prompt": "Go", "zone": 1}])
    trainer.train()

    printed, messages = capsys.readouterr().out, " ".join(map(str, trainer.warnings))
    assert "raise max_completion_length" in messages or "raise num_generations" in messages
    assert not re.search("raise (max-tokens|group-size)|waggle_row_order|global_temp", printed + messages + received.read_text())
