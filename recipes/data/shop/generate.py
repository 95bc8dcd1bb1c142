"""Writes the tables and questions of recipes/text-to-sql.yaml beside this file. No question or query occurs twice."""

import csv
import json
import random
import sqlite3
from collections.abc import Iterator
from itertools import product
from pathlib import Path

NAMES = "Anna Ben Carla David Emma Felix Grace Henry Iris Jack Kate Leo Maria Nick Olga Paul Rosa Sam Tina Victor".split()  # noqa: SIM905
CITIES = ["Berlin", "Lima", "London", "Oslo", "Paris", "Rome"]
ITEMS = ["book", "chair", "clock", "desk", "lamp", "pen"]
AGGREGATES = {"total": "SUM", "average": "AVG", "highest": "MAX", "lowest": "MIN"}
COMPARISONS = {"more than": ">", "less than": "<", "at least": ">=", "at most": "<="}
JOINED = "orders JOIN customers ON customer = id"
PER_KIND = 40


def kinds() -> Iterator[list[tuple[str, str]]]:
    """Yields all pairs of question and query of each kind."""
    ages, prices = product(COMPARISONS.items(), range(25, 65)), product(COMPARISONS.items(), range(10, 90))
    by_age = [(f"{words} {n} years old", f"age {sign} {n}") for (words, sign), n in ages]
    by_price = [(f"cost {words} {n}", f"price {sign} {n}") for (words, sign), n in prices]
    yield [(f"Who is {words}?", f"SELECT name FROM customers WHERE {test}") for words, test in by_age]
    yield [(f"How many orders {words}?", f"SELECT COUNT(*) FROM orders WHERE {test}") for words, test in by_price]
    yield [
        (f"How many customers in {city} are {words}?", f"SELECT COUNT(*) FROM customers WHERE city = '{city}' AND {test}")
        for city, (words, test) in product(CITIES, by_age)
    ]
    yield [
        (f"How many {item} orders {words}?", f"SELECT COUNT(*) FROM orders WHERE item = '{item}' AND {test}")
        for item, (words, test) in product(ITEMS, by_price)
    ]
    yield [
        (f"What is the {word} price of orders that {words}?", f"SELECT {function}(price) FROM orders WHERE {test}")
        for (word, function), (words, test) in product(AGGREGATES.items(), by_price)
    ]
    yield [
        (f"What is the {word} price that {name} paid?", f"SELECT {function}(price) FROM {JOINED} WHERE name = '{name}'")
        for (word, function), name in product(AGGREGATES.items(), NAMES)
    ]
    yield [
        (f"How many orders from {city} {words}?", f"SELECT COUNT(*) FROM {JOINED} WHERE city = '{city}' AND {test}")
        for city, (words, test) in product(CITIES, by_price)
    ]
    yield [
        (f"How often did {name} buy a {item}?", f"SELECT COUNT(*) FROM {JOINED} WHERE name = '{name}' AND item = '{item}'")
        for name, item in product(NAMES, ITEMS)
    ]
    yield [
        (f"Count the customers who are {words}, per city.", f"SELECT city, COUNT(*) FROM customers WHERE {test} GROUP BY city")
        for words, test in by_age
    ]
    yield [
        (f"List the {n} {word} {item} prices.", f"SELECT price FROM orders WHERE item = '{item}' ORDER BY price{way} LIMIT {n}")
        for n, (word, way), item in product(range(2, 7), [("highest", " DESC"), ("lowest", "")], ITEMS)
    ]


def main() -> None:
    rng = random.Random(1)
    folder = Path(__file__).parent
    customers = [(i, NAMES[i % len(NAMES)], rng.choice(CITIES), rng.randint(18, 70)) for i in range(120)]
    orders = [(rng.randrange(len(customers)), rng.choice(ITEMS), rng.randint(1, 99)) for _ in range(600)]
    database = sqlite3.connect(":memory:")
    for table, columns, rows in (("customers", "id,name,city,age", customers), ("orders", "customer,item,price", orders)):
        with (folder / f"{table}.csv").open("w", newline="") as file:
            csv.writer(file, lineterminator="\n").writerows([columns.split(","), *rows])
        database.execute(f"CREATE TABLE {table}({columns})")
        database.executemany(f"INSERT INTO {table} VALUES ({','.join('?' * len(rows[0]))})", rows)
    lines = []
    for kind in kinds():
        # Many wrong queries return nothing or 0 too.
        candidates = rng.sample(kind, min(len(kind), 2 * PER_KIND))
        usable = [pair for pair in candidates if database.execute(pair[1]).fetchone() not in (None, (0,), (None,))]
        lines += [json.dumps({"question": question, "answer": sql}) + "\n" for question, sql in usable[:PER_KIND]]
    rng.shuffle(lines)
    (folder / "questions.jsonl").write_text("".join(lines))


if __name__ == "__main__":
    main()
