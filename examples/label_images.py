"""Fine-tunes a vision-language model to label images, from a folder that has a subfolder for each label."""

import argparse

import waggle


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", help="has files such as shoe/1.jpg and shirt/1.png")
    parser.add_argument("--model", default="HuggingFaceTB/SmolVLM-256M-Instruct")
    parser.add_argument("--steps", type=int, default=20)
    parser.add_argument("--output", default="models/label-images")
    options = parser.parse_args()

    reader = waggle.session().read.format("binaryFile").options(recursiveFileLookup=True, pathGlobFilter="*.{png,jpg,jpeg}")
    photos = reader.load(options.folder).selectExpr(
        "content AS image", "'What is this?' AS prompt", "element_at(split(path, '/'), -2) AS answer"
    )
    model = waggle.Sft(options.model, lora=16, steps=options.steps, batch_size=4).fit(photos)

    model.transform(photos.limit(4), max_tokens=8).select("answer", "prediction").show()
    model.write().overwrite().save(options.output)


if __name__ == "__main__":
    main()
