"""Checks that transformers and llama.cpp's server answer as Waggle does when they get only a user's text.

SmolLM2-135M-Instruct is trained in three ways. A second run continues each model without naming its prompt format, and is
exported. Prints a line of JSON for each way and program, and fails if a prompt's tokens differ, or more than 5 of 100 greedy
answers. Needs the Python package, transformers, and what llama.cpp's converter needs.
"""

import argparse
import json
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import requests
import waggle
from machine import LAUNCHER, model_folder
from transformers import AutoModelForCausalLM, AutoTokenizer

SYSTEM = "Answer with the number only."
STOP = [".", " = "]
MAX_TOKENS = 12
SLOTS = 4
WAYS = {
    "system": {"models.policy.prompts": {"type": "chat", "system": SYSTEM}},
    "plain": {"models.policy.prompts": "plain"},
    "stop": {"phases.grpo.sampler.settings.stop": STOP},
}
QUESTIONS = [f"What is {a} + {b}?" for a in range(10) for b in range(10)]
ROWS = [{"prompt": f"What is {a} + {b}?", "answer": str(a + b)} for a in range(12) for b in range(10, 14)]


def trained(base: Path, way: str, folder: Path) -> waggle.Model:
    """Only the first run is told the way. The second samples, so its rollouts hold the tokens that it trained after."""
    # Any reward will do that differs within a group, so that the step changes the model.
    sampling = {"reward": lambda completions, **_: [float(index % 2) for index in range(len(completions))], "learning_rate": 1e-4}
    sampling |= {"max_steps": 1, "num_generations": 2, "problems": 4, "max_completion_length": MAX_TOKENS, "bf16": False}
    first = {"lora": 4, "settings": {"task.held-out": 0} | WAYS[way], "output_dir": folder / "first"}
    supervised = {"max_steps": 12, "batch_size": 4, "learning_rate": 2e-3, "bf16": False}
    (waggle.Grpo(base, **sampling, **first) if way == "stop" else waggle.Sft(base, **supervised, **first)).fit(ROWS)
    return waggle.Grpo(folder / "first", settings={"task.held-out": 0}, output_dir=folder / "second", **sampling).fit(ROWS)


def prompt_tokens(base: Path, way: str, model: waggle.Model) -> dict[str, list[int]]:
    """Returns Waggle's tokens of each question in the format of the first run, after checking that the second kept it."""
    sampled = {row.prompt: row.prompt_tokens for row in model.rollouts.select("prompt", "prompt_tokens").collect()}
    texts = [*QUESTIONS, *sampled]
    system = [{"role": "system", "content": SYSTEM}] * (way == "system")
    lines = [
        {"text": text} if way == "plain" else {"messages": [*system, *chat(text)], "add_generation_prompt": True}
        for text in texts
    ]
    output = run(LAUNCHER, "tokenize", "--model", base, input="".join(json.dumps(line) + "\n" for line in lines))
    tokens = {text: json.loads(line)["ids"] for text, line in zip(texts, output.splitlines(), strict=True)}
    if not sampled or not all(tokens[text] == ids for text, ids in sampled.items()):
        sys.exit(f"The second run did not keep the prompt format of the way {way}")
    return tokens


def chat(text: str) -> list[dict[str, str]]:
    return [{"role": "user", "content": text}]


def run(*command: str | Path, input: str = "") -> str:
    return subprocess.run(command, input=input, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout


def by_transformers(export: Path) -> tuple[list[list[int]], list[str]]:
    tokenizer, model = AutoTokenizer.from_pretrained(export, padding_side="left"), AutoModelForCausalLM.from_pretrained(export)
    chats = [chat(text) for text in QUESTIONS]
    inputs = tokenizer.apply_chat_template(chats, add_generation_prompt=True, padding=True, return_tensors="pt")
    stop = getattr(model.generation_config, "stop", None)
    outputs = model.generate(**inputs, do_sample=False, stop_strings=stop, tokenizer=tokenizer)
    answers = tokenizer.batch_decode(outputs[:, inputs["input_ids"].shape[1] :], skip_special_tokens=True)
    for text in stop or ():
        answers = [answer.partition(text)[0] for answer in answers]
    return tokenizer.apply_chat_template(chats, add_generation_prompt=True)["input_ids"], answers


@contextmanager
def serving(server: Path, gguf: Path, generation: dict[str, Any]) -> Iterator[str]:
    """GGUF has no keys for the length and the stop strings, so those of the export become the server's options."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    url, deadline = f"http://127.0.0.1:{port}", time.monotonic() + 300
    command = [server, "-m", gguf, "--host", "127.0.0.1", "--port", port, "--jinja", "-np", SLOTS, "-c", 2048, "-t", 1]
    command += ["-n", generation["max_new_tokens"], *(word for stop in generation.get("stop", ()) for word in ("-r", stop))]
    with gguf.with_suffix(".log").open("w") as log, subprocess.Popen(map(str, command), stdout=log, stderr=log) as process:
        try:
            while not is_healthy(url):
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"The server did not start:\n{Path(log.name).read_text()}")
                time.sleep(0.5)
            yield url
        finally:
            process.terminate()


def is_healthy(url: str) -> bool:
    with suppress(requests.ConnectionError):
        return requests.get(f"{url}/health").ok
    return False


def by_llama_cpp(export: Path, arguments: argparse.Namespace) -> tuple[list[list[int]], list[str]]:
    gguf = export.with_suffix(".gguf")
    converting = [sys.executable, arguments.converter, export, "--outfile", gguf, "--outtype", arguments.outtype]
    if (converted := subprocess.run(converting, capture_output=True, encoding="utf-8")).returncode:
        sys.exit(converted.stderr)
    with serving(arguments.server, gguf, json.loads((export / "generation_config.json").read_bytes())) as url:

        def post(path: str, **body: object) -> Any:
            reply = requests.post(f"{url}/{path}", json=body)
            reply.raise_for_status()
            return reply.json()

        def ask(text: str) -> tuple[list[int], str]:
            prompt = post("apply-template", messages=chat(text))["prompt"]
            tokens = post("tokenize", content=prompt, add_special=True)["tokens"]
            reply = post("v1/chat/completions", messages=chat(text), temperature=0)
            return tokens if reply["usage"]["prompt_tokens"] == len(tokens) else [], reply["choices"][0]["message"]["content"]

        with ThreadPoolExecutor(SLOTS) as requesters:
            replies = list(requesters.map(ask, QUESTIONS))
    return [tokens for tokens, _ in replies], [answer for _, answer in replies]


def check(way: str, folder: Path, arguments: argparse.Namespace) -> bool:
    base, export = model_folder(arguments.model), folder / "export"
    model = trained(base, way, folder)
    tokens = prompt_tokens(base, way, model)
    answered = {row.prompt: row.answer for row in model.transform([{"prompt": text} for text in QUESTIONS]).collect()}
    run(LAUNCHER, "export", folder / "second", "--out", export)
    passes = way != "stop" or json.loads((export / "generation_config.json").read_bytes()).get("stop") == STOP
    served = {"transformers": by_transformers(export), "llama.cpp": by_llama_cpp(export, arguments)}
    for program, (prompts, answers) in served.items():
        same_prompts = sum(tokens[text] == ids for text, ids in zip(QUESTIONS, prompts, strict=True))
        others = [(answered[text], answer) for text, answer in zip(QUESTIONS, answers, strict=True) if answered[text] != answer]
        counts = {"same_prompts": same_prompts, "same_answers": len(QUESTIONS) - len(others), "distinct": len(set(answers))}
        print(json.dumps({"way": way, "program": program, **counts, "last": answers[-1], "others": others[:3]}), flush=True)
        # A model that always says the same would agree whatever its prompt.
        passes &= same_prompts == len(QUESTIONS) and len(others) <= 5 and len(set(answers)) >= 10
    return passes


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--converter", type=Path, required=True, help="llama.cpp's convert_hf_to_gguf.py")
    parser.add_argument("--server", type=Path, required=True, help="llama.cpp's llama-server")
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-135M-Instruct")
    parser.add_argument("--outtype", default="f32", help="the type of the weights in GGUF")
    parser.add_argument("--ways", nargs="+", choices=WAYS, default=list(WAYS))
    parser.add_argument("--keep", type=Path, help="a new folder that keeps the runs and exports")
    arguments = parser.parse_args()
    waggle.session(spark_master="local[1]", spark_ui_enabled="false")
    with tempfile.TemporaryDirectory() as scratch:
        passed = [check(way, (arguments.keep or Path(scratch)).resolve() / way, arguments) for way in arguments.ways]
    sys.exit(0 if all(passed) else "An export was served differently")


if __name__ == "__main__":
    main()
