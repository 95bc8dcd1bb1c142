"""The trainers as ordinary classes; these tests start no Spark."""

import importlib.metadata
import inspect
import pickle
import pydoc
import subprocess
import sys
from pathlib import Path

import pytest
import waggle
from pyspark.ml import Estimator
from pyspark.ml.tuning import ParamGridBuilder
from pyspark.sql import Row
from waggle._overrides import _with_step_size
from waggle._rewards import channels
from waggle._session import spark_key
from waggle._tables import data_frame, local_rows, warn_of_random_transform


@pytest.mark.slice
def test_every_method_is_a_documented_estimator_that_pickles():
    for name in waggle.trainers.__all__:
        method = getattr(waggle, name)
        trainer = pickle.loads(pickle.dumps(method(model=Path("m"), max_steps=3)))
        assert type(trainer) is method is waggle.method(method.name)
        assert isinstance(trainer, Estimator)
        assert trainer.extractParamMap() == {trainer.base_model: "m", trainer.steps: 3}
        assert all(trainer.hasParam(keyword) for keyword in inspect.signature(method).parameters.keys() - {"name"})
    assert all(text in pydoc.render_doc(waggle.Dpo) for text in ("Direct Preference Optimization", "beta=0.1", "batch_size"))
    assert waggle.__version__ == importlib.metadata.version("waggle-spark")


def test_a_model_path_can_be_assigned(monkeypatch, tmp_path):
    monkeypatch.setattr("waggle.model.is_running", lambda: False)
    model = waggle.Model(tmp_path)
    model.path = "runs/other"
    assert model.path == "runs/other"


def test_model_and_settings_are_plain_attributes():
    trainer = waggle.Grpo(model="m")
    assert (trainer.model, trainer.settings) == ("m", {})
    trainer.model = "other"
    trainer.settings["engine.lanes"] = 2
    trainer.copy().settings["engine.lanes"] = 3
    assert trainer.extractParamMap() == {trainer.base_model: "other", trainer.recipe_settings: {"engine.lanes": 2}}


def test_phases_and_rewards_can_be_edited_in_the_settings():
    trainer = waggle.Grpo(model="m", reward={"type": "math"}, steps=5, mini_batches=2, seed=3)
    trainer.settings["phases"][0]["steps"] = 3
    trainer.settings["phases"].insert(0, "sft")
    trainer.settings["rewards"]["exact"] = "exact-match"

    assert pickle.loads(pickle.dumps(trainer)).copy().settings == {
        "phases": ["sft", {"type": "grpo", "steps": 3, "mini-batches": 2}],
        "rewards": {"reward": {"type": "math"}, "exact": "exact-match"},
    }
    assert (trainer.isSet("steps"), trainer.isSet("seed")) == (False, True)
    with pytest.raises(KeyError):
        trainer.settings["engine.lanes"]


def test_assigning_to_a_param_sets_it(monkeypatch, tmp_path):
    trainer = waggle.Grpo(steps=1, seed=2)
    trainer.learning_rate, trainer.max_steps, trainer.seed = 0.5, 3, None
    assert trainer.copy().extractParamMap() == {trainer.learning_rate: 0.5, trainer.steps: 3}
    monkeypatch.setattr("waggle.model.is_running", lambda: False)
    model = waggle.Model(tmp_path)
    model.temperature = 0.7
    assert model.copy().getOrDefault("temperature") == 0.7


def test_a_datasets_transform_is_applied():
    from datasets import Dataset

    stored = Dataset.from_dict({"text": ["a", "b"]})
    transformed = stored.with_transform(lambda batch: {"prompt": [text.upper() for text in batch["text"]]})
    assert local_rows(transformed) == [{"prompt": "A"}, {"prompt": "B"}]
    assert local_rows(stored.with_format("pandas")) == local_rows(stored.to_iterable_dataset()) == [{"text": "a"}, {"text": "b"}]


def test_only_a_random_transform_of_repeated_rows_gets_a_warning(recwarn):
    from datasets import Dataset

    stored, draws = Dataset.from_dict({"weight": [1.0, float("nan")]}), iter(range(100))
    drawn = stored.repeat(2).with_transform(lambda batch: {"draw": [next(draws) for _ in batch["weight"]]})
    assert [row["draw"] for row in local_rows(drawn)] == [0, 1, 2, 3]
    warn_of_random_transform(drawn, lambda rows: False)
    warn_of_random_transform(stored.with_transform(lambda batch: batch), lambda rows: True)
    assert not [warning for warning in recwarn if "transform is random" in str(warning.message)]
    with pytest.warns(UserWarning, match="all epochs see the same"):
        warn_of_random_transform(drawn, lambda rows: True)


def test_collected_rows_keep_their_field_names():
    row = Row(prompt=[Row(role="user", content="Hi")])
    assert local_rows([row]) == local_rows([row.asDict()]) == [{"prompt": [{"role": "user", "content": "Hi"}]}]


def test_a_value_that_spark_cannot_store_names_its_column():
    with pytest.raises(waggle.Error, match=r"^Invalid column: meta\.id has"):
        data_frame([{"prompt": "Hi", "meta": {"id": object()}}])


def test_a_plugins_class_can_be_imported_before_the_session(monkeypatch):
    monkeypatch.setattr("waggle._plugins.is_running", lambda: False)
    assert not hasattr(waggle, "CautiousGrpo")
    from waggle import CautiousGrpo

    assert CautiousGrpo is waggle.method("cautious-grpo")
    assert waggle.Bold(model="m", reward="math").name == "bold"
    with pytest.raises(AttributeError, match=r"did you mean Grpo\?"):
        waggle.GRPOTrainer()


def test_trls_values_keep_their_meaning():
    trainer = waggle.Sft(max_length=None, push_to_hub=False, per_device_train_batch_size=2, gradient_accumulation_steps=8)
    values, rl = trainer._values(), {"num-generations": "8", "mini-batches": "1"}

    assert _with_step_size(values, lambda: {"batch-size": "32"}) == {"max_length": 0, "batch_size": 16}
    assert _with_step_size(values, lambda: rl)["problems"] == 2
    with pytest.raises(waggle.Error, match="16 completions"):
        _with_step_size(values | {"num_generations": 3}, lambda: rl)
    assert "split_groups" not in _with_step_size(values, lambda: rl)
    smaller = _with_step_size(values | {"num_generations": 32, "mini_batches": 4}, lambda: rl)
    assert (smaller["problems"], smaller["split_groups"]) == (2, True)


def test_unknown_classes_do_not_exist():
    assert not hasattr(waggle, "Banana")
    for name in ("GRPO", "GRPOTrainer", "Grpoo"):
        with pytest.raises(AttributeError, match=r"did you mean Grpo\?"):
            getattr(waggle, name)


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({"stepz": 1}, r"did you mean steps\?"),
        ({"generation_batch_size": 1, "push_to_hub": True}, r"problems \(prompts\).*\n  push_to_hub .*waggle.trl"),
        ({"steps": 1, "max_steps": 2}, "Cannot set both steps and max_steps"),
        ({"reward": ["math", 3]}, "Invalid reward: 3"),
        ({"lora": {"use_dora": True}}, "Unsupported LoRA options: use_dora"),
        ({"undesirable_weight": 3}, 'set objective={"desirable_weight"'),
    ],
)
def test_a_bad_keyword_fails_at_once_with_a_pointer(keys, message):
    with pytest.raises(waggle.Error, match=message):
        waggle.Grpo(model="m", **keys)


def test_a_grid_varies_copies_and_leaves_the_trainer_unchanged():
    trainer = waggle.Grpo(model="m", steps=1)
    grid = ParamGridBuilder().addGrid(trainer.max_steps, [2, 3]).build()
    assert [trainer.copy(params).getOrDefault("steps") for params in grid] == [2, 3]
    assert trainer.getOrDefault("steps") == 1


def test_a_peft_config_keeps_pefts_defaults():
    from peft import LoraConfig

    trainer = waggle.Sft(peft_config=LoraConfig(r=4, fan_in_fan_out=True, task_type="CAUSAL_LM"))
    assert trainer.getOrDefault("lora") == {"rank": 4, "alpha": 8, "targets": "query-value"}
    trainer.setParams(peft_config=LoraConfig(target_modules="all-linear", lora_dropout=0.1))
    assert trainer.getOrDefault("lora") == {"rank": 8, "alpha": 8, "dropout": 0.1}


def test_a_peft_config_is_read_as_scripts_write_it():
    from peft import LoraConfig

    for options, keys in [
        ({"target_modules": ["v_proj", "c_attn"], "bias": "none"}, {"targets": "any-of c_attn v_proj"}),
        ({"target_modules": ".*(q|v)_proj"}, {"targets": "matching .*(q|v)_proj"}),
        ({"use_rslora": True, "modules_to_save": ["score"]}, {"alpha": 16}),
        ({"init_lora_weights": "gaussian"}, {"init": "gaussian"}),
        ({"target_modules": ["q_proj"], "layers_to_transform": 0}, {"targets": "any-of q_proj", "layers": [0]}),
        ({"modules_to_save": ["score", "lm_head"]}, {"modules-to-save": ["lm_head"]}),
        ({"modules_to_save": ["wte"], "ensure_weight_tying": True}, {"modules-to-save": ["wte"], "ensure-weight-tying": True}),
    ]:
        config, expected = LoraConfig(r=4, **options), {"rank": 4, "alpha": 8, "targets": "query-value"} | keys
        for given in (config, config.to_dict(), expected):
            assert waggle.Sft(peft_config=given).getOrDefault("lora") == expected
    lacking = LoraConfig(bias="all", init_lora_weights=False)
    with pytest.raises(waggle.Error, match=r"bias .*init_lora_weights "):
        waggle.Sft(peft_config=lacking)


def test_a_bitsandbytes_config_in_4_bits_gives_its_format():
    from transformers import BitsAndBytesConfig

    nf4 = {"load_in_4bit": True, "bnb_4bit_quant_type": "nf4"}
    with pytest.warns(UserWarning, match="double_quant has no effect"):
        trainer = waggle.Sft(quantization_config=BitsAndBytesConfig(**nf4, bnb_4bit_use_double_quant=True))
    assert trainer.getOrDefault("quantization") == "nf4"
    for default in (BitsAndBytesConfig(load_in_4bit=True), {"load_in_4bit": True}):
        assert waggle.Sft(quantization_config=default).getOrDefault("quantization") == "fp4"
    with pytest.raises(waggle.Error, match="llm_int8_skip_modules"):
        waggle.Sft(quantization_config=nf4 | {"llm_int8_skip_modules": ["mlp"]})


def test_an_mxfp4_config_keeps_or_dequantizes_the_experts():
    from transformers import Mxfp4Config

    assert waggle.Sft(quantization_config=Mxfp4Config()).getOrDefault("quantization") == "mxfp4"
    for config in (Mxfp4Config(dequantize=True), {"quant_method": "mxfp4", "dequantize": True}):
        assert waggle.Sft(quantization_config=config).getOrDefault("quantization") == "none"


def test_other_quantizations_are_refused_by_name():
    import transformers

    configs = {
        "bitsandbytes int8": transformers.BitsAndBytesConfig(load_in_8bit=True),
        "awq": transformers.AwqConfig(),
        "fp8": transformers.FineGrainedFP8Config(),
        "gptq": {"quant_method": "gptq", "bits": 4},
        "a dict without load_in_4bit": {"bnb_4bit_quant_type": "nf4"},
    }
    for name, config in configs.items():
        with pytest.raises(waggle.Error, match=rf"Unsupported quantization: {name} \(use the unquantized model"):
            waggle.Sft(quantization_config=config)


def test_rewards_get_unique_names_and_a_hub_id_is_a_reward_model(tmp_path):
    rewards = channels([lambda **_: [], lambda **_: [], "math", "my/own.py", "org/rm-0.5B"], tmp_path)
    assert list(rewards) == ["lambda", "lambda-2", "math", "own", "rm-0-5B"]
    assert (rewards["own"], rewards["rm-0-5B"]) == ("my/own.py", {"type": "model", "model": "org/rm-0.5B"})


def test_spark_keys_keep_their_own_underscores():
    assert spark_key("spark.sql.catalog.my_lake") == "spark.sql.catalog.my_lake"
    assert spark_key("spark_sql_catalog_spark_catalog") == "spark.sql.catalog.spark_catalog"
    assert spark_key("spark_executorEnv_HF_TOKEN") == "spark.executorEnv.HF_TOKEN"


def test_a_type_checker_finds_misspellings(tmp_path):
    lines = [
        "import waggle",
        "waggle.Grpo(model='m', reward=[len, 'math'], steps=2).fit([]).transform([], top_p=0.5).show()",
        "waggle.Grpoo",
        "waggle.sesion",
        "waggle.Grpo(stepz=2)",
        "waggle.Grpo(steps='x')",
    ]
    # Following PySpark's imports into these would take minutes.
    (tmp_path / "mypy.ini").write_text("[mypy]\n[mypy-torch.*,pandas.*,pyarrow.*,pyspark.pandas.*]\nfollow_imports = skip\n")
    report = subprocess.run([sys.executable, "-m", "mypy", "-c", "\n".join(lines)], cwd=tmp_path, capture_output=True, text=True)
    assert [line.split(":")[1] for line in report.stdout.splitlines() if ": error:" in line] == ["3", "4", "5", "6"]
