"""Writes the data of recipes/testbeds/purchases.yaml and two-modes.yaml beside this file."""

import json
import random
from collections.abc import Iterator
from itertools import accumulate, product
from pathlib import Path

Row = dict[str, str]
CATALOG = ["".join(letters) for letters in product("abc", repeat=3)]


def purchases(rng: random.Random) -> Iterator[Row]:
    """A history of two items, and the next. Each item has four successors, with falling probabilities."""
    successors = {item: rng.sample(CATALOG, 4) for item in CATALOG}
    for first, last in product(CATALOG, repeat=2):
        yield {"prompt": f"{first},{last}>", "answer": rng.choices(successors[last], [8, 4, 2, 1])[0]}


def bits(rng: random.Random) -> Iterator[Row]:
    """Ten bits, of which L asks for the last and P for the parity. A completion answers after '>', or first lists the answer
    for each prefix after '~'."""
    for number in range(1024):
        digits = [int(bit) for bit in f"{number:010b}"]
        question = rng.choice("LP")
        running = digits if question == "L" else [total % 2 for total in accumulate(digits)]
        work = rng.choice(["", "~" + "".join(map(str, running))])
        yield {"prompt": f"{question}{number:010b}=", "answer": str(running[-1]), "completion": f"{work}>{running[-1]}"}


if __name__ == "__main__":
    for name, rows in (("purchases", purchases), ("bits", bits)):
        lines = (json.dumps(row) + "\n" for row in rows(random.Random(1)))
        Path(__file__).with_name(f"{name}.jsonl").write_text("".join(lines))
