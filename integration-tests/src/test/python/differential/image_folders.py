"""Generates image files and folders in the layouts that Hugging Face's imagefolder reads."""

import csv
import io
import json
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np
import pyarrow as pa
import pyarrow.parquet as pq
from hypothesis import strategies as st
from PIL import Image

ORIENTATION = 0x0112

# By extension: Pillow's format and the modes that it stores.
FORMATS = {
    "png": ("PNG", ["RGB", "RGBA", "L", "LA", "P", "1", "I;16"]),
    "jpg": ("JPEG", ["RGB", "L", "CMYK"]),
    "jpeg": ("JPEG", ["RGB"]),
    "jpe": ("JPEG", ["RGB"]),
    "jfif": ("JPEG", ["RGB"]),
    "webp": ("WEBP", ["RGB", "RGBA"]),
    "gif": ("GIF", ["P", "L"]),
    "bmp": ("BMP", ["RGB", "L", "P", "1"]),
    "tif": ("TIFF", ["RGB", "RGBA", "L", "P", "CMYK", "I;16"]),
    "tiff": ("TIFF", ["RGB", "1"]),
    "ppm": ("PPM", ["RGB"]),
    "pgm": ("PPM", ["L"]),
    "pbm": ("PPM", ["1"]),
}
SPLITS = [
    [""],
    ["train"],
    ["train", "test"],
    ["training", "eval"],
    ["train", "validation", "test"],
    ["data/train", "data/val"],
    ["train2017", "val2017"],
]
CLASSES = ["cat", "sea lion", "10_ohwx dog", "größe"]
STEMS = ["0", "IMG_0001", "_DSC0042", "my photo", "a.b", "été", "50%", "x[1]", "a+b"]
CAPTIONS = ["a cat", "a cat", 'a "red", dog', "två\nrader", "猫"]


@dataclass(frozen=True)
class Picture:
    extension: str
    mode: str
    size: tuple[int, int]
    orientation: int | None
    big_endian: bool
    lossless: bool
    seed: int

    def encoded(self) -> bytes:
        """Returns a file with gradients that differ in each direction and channel."""
        y, x = np.indices(self.size[::-1])
        slopes = np.random.default_rng(self.seed).uniform(2, 7, (4, 2))
        planes = np.stack([30 * index + across * x + down * y for index, (across, down) in enumerate(slopes)], axis=-1)
        image = Image.fromarray(planes.clip(1, 255).astype(np.uint8))
        if self.mode == "I;16":
            image = Image.fromarray((planes[..., 0] * 257).astype(np.uint16))
        elif self.mode not in ("RGBA", "LA"):
            image = image.convert("RGB")
        exif = Image.Exif()
        exif.endian = ">" if self.big_endian else "<"
        if self.orientation is not None:
            exif.update({0x010F: "camera", ORIENTATION: self.orientation})
        file = io.BytesIO()
        image.convert(self.mode).save(file, FORMATS[self.extension][0], exif=exif, lossless=self.lossless, exact=True)
        return file.getvalue()


@st.composite
def pictures(draw: st.DrawFn) -> Picture:
    extension = draw(st.sampled_from(list(FORMATS)))
    return Picture(
        extension,
        draw(st.sampled_from(FORMATS[extension][1])),
        draw(st.tuples(st.integers(8, 18), st.integers(8, 18))),
        draw(st.sampled_from([6, 1, 2, 3, 4, 5, 7, 8, 0, None])),
        draw(st.booleans()),
        draw(st.booleans()),
        draw(st.integers(0, 2**16)),
    )


@dataclass(frozen=True)
class Folder:
    """Pictures and captions by the path within each split. Without metadata, the captions are not written."""

    splits: dict[str, dict[str, tuple[Picture, str]]]
    metadata: str
    caption_column: str

    def write(self, root: Path) -> None:
        for split, files in self.splits.items():
            for name, (picture, _) in files.items():
                (root / split / name).parent.mkdir(parents=True, exist_ok=True)
                (root / split / name).write_bytes(picture.encoded())
            for litter in (".DS_Store", "._0.png", "Thumbs.db"):
                (root / split / litter).write_bytes(b"\0")
            if self.metadata:
                (root / split / "unlisted.png").write_bytes(Picture("png", "L", (8, 8), None, True, True, 0).encoded())
                rows = [{"file_name": name, self.caption_column: text, "score": 1} for name, (_, text) in files.items()]
                _write_rows(rows, root / split / f"metadata.{self.metadata}")


def _write_rows(rows: list[dict[str, object]], path: Path) -> None:
    if path.suffix == ".parquet":
        pq.write_table(pa.Table.from_pylist(rows), path)
    elif path.suffix == ".jsonl":
        path.write_text("".join(json.dumps(row) + "\n" for row in rows))
    else:
        with path.open("w", newline="", encoding="utf-8") as file:
            writer = csv.DictWriter(file, list(rows[0]))
            writer.writeheader()
            writer.writerows(rows)


@st.composite
def folders(draw: st.DrawFn, metadata: str) -> Folder:
    classes = draw(st.just([""]) | st.lists(st.sampled_from(CLASSES), min_size=2, max_size=2, unique=True))
    splits: dict[str, dict[str, tuple[Picture, str]]] = {}
    for split in draw(st.sampled_from(SPLITS[::-1])):
        files = splits[split] = {}
        for label in classes:
            for stem in draw(st.lists(st.sampled_from(STEMS), min_size=1, max_size=3, unique=True)):
                # A copy of a held-out image would not be trained on.
                picture = replace(draw(pictures()), seed=draw(st.integers(0, 2**10)) * 100 + sum(map(len, splits.values())))
                extension = draw(st.sampled_from([picture.extension, picture.extension.upper()]))
                files[Path(label, f"{stem}.{extension}").as_posix()] = (picture, draw(st.sampled_from(CAPTIONS)))
    return Folder(splits, metadata, draw(st.sampled_from(["text", "caption", "prompt"])))
