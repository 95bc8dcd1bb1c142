"""Images go from a user's table through training, the rollouts and the report to inference, as transformers reads them."""

import base64
import io
import json
import re
import shlex
import shutil
from contextlib import nullcontext
from pathlib import Path

import pytest
import torch
import waggle
import yaml
from datasets import Dataset
from peft import LoraConfig, get_peft_model
from PIL import Image
from transformers import AutoModelForImageTextToText

from support.cli import ROOT, SharedJvm, to_jsonl
from support.vision_models import COLORS, QUESTION, TOKENS, greedy, load_processor, picture, png, prompted, save_vision_model

ROWS = len(COLORS)
SHORT = {"steps": 1, "problems": ROWS, "num_generations": 2, "max_tokens": TOKENS}


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return save_vision_model(tmp_path_factory.mktemp("vision"))


@pytest.fixture(scope="module")
def command(spark):
    return SharedJvm(spark.sparkContext._gateway)


@pytest.fixture
def photos(spark):
    rows = [(png(index), QUESTION, color) for index, color in enumerate(COLORS)]
    return spark.createDataFrame(rows, "image binary, prompt string, answer string")


def test_the_guides_example_trains_and_its_export_answers_as_in_transformers(spark, photos, folder, command, tmp_path):
    guide = (ROOT / "docs/guides/vision.md").read_text(encoding="utf-8")
    code = re.findall(r"```python\n(.*?)```", guide, re.DOTALL)[0].replace("HuggingFaceTB/SmolVLM-256M-Instruct", str(folder))
    keys = {"problems": 2, "settings": {"engine.precision": "float32"}}
    code = code.replace("lora=16", f"lora=16, output_dir='{tmp_path}/run', **{SHORT | keys}")
    photos.createOrReplaceTempView("products")
    names = {"spark": spark, "new_photos": photos.drop("answer")}
    exec(code, names)
    names["model"].save(tmp_path / "export")
    (tmp_path / "red.png").write_bytes(png(0))

    answers = [row.prediction for row in names["model"].transform(photos).collect()]

    assert answers == [greedy(tmp_path / "export", [picture(index)]) for index in range(ROWS)]
    assert len(set(answers)) > 1
    options = ["--image", tmp_path / "red.png", "--temperature=0", f"--max-tokens={TOKENS}"]
    assert command("generate", tmp_path / "run", QUESTION, *options) == answers[0] + "\n"


def test_every_kind_of_table_gives_the_same_answers(spark, folder, tmp_path, tmp_path_factory):
    (tmp_path / "0.png").write_bytes(png(0))
    parts = [{"type": "image", "image": picture(0)}, {"type": "text", "text": QUESTION}]
    uri = "data:image/png;base64," + base64.b64encode(png(0)).decode()
    tables = [
        [{"prompt": QUESTION, "image": picture(0)}],
        [{"prompt": QUESTION, "images": [str(tmp_path / "0.png")]}],
        [{"prompt": [{"role": "user", "content": parts}]}],
        [{"messages": [{"role": "user", "content": [{"type": "image_url", "image_url": {"url": uri}}, parts[1]]}]}],
        [{"prompt": "<image>" + QUESTION, "image": picture(0)}],
        [{"prompt": [{"role": "user", "content": "<image>" + QUESTION}], "images": [picture(0)]}],
        write_rows(tmp_path_factory.mktemp("files") / "data", [png(0)]),
        Dataset.from_list([{"prompt": QUESTION, "image": picture(0)}]),
        spark.read.format("binaryFile").load(str(tmp_path)).selectExpr("*", f"'{QUESTION}' AS prompt"),
        spark.read.format("image").load(str(tmp_path)).selectExpr("*", f"'{QUESTION}' AS prompt"),
    ]
    model = waggle.Model.load(folder).setOutputCol("said")

    answers = [model.transform(table, max_tokens=TOKENS).first().said for table in tables]

    assert answers == [greedy(folder, [picture(0)])] * len(tables)


@pytest.mark.usefixtures("spark")
def test_inference_mixes_rows_of_text_and_gives_a_bad_image_a_reason(folder):
    images = [[png(1), png(2)], [], [png(0)[:80]]]

    rows = waggle.Model.load(folder).transform([{"prompt": QUESTION, "images": one} for one in images], max_tokens=TOKENS)

    both, none, corrupt = rows.collect()
    assert (both.answer, none.answer) == (greedy(folder, [picture(1), picture(2)]), greedy(folder, []))
    assert corrupt.answer is None
    assert "image" in corrupt.answer_reason


def test_a_score_depends_on_the_image(photos, folder):
    model, processor = AutoModelForImageTextToText.from_pretrained(folder), load_processor(folder)

    def expected(index):
        inputs = prompted(folder, [picture(index)])
        completion = processor.tokenizer(" red<end_of_utterance>", add_special_tokens=False, return_tensors="pt").input_ids
        logits = model(torch.cat([inputs.input_ids, completion], 1), pixel_values=inputs.pixel_values).logits[0]
        return logits[-completion.shape[1] - 1 : -1].log_softmax(-1).gather(1, completion.T).sum().item()

    rows = waggle.Model.load(folder).score(photos.selectExpr("image", "prompt", "'red' AS answer")).collect()

    assert [row.score for row in rows] == pytest.approx(list(map(expected, range(ROWS))), abs=1e-3)


@pytest.mark.parametrize("process", ["executors", "script"])
def test_rewards_get_images_and_the_rollouts_refer_to_them(process, photos, folder, tmp_path):
    def width(image, prompts, **_):
        assert all(isinstance(prompt, str) for prompt in prompts)
        return [float(one.width + index % 2) for index, one in enumerate(image)]

    keys = SHORT | {"reward_process": process, "settings": {"task.held-out": 0}}
    waggle.Grpo(folder, width, **keys).fit(photos, run=tmp_path / "run")
    shutil.move(tmp_path / "run", tmp_path / "moved")

    rows = waggle.Model.load(tmp_path / "moved").rollouts.where("sample = 0").collect()

    assert len(rows) == ROWS
    for row in rows:
        part, _ = json.loads(row.chat)["messages"][0]["content"]
        file = Path(part["image"].removeprefix("file:")).read_bytes()
        assert file == png(COLORS.index(row.answer))
        assert row.reward == Image.open(io.BytesIO(file)).width
    report = (tmp_path / "moved/report.html").read_text(encoding="utf-8")
    assert any(base64.b64encode(png(index)).decode() in report for index in range(ROWS))


def write_rows(folder, files):
    folder.mkdir()
    for index, file in enumerate(files):
        (folder / f"{index}.png").write_bytes(file)
    rows = [{"prompt": QUESTION, "image": f"{index}.png", "answer": COLORS[index]} for index in range(len(files))]
    (folder / "rows.jsonl").write_text("".join(json.dumps(row) + "\n" for row in rows))
    return folder / "rows.jsonl"


def test_a_run_needs_no_image_file_and_later_phases_see_the_rollouts_images(folder, command, tmp_path):
    data = write_rows(tmp_path / "data", [png(index) for index in range(ROWS)])
    (tmp_path / "recipe.yaml").write_text(f"""
        models: {{policy: {folder}}}
        task: {{path: {data}, held-out: 0.5}}
        rewards: exact-match
        phases:
          - {{type: grpo, steps: 1, problems: 1, sampler: {{settings: {{max-tokens: {TOKENS}}}}}}}
          - {{type: sft, steps: 1, batch-size: 1,
              task: {{type: query, sql: "SELECT DISTINCT prompt, chat, answer AS completion FROM rollouts"}}}}
        """)

    trained = command("train", tmp_path / "recipe.yaml", "--run", tmp_path / "run")
    measured = json.loads(command("evaluate", folder, "--task", data, "--samples=1", f"--max-tokens={TOKENS}", "--json"))
    shutil.rmtree(tmp_path / "data")

    assert "image (prompt_images)" in trained
    assert "image tokens]" in trained.partition("example of phase sft")[2]
    assert measured
    suggested = shlex.split(re.search(r"waggle (generate .*--image .*)", trained)[1])
    assert command(*suggested, f"--max-tokens={TOKENS}")
    assert json.loads(command("evaluate", tmp_path / "run", "--json"))
    assert "<img" in (tmp_path / "run/report.html").read_text(encoding="utf-8").partition("Held-out prompts")[2]


@pytest.mark.usefixtures("spark")
@pytest.mark.parametrize("preprocessing", ["standard", "trl"])
def test_a_corrupt_image_names_its_row_before_training(preprocessing, folder, tmp_path):
    data = write_rows(tmp_path / "data", [png(0), png(1)[:-200]])
    data.write_text(data.read_text().replace('"answer"', '"completion"').replace(QUESTION, "<image>" + QUESTION))

    with pytest.raises(waggle.Error, match=r"Invalid row: .*rows.jsonl line 2: .*image"):
        waggle.Sft(folder, settings={"task.preprocessing": preprocessing}).fit(data, run=tmp_path / "run")

    assert not (tmp_path / "run/metrics.jsonl").exists()


def test_images_that_the_model_does_not_see_are_reported(photos, folder, tmp_path):
    def names(model, run, settings=None, **keys):
        fitted = waggle.Sft(model, settings=settings, steps=1, batch_size=1, **keys).fit(photos, run=tmp_path / run)
        return {warning.name for warning in fitted.warnings}

    listed = {"task.columns": {"prompt": "prompt", "answer": "answer", "image": "image"}}
    # Without their images, the rows have the same prompt.
    blind = {"allow_warnings": "repeated-prompts"}

    with pytest.raises(waggle.Error, match=r"(?s)Cannot start the run.*would answer without column 'image'"):
        names(folder.parent / "decoder", "text", {"models.policy.prompts": "plain"}, **blind)
    with pytest.raises(waggle.Error, match=r"(?s)Cannot start the run.*does not see column 'image'"):
        names(folder, "listed", listed, **blind)
    with pytest.raises(waggle.Error, match=r"(?s)Cannot start the run.*would answer without column 'figure'"):
        waggle.Sft(folder, **blind).fit(photos.withColumnRenamed("image", "figure"), run=tmp_path / "renamed")
    assert not {"unread-images", "unread-columns"} & names(folder, "named", inputCol="prompt")


def test_a_base_model_is_evaluated_with_the_image_sizes_of_the_recipe(folder, command, tmp_path):
    data = write_rows(tmp_path / "data", [png(index) for index in range(ROWS)])
    small = shutil.copytree(folder, tmp_path / "small")
    processor = load_processor(folder)
    processor.image_processor.do_image_splitting = False
    processor.save_pretrained(small)

    def evaluated(model, images):
        (tmp_path / "recipe.yaml").write_text(f"""
            models: {{policy: {{path: {model}, images: {images}}}}}
            task: {{path: {data}, held-out: 0.5}}
            phases: [sft]
            """)
        return json.loads(command("evaluate", model, "--recipe", tmp_path / "recipe.yaml", "--json"))

    assert evaluated(folder, "{splitting: false}") == evaluated(small, "{}") != evaluated(folder, "{}")


def test_a_query_that_hashes_conversations_trains_the_same_weights_in_any_folder(folder, command, tmp_path):
    data = write_rows(tmp_path / "data", [png(index) for index in range(ROWS)])
    data.write_text(data.read_text().replace(QUESTION, QUESTION + "<image>"))
    (tmp_path / "recipe.yaml").write_text(f"""
        models: {{policy: {folder}}}
        task: {{path: {data}, held-out: 0}}
        rewards: exact-match
        phases:
          - {{type: score, steps: 1, problems: 2}}
          - {{type: sft, steps: 1, batch-size: 2, optimizer: {{schedule: {{warm-up: 0}}}},
              task: {{type: query, sql: "SELECT prompt, chat, md5(chat) AS completion FROM rollouts ORDER BY chat"}}}}
        """)

    def weights(run):
        assert "image tokens]" in command("train", tmp_path / "recipe.yaml", "--run", run).partition("example of phase sft")[2]
        return max(run.glob("checkpoints/*/policy/model*.safetensors")).read_bytes()

    assert weights(tmp_path / "here") == weights(tmp_path / "there")


@pytest.mark.usefixtures("spark")
@pytest.mark.parametrize("source", ["list", "rows.jsonl", "rows.parquet"])
@pytest.mark.parametrize("images", [1, 0])
def test_only_the_context_limits_rows_with_images_in_content_parts(source, images, folder, tmp_path):
    image = {"type": "image", "image": base64.b64encode(png(0)).decode()}
    user = {"role": "user", "content": [{"type": "text", "text": 'Which "image": this one?'}, *[image] * images]}
    rows = [{"messages": [user, {"role": "assistant", "content": [{"type": "text", "text": "red"}]}]}]
    (tmp_path / "rows.jsonl").write_text(to_jsonl(rows))
    Dataset.from_list(rows).to_parquet(tmp_path / "rows.parquet")

    trainer = waggle.Sft(folder, steps=1, batch_size=1, settings={"task.held-out": 0})
    trainer.fit(rows if source == "list" else tmp_path / source, run=tmp_path / "run")

    assert yaml.safe_load((tmp_path / "run/recipe.yaml").read_text())["task"]["max-tokens"] == 0


@pytest.mark.usefixtures("spark")
def test_a_tables_corrupt_image_is_named_by_the_rest_of_its_row(folder, tmp_path):
    rows = [{"image": png(0)[:-200], "prompt": "Is this the broken one?", "completion": "yes"}]

    with pytest.raises(waggle.Error, match=r"a row with .*Is this the broken one\?"):
        waggle.Sft(folder).fit(rows, run=tmp_path / "run")


@pytest.mark.parametrize("changed", [None, "lora_B", "connector"])
def test_an_adapter_reads_images_only_if_it_leaves_the_tower_as_it_is(photos, folder, tmp_path, changed):
    lora = LoraConfig(r=2, target_modules=["q_proj"], modules_to_save=["connector"])
    adapted = get_peft_model(AutoModelForImageTextToText.from_pretrained(folder), lora)
    for name, weight in adapted.named_parameters():
        if changed and changed in name:
            weight.data += 1
    adapted.save_pretrained(tmp_path)
    model = waggle.Model.load(tmp_path)

    [text] = model.transform([{"prompt": QUESTION}], max_tokens=1).collect()

    assert text.answer is not None
    with pytest.raises(waggle.Error, match="its adapter changes modules outside the text model") if changed else nullcontext():
        assert model.transform(photos, max_tokens=1).first().prediction is not None


def test_the_rewards_of_an_evaluation_see_the_images(photos, folder):
    def width(completions, images, **columns):
        return [shown[0].width for shown in images]

    model = waggle.Model.load(folder).setParams(maxTokens=1)

    rows = waggle.evaluate(model, photos.limit(2), reward=width).rows.collect()

    assert [row.model.scores["width"] for row in rows] == [20, 29]
    assert waggle.RewardEvaluator(width).evaluate(model.transform(photos.limit(2))) == 24.5


def test_a_table_without_the_images_of_training_is_refused(photos, folder, tmp_path):
    model = waggle.Sft(folder, steps=1, batch_size=1).fit(photos, run=tmp_path / "run")

    with pytest.raises(waggle.Error, match="Missing value: the column image"):
        model.transform(photos.withColumnRenamed("image", "photo"))
    assert model.transform([{"prompt": QUESTION, "image": ""}], max_tokens=1).first().answer is not None


@pytest.mark.parametrize("column", ["photo", "image_path"])
def test_inference_stops_at_images_in_a_column_of_another_name(spark, folder, column):
    rows = [{"prompt": QUESTION, column: {"bytes": png(0)} if column == "photo" else "a.png"}]

    with pytest.raises(waggle.Error, match=f"Cannot show column {column} .*rename it to image"):
        waggle.Model.load(folder).transform(rows)
