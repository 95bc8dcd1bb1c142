"""A session outlives changes to the user's files, variables, working folder and settings."""

import os
from pathlib import Path

import pandas
import waggle
from waggle._files import table_or_files
from waggle.trl._folder import Folder

MODEL = {"type": "random-llama", "alphabet": "0123456789+=", "max-positions": 16, "hidden-size": 32}


def test_a_rerun_cell_sees_the_current_files_variables_and_folder(spark, tmp_path, monkeypatch):
    def cell(completions, **kwargs):
        return [float(os.environ["BONUS"]) + float(Path("bonus.txt").read_text())] * len(completions)

    monkeypatch.chdir(tmp_path)
    keys = {"steps": 1, "problems": 1, "num_generations": 2, "max_tokens": 1}
    trainer = waggle.Grpo(MODEL, [cell, {"type": "python", "file": "plain.py"}], {"task.held-out": 0}, **keys)
    # As a glob, the second name matches the first.
    for run, value in {"run1": 1, "run[1]": 20}.items():
        monkeypatch.setenv("BONUS", str(value))
        Path("bonus.txt").write_text(str(value))
        Path("plain.py").write_text(f"def reward(completions): return [{value}] * len(completions)")
        model = trainer.fit([{"prompt": "1+1="}], run)

    assert model.rollouts.select("rewards").first().rewards == {"cell": 40, "python": 20}


def test_a_model_path_in_settings_follows_the_working_folder(spark, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    rows = [{"text": "1+1=2"}]
    waggle.Sft(MODEL, steps=1).fit(rows, "first").save("base")

    waggle.Sft(MODEL, settings={"models.policy": "base"}, steps=1).fit(rows, "second")

    assert str(tmp_path.resolve() / "base") in Path("second/paths.json").read_text()


def test_a_listed_parquet_file_is_not_a_glob(spark, tmp_path):
    for name in ["a1", "a[1]"]:
        pandas.DataFrame({"prompt": [name]}).to_parquet(tmp_path / f"{name}.parquet")

    assert sorted(row.prompt for row in table_or_files(tmp_path, "", exact=False).collect()) == ["a1", "a[1]"]


def test_file_systems_take_the_sessions_settings(spark, tmp_path):
    key = "fs.viewfs.mounttable.notebook.link./data"
    (tmp_path / "a.json").write_text("7")
    spark.conf.set(key, tmp_path.as_uri())
    try:
        assert Folder.at("viewfs://notebook/data").read("a.json") == 7
    finally:
        spark.conf.unset(key)


def test_a_trainer_overwrites_only_the_folder_that_it_is_saved_to(spark, tmp_path, monkeypatch):
    relative = os.path.relpath(tmp_path / "trainer", spark._jvm.System.getProperty("user.dir"))
    elsewhere = tmp_path.joinpath(*["other"] * (relative.count("..") + 1))
    (elsewhere / relative).mkdir(parents=True)
    monkeypatch.chdir(elsewhere)

    for steps in (1, 2):
        waggle.Sft(MODEL, steps=steps).write().overwrite().save(relative)

    assert waggle.Sft.read().load(relative).getOrDefault("steps") == 2
    assert Path(relative).is_dir()
