"""Prompts with images have the token ids of the published SmolVLM's processor, also with a recipe's image sizes."""

import io
import json
from pathlib import Path

import pytest
from huggingface_hub import hf_hub_download
from PIL import Image
from transformers import AutoProcessor

from support.cli import Row, SharedJvm

MODEL = "HuggingFaceTB/SmolVLM-256M-Instruct"
FILES = ["config.json", "chat_template.json", "preprocessor_config.json", "processor_config.json"]
FILES += ["added_tokens.json", "special_tokens_map.json", "tokenizer.json", "tokenizer_config.json"]
IMAGE = {"type": "image"}
# Longest edge, tile size and splitting.
SIZES = {"published": (0, 0, "AUTO"), "small-tiles": (384, 128, "AUTO"), "one-tile": (0, 256, "FALSE")}
REPLY = "A cat."


def text(words: str) -> Row:
    return {"type": "text", "text": words}


def message(role: str, *parts: Row) -> Row:
    return {"role": role, "content": list(parts)}


# Waggle's messages, the processor's if they differ, and the sizes of the images.
CHATS = [
    ([{"role": "user", "content": "No image?"}], [message("user", text("No image?"))], []),
    (
        [{"role": "system", "content": "Be brief."}, {"role": "user", "content": "\nSame?"}],
        [message("system", text("Be brief.")), message("user", IMAGE, IMAGE, text("\nSame?"))],
        [(90, 17), (20, 61)],
    ),
    (
        [message("user", text("See\n"), IMAGE), message("assistant", text("Seen.")), message("user", IMAGE, text(" 12 or 3?"))],
        None,
        [(70, 15), (9, 50)],
    ),
]


def png(image: Image.Image) -> bytes:
    file = io.BytesIO()
    image.save(file, "PNG")
    return file.getvalue()


def edited_files(waggle: SharedJvm, sizes: tuple[int, int, str], folder: Path):
    """Returns the model's files with a recipe's image sizes, and saves them as an export does."""
    root, java = waggle.jvm.org.waggle, waggle.jvm.java
    files = java.util.HashMap()
    files.update({name: Path(hf_hub_download(MODEL, name)).read_text() for name in FILES})
    recipe = root.common.recipe.ImageRecipe
    files = root.executor.prompt.image.ProcessorEdits.applied(files, recipe(*sizes[:2], recipe.Splitting.valueOf(sizes[2]), 0, 0))
    for name in FILES:
        (folder / name).write_text(files[name])
    return files


def token_ids(waggle: SharedJvm, files, messages: list[Row], images: list[Image.Image]) -> list[list[int]]:
    """Returns the ids of the prompt and of its SFT example, with -1 at the positions of an image."""
    root, java = waggle.jvm.org.waggle, waggle.jvm.java
    prompts = root.executor.model.policy.TokenizerCache.prompts(files, root.common.recipe.PromptRecipe.Plain())
    encoded = java.util.ArrayList()
    for image in images:
        encoded.add(png(image))
    chat = root.common.data.Chat(json.dumps({"messages": messages}))
    problem = getattr(root.executor.prompt.image.ProblemImages, "with")(
        root.common.data.Problem("id", "", chat, "", java.util.HashMap()), encoded
    )
    prompts.validate(problem)
    example = root.executor.text.tokenizer.MaskedTokens.of(prompts.conversation(problem, REPLY)).ids()
    return [
        [max(token, -1) for token in json.loads(java.util.Arrays.toString(ids))] for ids in (prompts.tokens(problem), example)
    ]


@pytest.mark.parametrize("name", SIZES)
def test_prompts_and_examples_have_the_ids_of_the_processor(waggle, tmp_path, name):
    files = edited_files(waggle, SIZES[name], tmp_path)
    processor = AutoProcessor.from_pretrained(tmp_path, backend="pil")

    for own, theirs, sizes in CHATS:
        images = [Image.new("RGB", size, "red") for size in sizes]
        prompt = processor.apply_chat_template(theirs or own, add_generation_prompt=True)
        example = processor.apply_chat_template([*(theirs or own), message("assistant", text(REPLY))])
        expected = [processor(text=whole, images=images or None)["input_ids"][0] for whole in (prompt, example)]

        assert token_ids(waggle, files, own, images) == [
            [-1 if token == processor.image_token_id else token for token in ids] for ids in expected
        ]
