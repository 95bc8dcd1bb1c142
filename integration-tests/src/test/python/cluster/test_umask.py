"""Executors write by the umask of the user's driver, and not by that of their worker."""

import os
import stat

import pytest
import waggle

ROWS = [{"prompt": f"Question {n}"} for n in range(4)]


@pytest.mark.parametrize("umask", [0o077, 0o002], ids=oct)
def test_what_executors_write_follows_the_drivers_umask(spark, models, shared, umask):
    trainer = waggle.Grpo(models / "base", {"type": "regex", "pattern": "e"}, steps=1, problems=2, max_tokens=2)
    of_workers = os.umask(umask)
    try:
        trainer.fit(ROWS, run=shared / "run").save(shared / "model")
    finally:
        os.umask(of_workers)

    assert list(shared.glob("run/rollouts/*/*.parquet")) and list(shared.glob("run/checkpoints/*/*/*.safetensors"))
    modes = {(path.is_dir(), stat.S_IMODE(path.stat().st_mode)) for path in shared.rglob("*")}
    assert modes == {(True, 0o777 & ~umask), (False, 0o666 & ~umask)}


def test_sparks_writers_on_executors_follow_a_strict_umask(spark, models, shared):
    of_workers = os.umask(0o077)
    try:
        waggle.Model.load(models / "base").transform(ROWS, max_tokens=2).write.parquet(str(shared / "predictions"))
    finally:
        os.umask(of_workers)
        waggle.session()

    assert list(shared.glob("predictions/*.parquet"))
    assert {stat.S_IMODE(path.stat().st_mode) for path in shared.rglob("*")} == {0o700, 0o600}
