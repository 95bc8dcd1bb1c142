"""Which tools and environments need one process."""

import importlib
import runpy
import sys
from pathlib import Path

import pytest

WORKER = Path(__file__).parents[2] / "executor/src/main/resources/org/waggle/executor/call/python"
HEAD = """\
import asyncio, functools, sqlite3
STOCK, ORDERS, LOG, calls = {"tea": 3}, [{"id": 1, "status": "open"}], [], 0
"""

# The tool is the function `one`, and the factory is Env.
STATELESS = {
    "lookup": "def one(item): return STOCK.get(item, 0) + len(ORDERS)",
    "local list": """
def one(item):
    found = []
    for order in ORDERS:
        found.append(order["id"])
    return found""",
    "local dictionary": "def one(item):\n    found = {}\n    found[item] = 1\n    return found",
    "local number": "def one(item):\n    left = STOCK[item]\n    left -= 1\n    return left",
    "lru_cache": "@functools.lru_cache\ndef find(item): return STOCK[item]\ndef one(item): return find(item)",
    "instance": """
class Env:
    def reset(self, **row):
        self.cart = []
        self.total = 0
    def reserve(self, item):
        self.cart.append(item)
        self.total += STOCK[item]""",
    "query": "DB = sqlite3.connect(':memory:')\ndef one(sql): return DB.execute(sql).fetchall()",
}
STATEFUL = {
    "item": "def one(item): STOCK[item] -= 1",
    "alias": "def find(): return ORDERS[0]\ndef one():\n    order = find()\n    order['status'] = 'cancelled'",
    "argument": "def take(stock, item): del stock[item]\ndef one(item): take(STOCK, item)",
    "list": "def one(seat): LOG.append(seat)",
    "number": "def one():\n    global calls\n    calls += 1",
    "closure": "def make():\n    seen = set()\n    return lambda q: seen.add(q)\none = make()",
    "method": "class Shop:\n    def go(self, n): self.left = n\none = Shop().go",
    "thread": "def take(item): STOCK[item] -= 1\nasync def one(item): await asyncio.to_thread(take, item)",
    "table of functions": "def take(item): STOCK[item] -= 1\nDO = {'take': take}\ndef one(op, x): DO[op](x)",
    "database": "DB = sqlite3.connect(':memory:')\ndef one(sql):\n    DB.execute(sql)\n    DB.commit()",
    "instance": "class Env:\n    def reset(self, **row): pass\n    def book(self, seat): LOG.append(seat)",
}


@pytest.fixture
def keeps_state(monkeypatch, tmp_path):
    monkeypatch.syspath_prepend(WORKER)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    before = set(sys.modules)

    def found(source):
        file = tmp_path / "script.py"
        file.write_text(HEAD + source + "\n")
        names = runpy.run_path(str(file), run_name="__main__")
        return importlib.import_module("waggle_worker.state").State([names.get("one") or names["Env"]]).may_change()

    yield found
    for name in set(sys.modules) - before:
        if name.startswith("waggle_worker"):
            del sys.modules[name]


@pytest.mark.parametrize("name", STATELESS)
def test_code_that_changes_nothing_lasting_keeps_its_workers(keeps_state, name):
    assert not keeps_state(STATELESS[name])


@pytest.mark.parametrize("name", STATEFUL)
def test_code_that_changes_what_outlives_an_episode_gets_one_worker(keeps_state, name):
    assert keeps_state(STATEFUL[name])
