"""The code and artifacts of ended runs do not fill the disks of a server's executors."""

import os
from pathlib import Path

from service.training import ROWS, rewards, trainer

# Each run sends two files, and 16 unused ones are kept.
RUNS = 10


def test_the_files_of_ended_runs_are_deleted_and_sent_again_when_needed(server, spark):
    def copies():
        folders = [*server.machines.disks(), server.machines.root / "tmp"]
        paths = (Path(parent, name) for root in folders for parent, inner, files in os.walk(root) for name in inner + files)
        return {
            path
            for path in paths
            if path.name.startswith(("waggle-files-", "waggle-copy-", "waggle-artifacts-")) and path.stat().st_size
        }

    def train(version):
        def scored(completions, **columns):
            from pyspark import SparkFiles

            return [version + int(Path(SparkFiles.get("hundreds")).read_text())] * len(completions)

        session = server.connect()
        Path("hundreds").write_text(f"{version}00")
        session.addArtifact("hundreds", file=True)
        # Otherwise it would be uploaded with the code.
        Path("hundreds").unlink()
        assert rewards(trainer(scored).submit(ROWS).wait()) == {101 * version}
        session.stop()

    before = {path.name for path in copies()}
    train(1)
    first = {path.name for path in copies()} - before
    assert {name.split("-")[1] for name in first} == {"files", "copy", "artifacts"}

    for version in range(2, RUNS + 1):
        train(version)

    assert [path for path in copies() if path.name in first] == []
    train(1)


def test_other_users_cannot_reach_what_a_client_has_sent(server, spark, tmp_path):
    (tmp_path / "sent_module.py").write_text("KEY = 1")
    spark.addArtifact(str(tmp_path / "sent_module.py"), pyfile=True)

    temporary = server.machines.root / "tmp"
    copies = [Path(parent) for parent, _, files in os.walk(temporary) if "sent_module.py" in files]
    assert {(temporary / copy.relative_to(temporary).parts[0]).stat().st_mode & 0o777 for copy in copies} == {0o700}
