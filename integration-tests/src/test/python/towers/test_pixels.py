"""Image files have the pixels that datasets and transformers give them, and are resized as by Pillow."""

import struct
import zlib

import numpy as np
import pytest
from PIL import Image, ImageCms
from py4j.protocol import Py4JJavaError
from transformers.image_transforms import convert_to_rgb

from support.differences import intended
from towers.bridge import levels
from towers.images import encoded, noise, opened

# Each is a format, a mode, and the options to save it with.
FILES = [
    *(("PNG", mode, {}) for mode in ("RGB", "RGBA", "L", "LA", "P", "1", "I;16")),
    ("PNG", "RGB", {"transparency": (0, 255, 0)}),
    ("PNG", "L", {"transparency": 0}),
    ("PNG", "1", {"transparency": 0}),
    ("PNG", "P", {"transparency": 3}),
    ("PNG", "P", {"transparency": bytes(range(0, 200, 2))}),
    *(("JPEG", mode, {}) for mode in ("RGB", "L", "CMYK")),
    *(("JPEG", "RGB", {option: value}) for option, value in [("subsampling", 0), ("subsampling", 1), ("progressive", True)]),
    ("JPEG", "RGB", {"keep_rgb": True}),
    *(("WEBP", mode, {"lossless": True}) for mode in ("RGB", "RGBA")),
    *(("GIF", mode, {}) for mode in ("P", "L")),
    ("GIF", "P", {"transparency": 3}),
    *(("BMP", mode, {}) for mode in ("RGB", "RGBA", "L", "P", "1")),
    *(("TIFF", mode, {}) for mode in ("RGB", "RGBA", "L", "LA", "1", "CMYK", "I;16")),
    *(("TIFF", "RGB", {"compression": name}) for name in ("tiff_lzw", "tiff_adobe_deflate", "packbits")),
    *(("PPM", mode, {}) for mode in ("RGB", "L", "1", "I;16")),
]


def random_image(mode, seed=0):
    rng = np.random.default_rng(seed)
    values = noise(rng, *rng.integers(9, 40, 2), 4)
    if mode == "I;16":
        return Image.fromarray(values[..., 0].astype(np.uint16))
    if mode == "CMYK":
        return Image.frombytes(mode, values.shape[1::-1], values.tobytes())
    return Image.fromarray(values if "A" in mode else values[..., :3]).convert(mode)


def errors(waggle, file):
    """Returns each level's distance from that of transformers."""
    files = waggle.jvm.org.waggle.vision.image.RgbFiles
    image = opened(file)
    # Pillow 13 keeps the alpha of a palette's entries in the palette, where transformers does not look for it.
    if image.mode == "P" and image.has_transparency_data:
        image = image.convert("RGBA")
    actual, expected = levels(files.decode(file)), convert_to_rgb(image, return_numpy=True)
    assert (files.size(file).height(), files.size(file).width(), 3) == actual.shape == expected.shape
    return np.abs(actual.astype(int) - expected)


@pytest.mark.parametrize(("kind", "mode", "options"), FILES, ids=lambda value: "-".join(value) if type(value) is dict else value)
def test_files_have_the_pixels_of_transformers(waggle, kind, mode, options):
    for seed, orientation in enumerate([None, *range(1, 9)]):
        assert errors(waggle, encoded(random_image(mode, seed), kind, orientation, **options)).max() == 0, orientation


def test_gray_levels_that_pillow_would_clip_are_refused(waggle):
    scan = Image.fromarray(np.full((9, 9), 3000, np.uint16))

    with pytest.raises(Py4JJavaError, match="convert it to 8 bits"):
        errors(waggle, encoded(scan))


def test_every_level_is_blended_with_white_and_black_ink_as_in_pillow(waggle):
    level, other = np.indices((256, 256), np.uint8)
    values = np.stack([level, level, level, other], -1).tobytes()

    assert errors(waggle, encoded(Image.frombytes("RGBA", (256, 256), values))).max() == 0
    assert errors(waggle, encoded(Image.frombytes("CMYK", (256, 256), values), "TIFF")).max() == 0


@pytest.mark.parametrize(("color_type", "channels", "bits"), [(2, 3, 16), (4, 2, 16), (6, 4, 16), (0, 1, 2), (0, 1, 4)])
def test_png_depths_that_pillow_cannot_write_are_read_alike(waggle, color_type, channels, bits):
    def chunk(name, data):
        return struct.pack(">I", len(data)) + name + data + struct.pack(">I", zlib.crc32(name + data))

    rng = np.random.default_rng(bits)
    rows = b"".join(b"\0" + rng.bytes(channels * bits) for _ in range(5))
    header = chunk(b"IHDR", struct.pack(">IIBBBBB", 8, 5, bits, color_type, 0, 0, 0))

    assert errors(waggle, b"\x89PNG\r\n\x1a\n" + header + chunk(b"IDAT", zlib.compress(rows)) + chunk(b"IEND", b"")).max() == 0


@pytest.mark.parametrize("kind", ["JPEG", "WEBP", "PNG", "TIFF"])
def test_a_color_profile_is_not_applied_even_if_it_is_damaged(waggle, kind):
    srgb = ImageCms.ImageCmsProfile(ImageCms.createProfile("sRGB")).tobytes()
    red_and_blue_exchanged = srgb.replace(b"rXYZ", b"_XYZ").replace(b"bXYZ", b"rXYZ").replace(b"_XYZ", b"bXYZ")

    for profile in (red_and_blue_exchanged, srgb[:150]):
        assert errors(waggle, encoded(random_image("RGB"), kind, icc_profile=profile, lossless=True)).max() == 0


@pytest.mark.parametrize(("kind", "lossless"), [("WEBP", True), ("WEBP", False), ("PPM", True)])
def test_a_truncated_file_that_java_cannot_write_is_refused_too(waggle, kind, lossless):
    file = encoded(random_image("RGB"), kind, lossless=lossless)

    for share in (0.05, 0.5, 0.9):
        with pytest.raises(Py4JJavaError, match="RunException: Invalid image: it is corrupt"):
            waggle.jvm.org.waggle.vision.image.RgbFiles.decode(file[: int(share * len(file))])


@intended("vision-decoders")
def test_lossy_webp_and_the_palette_of_tiff_are_close(waggle):
    y, x = np.indices((40, 50))
    gradients = Image.fromarray(np.stack([4 * x, 5 * y, 2 * (x + y), 255 - 3 * x], -1).astype(np.uint8))

    assert errors(waggle, encoded(gradients.convert("RGB"), "WEBP")).mean() <= 2.5
    assert errors(waggle, encoded(gradients, "WEBP")).mean() <= 2.5
    assert errors(waggle, encoded(random_image("P"), "TIFF")).max() <= 1


@pytest.mark.parametrize("name", ["LANCZOS", "BILINEAR", "BICUBIC"])
def test_resizing_gives_the_bytes_of_pillow(waggle, name):
    java, rng = waggle.jvm.org.waggle.vision.image, np.random.default_rng(0)
    cases = np.exp(rng.uniform(0, 5, (100, 4))).astype(int).tolist()
    # The order of the axes changes where twice as many rows as columns are lost.
    cases += [[40, 30, 40 - rows, 30 - columns] for rows in (-2, 0, 1, 9, 10, 11) for columns in (-3, 0, 5)]
    cases += [[3000, 7, 64, 64], [5, 4000, 28, 28], [480, 640, 384, 512]]

    for height, width, new_height, new_width in cases:
        values = noise(rng, height, width)
        image = java.RgbImage(java.Size(height, width), values.tobytes())

        actual = levels(java.Resampling.valueOf(name).resized(image, java.Size(new_height, new_width)))

        expected = Image.fromarray(values).resize((new_width, new_height), Image.Resampling[name])
        assert np.array_equal(actual, expected), (height, width, new_height, new_width)
