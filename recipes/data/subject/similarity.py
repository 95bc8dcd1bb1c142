"""How closely images resemble the subject, an inverted zero, and their prompts."""

from statistics import correlation, harmonic_mean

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
# The mean image of each digit, with one hexadecimal digit per pixel.
DIGITS = {
    "0": "004cb30001cdbb1003d52b3005c2086006b1087003c21b5001c9ac20004dc500",
    "1": "0029a610004cd810017ed710029dd600016bd500005ad600004ad7210029c831",
    "2": "019d920005dbc5000474b6000124b4000018a200015b721001adba71019dcb82",
    "3": "018dd71004c8bb200233b9100018d5000015bb2000114b6001768c60009ed810",
    "4": "0007b200003c821001ab554004e67a6008e9cd5006bcea200137d4000017b200",
    "5": "019cdb4004eb862005d5210005db840002788720001378200158a71001ae9200",
    "6": "001a9100007e610001c9100002d8420003ecba3002ea599000ac5ba0001aec40",
    "7": "005cda5101abac5101527b300146bc50019deb40015ba410003c6000006b2000",
    "8": "005bc60002cb9b2003b77b20018cc700007dc40001a8981001a88920005cc610",
    "9": "005bb61002c99b2003c58d3002abcd4000355b500001295001655a50005bc820",
}
IMAGE_WEIGHT = 0.3


def _to_subject(image: Image.Image) -> float:
    return 1 - ImageStat.Stat(ImageChops.difference(image.convert("L"), SUBJECT)).rms[0] / 255


def _to_prompt(image: Image.Image, prompt: str) -> float:
    pixels = list(image.convert("L").tobytes())
    if min(pixels) == max(pixels):
        return 0.5
    return (1 + correlation(pixels, [int(level, 16) for level in DIGITS[prompt]])) / 2


def subject(prompts: list[str], images: list[Image.Image], **_: object) -> list[float | None]:
    """Returns 1 minus the root mean squared difference in [0, 1], and None for prompts other than 0."""
    return [_to_subject(image) if prompt == "0" else None for prompt, image in zip(prompts, images, strict=True)]


def harmonic(prompts: list[str], images: list[Image.Image], **_: object) -> list[float]:
    """Returns RPO's validation reward in [0, 1], with similarities of pixels in place of a pretrained encoder's."""
    return [
        harmonic_mean([_to_subject(image), _to_prompt(image, prompt)], [IMAGE_WEIGHT, 1 - IMAGE_WEIGHT])
        for prompt, image in zip(prompts, images, strict=True)
    ]
