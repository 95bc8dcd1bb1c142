"""A client of what `waggle serve` takes from Spark's internals: the UI and its filters, the event log and artifacts."""

import os
import urllib.error
import urllib.request
from pathlib import Path

import pytest
import waggle

spark = waggle.session()
spark.conf.set("spark.waggle.env.JUDGE", "planted")
Path("notes.txt").write_text("kept")
spark.addArtifact("notes.txt", file=True)
rows = [{"prompt": f"Question {n}", "completion": str(n), "unused": bytes(2 << 20)} for n in range(4)]
trainer = waggle.Sft(os.environ["MODEL"], steps=1, batch_size=4, bf16=False)
first = trainer.submit(rows)
second = trainer.setParams(model=first).submit(rows)
second.wait()

assert Path(first.folder, ".waggle-artifacts/files/notes.txt").read_text() == "kept"
(file,) = Path.home().glob(f".waggle/tokens/*/*-{os.environ['SPARK_REMOTE'].rpartition(':')[2]}")
token = file.read_text()


def page(url):
    return urllib.request.urlopen(urllib.request.Request(url, headers={"Authorization": f"Bearer {token}"})).read()


assert b"<svg" in page(second.url)
assert b'href="/runs/"' in page(second.url.partition("/runs")[0])
with pytest.raises(urllib.error.HTTPError, match="401"):
    urllib.request.urlopen(second.url)
events = b"".join(file.read_bytes() for file in Path().rglob("events_*"))
assert b"JUDGE" in events
assert b"planted" not in events
assert token.encode() not in events
