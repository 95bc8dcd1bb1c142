"""A client corrects the reward of a run that has failed on the server."""

import re
import shutil
from pathlib import Path

import pytest
import waggle

from service.training import ROWS, trainer, weights

SOURCE = "def reward(completions, trainer_state, **_):\n    return [{}] * len(completions)\n"


def test_a_failed_run_resumes_by_its_id_and_keeps_the_corrected_function(spark, server):
    def ratio(completion_ids, trainer_state, **_):
        return [sum(ids) / (1 - trainer_state.global_step) for ids in completion_ids]

    def fixed(completion_ids, **_):
        return [sum(ids) for ids in completion_ids]

    undisturbed, run = trainer(fixed, steps=2).fit(ROWS), trainer(ratio, steps=2).submit(ROWS)
    with pytest.raises(waggle.Error, match=r"(?s)ZeroDivisionError.*checkpoint after step 1.*add reward=…"):
        run.wait()
    assert Path(run.folder, "report.html").exists()

    waggle.resume(run.id, reward=fixed)
    assert run.state == "finished"
    assert weights(run.folder) == weights(undisturbed.path)

    upload = re.search(r"\.waggle-uploads/(.*)/fixed-", Path(run.folder, "recipe.yaml").read_text())[1]
    shutil.rmtree(server.uploads / upload)
    shutil.rmtree(Path(run.folder, ".waggle-uploads"))
    waggle.resume(run.id, max_steps=3)
    assert run.step == 3


def test_a_file_that_the_client_has_edited_is_sent_again(spark, project):
    (project / "own.py").write_text(SOURCE.format("1 / (1 - trainer_state.global_step)"))
    run = trainer({"type": "trl", "file": "own.py"}, steps=2).submit(ROWS)
    with pytest.raises(waggle.Error, match="checkpoint after step 1"):
        run.wait()

    (project / "own.py").write_text(SOURCE.format(7))
    model = waggle.resume(run.folder, reward="own.py")

    assert [row["reward/mean"] for row in model.metrics.orderBy("step").collect()] == [1, 7]
