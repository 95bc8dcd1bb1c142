"""Planted values are used in each way that the manual offers, and then searched for in all that the server has written."""

import json
import os
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
import waggle

from service.server import OF_EXECUTORS, TOKEN
from service.training import KEYWORDS, ROWS, SETTINGS, rewards, trainer

SETTING_NAMES = ["fs.s3a.secret.key", "fs.azure.account.key.team", "spark.hadoop.fs.s3a.access.key"]
VARIABLES = ["HF_TOKEN", "OPENAI_API_KEY", "JUDGE", "MLFLOW_TRACKING_TOKEN"]


@pytest.fixture
def refusing():
    """Yields the URL of a server that quotes each request's headers in an error, and those headers."""
    received = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            received.append(str(self.headers))
            self.send_response(400)
            self.end_headers()
            self.wfile.write(str(self.headers["Authorization"]).encode())

        def do_GET(self):
            self.do_POST()

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as http:
        threading.Thread(target=http.serve_forever).start()
        yield f"http://127.0.0.1:{http.server_port}", received
        http.shutdown()


def pages(server, runs):
    """Yields the UI's pages, with those of its latest queries, jobs and sessions."""
    api = f"/api/v1/applications/{json.loads(server.get('/api/v1/applications')[1])[0]['id']}"
    paths = ["/runs/", "/environment/", "/metrics/json/", *(f"{api}/{name}" for name in ("environment", "jobs", "stages", "sql"))]
    for tab in ("/SQL/", "/jobs/", "/connect/"):
        paths += [tab, *re.findall(r'href="(/[\w/]+\?id=[\w-]+)"', server.get(tab)[1])[:30]]
    assert any(path.startswith("/SQL/execution") for path in paths)
    for path in {*paths, *(f"/runs/{page}?run={run.id}" for run in runs for page in ("", "report", "log"))}:
        status, text = server.get(path)
        assert status == 200, path
        yield path, text.encode()


def test_no_planted_value_reaches_the_event_log_the_ui_the_logs_or_the_run_folders(spark, server, refusing):
    def reading(completions, **columns):
        return [sum(os.environ[name].startswith("planted") for name in [*VARIABLES, "OF_EXECUTORS"])] * len(completions)

    def quoting(completions, **columns):
        raise ValueError(f"Incorrect key provided: {' '.join(os.environ[name] for name in VARIABLES)}")

    planted = {
        key: f"planted{os.urandom(6).hex()}" for key in [*SETTING_NAMES, *(f"spark.waggle.env.{name}" for name in VARIABLES)]
    }
    for key, value in planted.items():
        spark.conf.set(key, value)
    url, received = refusing

    assert spark.range(5).repartition(2).count() == 5
    tracked = waggle.Grpo("tiny", reading, SETTINGS | {"trackers": [{"type": "mlflow", "uri": url}]}, **KEYWORDS)
    judge = {"type": "http", "url": url, "headers": {"Authorization": "Bearer ${JUDGE}"}}
    runs = [one.submit(ROWS) for one in (tracked, trainer(quoting), trainer(judge))]
    assert rewards(runs[0].wait()) == {len(VARIABLES) + 1}
    runs[0].wait().transform(ROWS[:1], max_tokens=1).collect()
    for run, message in zip(runs[1:], (r"provided: \*\*\*", "400"), strict=True):
        with pytest.raises(waggle.Error, match=message):
            run.wait()
    assert all(planted[f"spark.waggle.env.{name}"] in str(received) for name in ("JUDGE", "MLFLOW_TRACKING_TOKEN"))

    texts = dict(pages(server, runs))
    of_executors = list(server.machines.root.glob("spark/work/*/*/std*"))
    files = [server.log, *of_executors, *server.events.rglob("*"), *server.uploads.rglob("*"), *server.folder.rglob("*")]
    texts |= {str(file): file.read_bytes() for file in files if file.is_file()}
    assert of_executors
    assert any(b'"spark.waggle.env.JUDGE":"***"' in text for text in texts.values())
    secrets = planted | {"the token": TOKEN, "the executors' variable": OF_EXECUTORS}
    assert [(name, place) for name, value in secrets.items() for place, text in texts.items() if value.encode() in text] == []
