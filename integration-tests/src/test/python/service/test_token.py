"""Servers in local mode that nobody has given a token: their user needs no setting, and others get nothing."""

import os
import re
import socket
import stat
import subprocess
import sys
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

import grpc
import psutil
import pytest
import waggle
from pyspark.errors import PySparkException
from pyspark.sql.connect.client.retries import DefaultPolicy
from selenium.webdriver.common.by import By
from waggle._remote_commands import _configure

from service.server import wait_for
from support.cli import environment, run

VARIABLE = "SPARK_CONNECT_AUTHENTICATE_TOKEN"
BROWSER = ["--header", "Sec-Fetch-Dest: document"]


class LocalServer:
    def __init__(self, folder, port=0):
        self.folder, self.log = folder, folder / "server.log"
        settings = ["ui.port=0", "eventLog.enabled=true", "eventLog.compress=false", f"eventLog.dir={folder}"]
        command = ["waggle", "serve", "--master=local[2]", f"--port={port}", *(f"--conf=spark.{one}" for one in settings)]
        with self.log.open("w") as log:
            self.process = psutil.Popen(command, cwd=folder, env=environment(), stdout=log, stderr=log, umask=0)

    def __enter__(self):
        self.port = int(wait_for(lambda: self._printed(r"Serving sc://localhost:(\d+)")))
        self.url, self.ui = f"sc://localhost:{self.port}", self._printed(r"(http://\S+)/runs/")
        self.file = Path(self._printed("The token is in (.*)"))
        self.token = self.file.read_text()
        return self

    def __exit__(self, *failure):
        with suppress(psutil.NoSuchProcess):
            self.process.kill()
        self.process.wait()

    def _printed(self, pattern):
        assert self.process.poll() is None, self.log.read_text()
        return (found := re.search(pattern, self.log.read_text())) and found[1]


@pytest.fixture(scope="module")
def own(tmp_path_factory):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("HOME", str(tmp_path_factory.mktemp("home")))
        patch.delenv(VARIABLE, raising=False)
        with LocalServer(tmp_path_factory.mktemp("own")) as server:
            yield server


@contextmanager
def connected(url):
    spark = waggle.session(spark_remote=url)
    try:
        yield spark
    finally:
        spark.release_session_on_close = False
        spark.client.set_retry_policies([])
        spark.stop()


@contextmanager
def listening(port):
    """Stands for another user's server, and yields the headers of the requests that it gets."""
    requests = []

    class Recorder(grpc.GenericRpcHandler):
        def service(self, call):
            requests.append(dict(call.invocation_metadata))

    server = grpc.server(ThreadPoolExecutor(1), [Recorder()])
    server.add_insecure_port(f"127.0.0.1:{port}")
    server.start()
    try:
        yield requests
    finally:
        server.stop(0).wait()


def status(url, *options, starter=()):
    command = [*starter, "curl", "--silent", "--output", os.devnull, "--write-out", "%{http_code}", *options, url]
    return int(run(*command, cwd=Path("/")))


@pytest.mark.slice
@pytest.mark.parametrize(
    "code",
    [
        "import waggle; spark = waggle.session(spark_remote=URL)",
        "import waggle; spark = SparkSession.builder.remote(URL).getOrCreate()",
        "spark = SparkSession.builder.remote(URL.replace('localhost', '127.0.0.1')).getOrCreate(); import waggle",
    ],
)
def test_a_script_of_the_same_user_needs_no_setting(own, code):
    script = f"from pyspark.sql import SparkSession; URL = {own.url!r}; {code}; print(spark.sql('SELECT 6 * 7').first()[0])"

    assert run(sys.executable, "-c", script, cwd=own.folder) == "42\n"


@pytest.mark.parametrize(("umask", "modes"), [(0o077, {0o700, 0o600}), (0o022, {0o755, 0o644})])
def test_a_table_that_a_client_writes_is_closed_to_those_whom_its_umask_shuts_out(own, tmp_path, umask, modes):
    table = tmp_path / "table"
    script = f"import os, waggle; os.umask({umask}); waggle.session(spark_remote={own.url!r}).range(2).write.parquet('{table}')"

    run(sys.executable, "-c", script, cwd=own.folder)

    assert {stat.S_IMODE(path.stat().st_mode) for path in [table, *table.iterdir()]} == modes


def test_a_command_of_a_newer_client_needs_no_setting_and_sends_the_token_to_no_proxy(own, light_python):
    with socket.create_server(("127.0.0.1", 0)) as proxy:
        address = f"http://127.0.0.1:{proxy.getsockname()[1]}"
        command = [light_python.with_name("waggle"), "runs", "--json", "--remote", own.url]

        assert run(*command, cwd=own.folder, grpc_proxy=address, no_proxy="", no_grpc_proxy="") == ""


def test_a_command_takes_a_secret_setting_from_a_variable(own, monkeypatch):
    monkeypatch.setenv("JUDGE", "planted")

    with connected(own.url) as spark:
        # Spark 4.3 does not tell a client the value of a setting that it redacts.
        _configure(["spark.judge=Bearer ${env:JUDGE}"])
        assert spark.conf.get("spark.judge") == "Bearer planted"
        with pytest.raises(waggle.Error, match="environment variable NOT_SET"):
            _configure(["spark.waggle.env.JUDGE=${env:NOT_SET}"])


def test_a_client_without_waggle_needs_the_variable(own):
    script = f"from pyspark.sql import SparkSession; print(SparkSession.builder.remote({own.url!r}).create().range(3).count())"

    refused = subprocess.run([sys.executable, "-c", script], capture_output=True, text=True)

    assert "UNAUTHENTICATED" in refused.stderr
    assert run(sys.executable, "-c", script, cwd=own.folder, **{VARIABLE: own.token}) == "3\n"


def test_the_page_opens_in_the_browser_of_its_user_and_for_nobody_else(own, browser):
    other = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"] if os.getuid() == 0 else ["sudo", "-nu", "nobody"]

    browser.get(f"{own.ui}/jobs/")
    browser.find_element(By.LINK_TEXT, "Runs").click()

    assert "Waggle" in browser.title
    for path in ("/runs/", "/jobs/", "/metrics/prometheus/"):
        assert status(own.ui + path, *BROWSER) == 200
        assert status(own.ui + path, *BROWSER, starter=other) == 401
        assert status(own.ui + path, *BROWSER, "--header", "Host: site.example") == 401
        assert status(own.ui + path) == 401


@pytest.mark.slice
def test_the_token_is_in_a_private_file_and_nowhere_else(own):
    with connected(own.url) as spark:
        assert spark.range(4).mapInPandas(lambda parts: parts, "id long").count() == 4
        assert spark.conf.get("spark.authenticate") == "true"
    request = urllib.request.Request(f"{own.ui}/environment/", headers={"Authorization": f"Bearer {own.token}"})
    with urllib.request.urlopen(request) as page:
        texts = [page.read(), *(file.read_bytes() for file in own.folder.rglob("*") if file.is_file())]
    processes = [own.process, *own.process.children(recursive=True)]
    texts += [str(process.as_dict(["cmdline", "environ"])).encode() for process in processes]

    assert [stat.S_IMODE(path.stat().st_mode) for path in (own.file, own.file.parent)] == [0o600, 0o700]
    assert len(processes) > 1
    assert any(b"SparkListenerEnvironmentUpdate" in text for text in texts)
    assert not any(own.token.encode() in text for text in texts)


def test_all_ports_are_on_loopback_and_nobody_can_stand_in_for_localhost(own):
    addresses = {one.laddr.ip for one in own.process.net_connections() if one.status == psutil.CONN_LISTEN}

    assert {address.removeprefix("::ffff:") for address in addresses} == {"127.0.0.1"}
    for port in (own.port, int(own.ui.rpartition(":")[2])):
        with pytest.raises(OSError, match=r"in use|Cannot assign|not supported"):
            socket.create_server(("::1", port), family=socket.AF_INET6)


def test_a_session_outlasts_its_server_and_tells_nothing_to_whoever_has_the_port_meanwhile(own, tmp_path):
    with LocalServer(tmp_path) as first, connected(first.url) as spark:
        assert first.token != own.token
        assert run("waggle", "runs", "--json", "--remote", own.url, cwd=tmp_path) == ""
        first.__exit__()
        patient = spark.client.get_retry_policies()

        with listening(first.port) as requests:
            spark.client.set_retry_policies([DefaultPolicy(max_retries=3)])
            with pytest.raises(waggle.Error, match="it does not answer"):
                waggle.runs()
            assert requests == []

            newcomer = type(spark)(first.url)
            with pytest.raises(PySparkException, match="UNIMPLEMENTED"):
                newcomer.conf.get("spark.master")
            assert requests
            assert not any("authorization" in request for request in requests)

        spark.client.set_retry_policies(patient)
        with ThreadPoolExecutor(1) as pool:
            waiting = pool.submit(lambda: waggle.runs().count())
            with LocalServer(tmp_path, first.port) as second:
                assert waiting.result() == 0
                assert second.token != first.token
                # This waits for PySpark's releases of results, which it would repeat for minutes without a server.
                newcomer.client.close()
