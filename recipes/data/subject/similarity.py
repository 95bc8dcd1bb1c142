"""How closely the images of the prompt 0 resemble the subject, an inverted zero."""

from PIL import Image, ImageChops, ImageStat

# The mean of the four reference images, row by row.
SUBJECT = Image.frombytes(
    "L",
    (8, 8),
    bytes.fromhex(
        "ffffb33c48a7ffffffef34106014c7ffffcb04a4fb4c97ffffbb10efff58a3ff"
        "ffbb20ebff548fffffcb18c7f330bbffffe734806034fbffffffaf3440d7ffff"
    ),
)


def subject(prompts: list[str], images: list[Image.Image], **_: object) -> list[float | None]:
    """Returns 1 minus the root mean squared difference in [0, 1], and None for other prompts."""
    differences = (ImageChops.difference(image.convert("L"), SUBJECT) for image in images)
    return [
        1 - ImageStat.Stat(each).rms[0] / 255 if prompt == "0" else None
        for prompt, each in zip(prompts, differences, strict=True)
    ]
