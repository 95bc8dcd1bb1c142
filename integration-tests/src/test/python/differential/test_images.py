"""Compares the rows and pixels that Waggle trains on with those of datasets.load_dataset("imagefolder")."""

import io
import json
from pathlib import Path

import datasets
import numpy as np
import pandas as pd
import pyarrow.parquet as pq
import pytest
from hypothesis import assume, given
from hypothesis import strategies as st
from PIL import Image
from pyspark.sql import functions

from differential.batches import batches
from differential.image_folders import Picture, folders, pictures
from support.cli import ROOT
from support.differences import intended

MODEL = {"type": "from-config", "path": str(ROOT / "integration-tests/src/test/resources/unconditional")}
ENGINE = {"lanes": 1, "threads-per-lane": 1, "shards": 1}


def stored(snapshot, split):
    """Returns the prompt and the reference to the image of each problem of a run's snapshot."""
    rows = [row for file in sorted(snapshot.glob(f"{split}-*.parquet")) for row in pq.read_table(file).to_pylist()]
    return [(row["id"], row["prompt"], json.loads(row["extra"])["completion"]) for row in rows]


def decoded_by_datasets(file):
    return datasets.Image().decode_example({"bytes": file, "path": None})


def pixels(decoded):
    """Returns a Java image as RGB levels."""
    return np.asarray(Image.open(io.BytesIO(decoded.encoded().bytes())).convert("RGB"), int)


def assert_same_pixels(decoded, image, picture):
    actual, expected = pixels(decoded), np.asarray(image.convert("RGB"), int)
    if picture.mode == "I;16":
        with intended("images-16-bit"):
            expected = np.rint(np.asarray(image)[..., None] / 257).repeat(3, axis=-1)
    if picture.mode in ("RGBA", "LA"):
        with intended("images-on-white"):
            opacity = np.asarray(image.convert("RGBA"))[..., 3:] / 255
            expected = np.rint(expected * opacity + 255 * (1 - opacity))
    assert actual.shape == expected.shape, picture
    # Decoders of lossy formats round and interpolate colors in their own ways.
    lossy = picture.extension.startswith("j") or (picture.extension == "webp" and not picture.lossless)
    # CMYK and the 16-bit palette of TIFF are rounded to 8 bits.
    rounded = picture.mode == "CMYK" or (picture.mode == "P" and picture.extension == "tif")
    errors = np.abs(actual - expected)
    assert errors.mean() <= 2.5 if lossy else errors.max() <= rounded, picture


@batches(6)
@given(st.lists(pictures(), min_size=60, max_size=60, unique=True))
def test_files_have_the_pixels_of_the_image_feature(waggle, batch):
    for picture in batch:
        file = picture.encoded()

        decoded = waggle.jvm.org.waggle.flow.image.ImageFiles.decode(file)

        assert_same_pixels(decoded, decoded_by_datasets(file), picture)


def expected_rows(root, split, column):
    """Returns the prompt and the image of each row, by the path of its file."""
    rows = {}
    for row in split.cast_column("image", datasets.Image(decode=False)):
        path = Path(row["image"]["path"])
        # From a path, Pillow maps an uncompressed TIFF file into memory, and then garbles it if it is rotated.
        rows[path.relative_to(root).as_posix()] = (prompt(split, row, column), decoded_by_datasets(path.read_bytes()))
    return rows


def prompt(split, row, column):
    if row.get("label") is None:
        return row.get(column, "")
    label = split.features["label"].int2str(row["label"])
    with intended("images-split-is-no-label"):
        return "" if label.startswith(("train", "val", "test", "eval")) else label


@batches(1)
@given(st.tuples(*(folders(metadata) for metadata in ("", "", "", "jsonl", "csv", "parquet"))))
def test_folders_have_the_rows_of_imagefolder(waggle, tmp_path_factory, batch):
    # Skips the minimal batch, which Hypothesis starts with.
    assume(len({tuple(folder.splits) for folder in batch}) >= 4)
    work = tmp_path_factory.mktemp("folders")
    phases = []
    for index, folder in enumerate(batch):
        folder.write(work / f"f{index}")
        task = {"path": str(work / f"f{index}")} | ({"type": "image-folder"} if index % 2 else {})
        phases.append({"type": "sft", "name": f"f{index}", "steps": 1, "batch-size": 1, "task": task})
    recipe = {"models": {"policy": MODEL}, "task": "digits", "evaluators": {}, "engine": ENGINE, "phases": phases}
    (work / "recipe.yaml").write_text(json.dumps(recipe))

    waggle("train", work / "recipe.yaml", "--run", work / "run", "--master", "local[2]", "--conf", "spark.ui.enabled=false")

    for index, folder in enumerate(batch):
        root = work / f"f{index}"
        splits = datasets.load_dataset("imagefolder", data_dir=str(root), cache_dir=str(work / "cache"))
        files = {Path(split, name).as_posix(): file[0] for split, each in folder.splits.items() for name, file in each.items()}
        for ours, theirs in (("train", splits["train"]), ("held-out", splits.get("validation", splits.get("test")))):
            expected = {} if theirs is None else expected_rows(root, theirs, folder.caption_column)
            rows = stored(work / "run/data-phases" / f"f{index}", ours)
            assert sorted(row[:2] for row in rows) == sorted((name, row[0]) for name, row in expected.items()), folder
            for name, _, reference in rows:
                decoded = waggle.jvm.org.waggle.flow.image.ImageSources.read(reference)
                assert_same_pixels(decoded, expected[name][1], files[name])


PHOTOS = {
    "cat/my photo.jpg": Picture("jpg", "RGB", (12, 8), 6, True, True, 1),
    "cat/b.png": Picture("png", "RGB", (8, 10), None, True, True, 2),
    "dog/c.png": Picture("png", "L", (9, 9), None, True, True, 3),
}


def frame(kind, spark, root, dataset):
    """Returns the images and their labels as one kind of table."""
    rows = [{"image": row["image"], "text": dataset.features["label"].int2str(row["label"])} for row in dataset]
    if kind in ("binaryFile", "image"):
        files = spark.read.format(kind).option("recursiveFileLookup", "true").load(str(root))
        path = "path" if kind == "binaryFile" else "image.origin"
        return files.withColumn("caption", functions.regexp_extract(path, "([^/]*)/[^/]*$", 1))
    if kind == "paths":
        return spark.createDataFrame([(str(root / name), name[:3]) for name in PHOTOS], "image string, title string")
    if kind == "pixels":
        arrays = [(np.asarray(row["image"].convert("RGB"))[..., ::-1], row["text"]) for row in rows]
        schema = "image struct<origin: string, height: int, width: int, nChannels: int, mode: int, data: binary>, text string"
        return spark.createDataFrame([(("", *bgr.shape, 16, bgr.tobytes()), text) for bgr, text in arrays], schema)
    if kind == "parquet":
        datasets.Dataset.from_list(rows).to_parquet(root.parent / "train.parquet")
        return root.parent / "train.parquet"
    if kind == "saved":
        dataset.save_to_disk(root.parent / "saved")
        return root.parent / "saved"
    return pd.DataFrame(rows) if kind == "pandas" else dataset


@pytest.mark.parametrize("kind", ["binaryFile", "image", "paths", "pixels", "parquet", "saved", "pandas", "dataset"])
def test_fit_trains_on_the_images_of_a_table(spark, tmp_path, kind):
    # Imported here, because `waggle` is also the name of a fixture.
    from waggle import Sft

    root = tmp_path / "photos"
    for name, picture in PHOTOS.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_bytes(picture.encoded())
    dataset = datasets.load_dataset("imagefolder", data_dir=str(root), cache_dir=str(tmp_path / "cache"))["train"]
    expected = expected_rows(root, dataset, "")
    trainer = Sft(MODEL, steps=1, batch_size=2, settings={"engine": ENGINE, "task.held-out": 0})
    trainer.setParams(inputCol="title" if kind == "paths" else None)

    trainer.fit(frame(kind, spark, root, dataset), tmp_path / "run")

    read = spark._jvm.org.waggle.flow.image.ImageSources.read
    rows = {(text, pixels(read(image)).shape): read(image) for _, text, image in stored(tmp_path / "run/data", "train")}
    assert len(rows) == len(expected)
    for name, (text, image) in expected.items():
        assert_same_pixels(rows[text, (image.height, image.width, 3)], image, PHOTOS[name])
    assert json.loads((tmp_path / "run/metrics.jsonl").read_text())["grad_norm"] > 0
