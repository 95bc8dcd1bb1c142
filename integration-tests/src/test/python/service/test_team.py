"""Three clients submit 30 runs, which meet a full disk and two restarts."""

import errno
import os
from collections import Counter

import pytest
import waggle

from service.server import PATIENCE_SECONDS, listed, script, serving, wait_for
from service.training import ROWS, gated, trainer, weights

OWNERS = ["ada", "ben", "cem"]
# Each owner's first run holds up the queue after its first step, until that owner's gate opens.
SUBMITTING = """
import os, sys
os.environ["USER"], gate = sys.argv[1:]

def submit(name, *arguments, **keywords):
    return trainer(*arguments, **keywords).submit(ROWS, f"runs/{sys.argv[1]}-{name}")

held = submit("held", gated(gate, step=1), steps=2)
submit("third", model=submit("second", model=held))
submit("orphan", model=submit("failing", failing(step=1), steps=2))
submit("invalid", learning_rate=-1)
submit("unwanted")
for seed in range(3):
    submit(f"seed{seed}", seed=seed)
"""
ENDS = {
    "failing": ("failed", 1),
    "orphan": ("failed", 0),
    "invalid": ("failed", 0),
    "unwanted": ("cancelled", 0),
    "held": ("finished", 2),
}


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    with serving(tmp_path_factory.mktemp("team"), disk_size="256m", queue=30) as started:
        yield started


def states():
    return Counter(row.state for row in listed().values())


def wait_until_held():
    """Returns the run that holds up the queue."""
    return wait_for(
        lambda: next((row for row in listed().values() if row.id.endswith("held") and row[1:3] == ("running", 1)), None)
    )


def fill(file):
    with file.open("wb", buffering=0) as filler, pytest.raises(OSError, match=os.strerror(errno.ENOSPC)):
        filler.writelines(iter(lambda: bytes(4096), None))


def test_every_run_ends_in_its_true_state_and_with_undisturbed_weights(spark, server, client):
    gates = {owner: server.machines.shared / owner for owner in OWNERS}
    clients = [client(script(SUBMITTING), owner, gate) for owner, gate in gates.items()]
    assert [one.wait(PATIENCE_SECONDS) for one in clients] == [0] * 3
    for run in map(waggle.attach, listed()):
        wait_for(lambda run=run: run.state != "preparing")
    assert states() == {"running": 1, "queued": 26, "failed": 3}

    first = wait_until_held()
    filler = server.seen(server.folder / "filler")
    fill(filler)
    gates[first.owner].touch()
    wait_for(lambda: "a disk is full" in listed()[first.id].message)
    assert states() == {"queued": 27, "failed": 3}
    assert "a disk is full" in listed()["ada-seed0"].message
    for owner in OWNERS:
        waggle.attach(f"{owner}-unwanted").cancel()

    server.kill()
    fill(filler)
    server.start_again()
    wait_for(lambda: "a disk is full" in listed()[first.id].message)
    filler.unlink()
    waggle.attach(first.id).wait()

    wait_until_held()
    server.process.terminate()
    server.process.wait(PATIENCE_SECONDS)
    for gate in gates.values():
        gate.touch()
    server.start_again()
    for run_id in listed():
        list(waggle.attach(run_id).follow())

    runs = listed()
    assert len(runs) == 30
    assert {row.id: (row.owner, row.state, row.step) for row in runs.values()} == {
        run_id: (run_id[:3], *ENDS.get(run_id[4:], ("finished", 1))) for run_id in runs
    }
    assert "ZeroDivisionError" in runs["ada-failing"].message
    assert "ada-failing as a model: it has failed" in runs["ada-orphan"].message
    undisturbed = {"held": trainer(gated(str(gates["ada"])), steps=2).fit(ROWS)}
    undisturbed["second"] = trainer(model=undisturbed["held"]).fit(ROWS)
    undisturbed["third"] = trainer(model=undisturbed["second"]).fit(ROWS)
    undisturbed |= {f"seed{seed}": trainer(seed=seed).fit(ROWS) for seed in range(3)}
    expected = {name: weights(server.seen(model.path)) for name, model in undisturbed.items()}
    assert len(set(expected.values())) == 6
    for owner in OWNERS:
        assert {name: weights(server.seen(runs[f"{owner}-{name}"].folder)) for name in expected} == expected
