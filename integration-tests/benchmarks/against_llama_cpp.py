"""Times `waggle bench --decoding` and then llama.cpp on the same decoding steps, and prints tokens per second as JSON.

Both have 16-bit weights in the shape of a Llama model, and one thread per available core; restrict them with `taskset`. Both
sample from the full vocabulary, and report their fastest round after a warm-up, without prefill. llama.cpp runs with each of
SETTINGS, and the fastest counts. Needs Linux, an idle machine and `pip install llama-cpp-python gguf`.
"""

import argparse
import itertools
import json
import logging
import os
import re
import subprocess
import tempfile
import time
from collections.abc import Iterable
from contextlib import ExitStack
from pathlib import Path
from typing import Any, NamedTuple

import gguf
import llama_cpp as llama
import numpy as np
from machine import LAUNCHER, busy_seconds, cpu_field, model_folder

# As in Waggle's DecodingBenchmark and LaneTimer.
SEQUENCES_PER_PROMPT = 8
MIN_ROUNDS = 2
MIN_SECONDS = 1


class Work(NamedTuple):
    sequences: int
    prompt_tokens: int
    new_tokens: int


class Settings(NamedTuple):
    dtype: str
    flash_attention: bool

    def __str__(self) -> str:
        return self.dtype + (", flash attention" if self.flash_attention else "")


SETTINGS = [Settings(dtype, flash) for dtype in ("F16", "BF16") for flash in (False, True)]


def time_waggle(model: Path) -> dict[Work, float]:
    """Returns the tokens per second for each work of Waggle's benchmark."""
    command = [LAUNCHER, "bench", "--decoding", "--gpu", "none", "--model", model]
    output = subprocess.run(command, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout
    rows = re.findall(r"batch of (\d+) (\d+) \+ (\d+) tokens +([\d.]+)", output.replace(",", ""))
    return {Work(*map(int, row[:3])): float(row[3]) for row in rows}


def matrix_shapes(config: dict[str, Any]) -> dict[str, tuple[int, int]]:
    """Returns the shapes of a model's matrices, by their names in GGUF."""
    hidden, inner, vocabulary = config["hidden_size"], config["intermediate_size"], config["vocab_size"]
    keys = hidden // config["num_attention_heads"] * config["num_key_value_heads"]
    layer = {"attn_q": (hidden, hidden), "attn_k": (keys, hidden), "attn_v": (keys, hidden), "attn_output": (hidden, hidden)}
    layer |= {"ffn_gate": (inner, hidden), "ffn_up": (inner, hidden), "ffn_down": (hidden, inner)}
    ends = dict.fromkeys(["token_embd"] if config["tie_word_embeddings"] else ["token_embd", "output"], (vocabulary, hidden))
    return ends | {f"blk.{index}.{name}": shape for index in range(config["num_hidden_layers"]) for name, shape in layer.items()}


def write_model(config: dict[str, Any], dtype: str, file: Path) -> None:
    """Writes random weights in the model's shape. They repeat, which is quick and does not affect the speed."""
    out, kind = gguf.GGUFWriter(file, "llama"), gguf.GGMLQuantizationType[dtype]
    out.add_block_count(config["num_hidden_layers"])
    out.add_embedding_length(config["hidden_size"])
    out.add_feed_forward_length(config["intermediate_size"])
    out.add_head_count(config["num_attention_heads"])
    out.add_head_count_kv(config["num_key_value_heads"])
    out.add_context_length(config["max_position_embeddings"])
    out.add_layer_norm_rms_eps(config["rms_norm_eps"])
    out.add_vocab_size(config["vocab_size"])
    out.add_tokenizer_model("none")
    norms = [f"blk.{index}.{name}_norm" for index in range(config["num_hidden_layers"]) for name in ("attn", "ffn")]
    for name in ["output_norm", *norms]:
        out.add_tensor(f"{name}.weight", np.ones(config["hidden_size"], np.float32))
    random = np.random.default_rng(0)
    for name, (rows, columns) in matrix_shapes(config).items():
        block = gguf.quantize(0.02 * random.standard_normal((64, columns), np.float32), kind)
        out.add_tensor(f"{name}.weight", np.resize(block, (rows, block.shape[1])), raw_dtype=kind)
    out.write_header_to_file()
    out.write_kv_data_to_file()
    out.write_tensors_to_file()
    out.close()


class Decoder:
    """A context of llama.cpp that holds the prompts of a work. Its `Llama` class decodes only one sequence."""

    def __init__(self, file: Path, work: Work, settings: Settings, resources: ExitStack) -> None:
        self._work = work
        model = llama.llama_model_load_from_file(os.fsencode(file), llama.llama_model_default_params())
        if not model:
            raise SystemExit(f"Cannot compare: llama.cpp cannot load the model in {settings.dtype}")
        resources.callback(llama.llama_model_free, model)
        self._context = llama.llama_init_from_model(model, self._parameters(settings))
        resources.callback(llama.llama_free, self._context)
        self._batch = llama.llama_batch_init(max(work.sequences, work.prompt_tokens), 0, 1)
        resources.callback(llama.llama_batch_free, self._batch)
        self._sampler = llama.llama_sampler_chain_init(llama.llama_sampler_chain_default_params())
        resources.callback(llama.llama_sampler_free, self._sampler)
        llama.llama_sampler_chain_add(self._sampler, llama.llama_sampler_init_dist(0))
        self._memory = llama.llama_get_memory(self._context)
        self._prefill(llama.llama_vocab_n_tokens(llama.llama_model_get_vocab(model)))

    def _parameters(self, settings: Settings) -> llama.llama_context_params:
        parameters = llama.llama_context_default_params()
        parameters.n_seq_max = self._work.sequences
        parameters.n_ctx = self._work.sequences * (self._work.prompt_tokens + self._work.new_tokens)
        parameters.n_threads = parameters.n_threads_batch = len(os.sched_getaffinity(0))
        flash = settings.flash_attention
        parameters.flash_attn_type = llama.LLAMA_FLASH_ATTN_TYPE_ENABLED if flash else llama.LLAMA_FLASH_ATTN_TYPE_DISABLED
        return parameters

    def _prefill(self, vocabulary: int) -> None:
        for sequence in range(self._work.sequences):
            if sequence % SEQUENCES_PER_PROMPT:
                llama.llama_memory_seq_cp(self._memory, sequence - sequence % SEQUENCES_PER_PROMPT, sequence, -1, -1)
            else:
                places = range(self._work.prompt_tokens)
                self._decode([((sequence + 7 * place) % vocabulary, place, sequence) for place in places], logits=False)

    def _decode(self, rows: list[tuple[int, int, int]], *, logits: bool) -> None:
        """Computes rows of a token, its position and its sequence."""
        batch = self._batch
        batch.n_tokens = len(rows)
        for row, (token, place, sequence) in enumerate(rows):
            batch.token[row], batch.pos[row], batch.logits[row] = token, place, logits
            batch.n_seq_id[row], batch.seq_id[row][0] = 1, sequence
        if code := llama.llama_decode(self._context, batch):
            raise SystemExit(f"Cannot compare: llama_decode returned {code}")

    def round(self) -> float:
        """Continues the prompts anew, and returns the seconds that it took."""
        sequences, first = range(self._work.sequences), self._work.prompt_tokens
        for sequence in sequences:
            llama.llama_memory_seq_rm(self._memory, sequence, first, -1)
        tokens, start = [0 for _ in sequences], time.perf_counter()
        for place in range(first, first + self._work.new_tokens):
            self._decode([(tokens[sequence], place, sequence) for sequence in sequences], logits=True)
            tokens = [llama.llama_sampler_sample(self._sampler, self._context, row) for row in sequences]
        return time.perf_counter() - start


def time_llama_cpp(file: Path, work: Work, settings: Settings) -> float:
    """Returns the tokens per second."""
    with ExitStack() as resources:
        decoder, rounds = Decoder(file, work, settings, resources), []
        decoder.round()
        while len(rounds) < MIN_ROUNDS or sum(rounds) < MIN_SECONDS:
            rounds.append(decoder.round())
    return round(work.sequences * work.new_tokens / min(rounds), 2)


def time_all_settings(config: dict[str, Any], works: Iterable[Work]) -> dict[Work, dict[str, float]]:
    speeds: dict[Work, dict[str, float]] = {work: {} for work in works}
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder, "model.gguf")
        for dtype, group in itertools.groupby(SETTINGS, lambda settings: settings.dtype):
            write_model(config, dtype, file)
            for settings, work in itertools.product(group, speeds):
                speeds[work][str(settings)] = time_llama_cpp(file, work, settings)
    return speeds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--model", default="HuggingFaceTB/SmolLM2-135M-Instruct", help="folder or Hub id of a Llama model")
    model = parser.parse_args().model
    folder = model_folder(model)
    config = json.loads((folder / "config.json").read_text())
    if config["model_type"] != "llama":
        parser.error(f"the model's type is {config['model_type']}, not llama")
    logging.getLogger("llama-cpp-python").setLevel(logging.ERROR)
    llama.llama_backend_init()
    busy, own = busy_seconds(), sum(os.times()[:4])
    ours = time_waggle(folder)
    theirs = time_all_settings(config, ours)
    batches = [
        {**work._asdict(), "waggle": speed, "llama_cpp": theirs[work], "speedup": round(speed / max(theirs[work].values()), 2)}
        for work, speed in ours.items()
    ]
    report = {
        "workload": "decoding",
        "model": model,
        "cpu": cpu_field("model name"),
        "cores": len(os.sched_getaffinity(0)),
        "versions": {"llama-cpp-python": llama.__version__},
        "llama_cpp_build": llama.llama_print_system_info().decode(),
        "other_load": round(max(0, (busy_seconds() - busy) / (sum(os.times()[:4]) - own) - 1), 2),
        "batches": batches,
    }
    print(json.dumps(report))


if __name__ == "__main__":
    main()
