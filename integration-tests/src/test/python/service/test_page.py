"""The page of runs in a browser, and who may read it."""

import base64

import pytest
import waggle
from selenium.webdriver.common.by import By

from service.server import TOKEN, wait_for
from service.training import KEYWORDS, ROWS, gated, trainer
from support.cli import run

MARKUP = "<i id=x>Ann's & ü+"


def row_of(browser, run_id):
    return browser.find_element(By.LINK_TEXT, run_id).find_element(By.XPATH, "ancestor::tr")


def cells(row):
    return {
        cell.get_attribute("data-name"): cell.get_attribute("textContent").strip()
        for cell in row.find_elements(By.TAG_NAME, "td")
    }


def text(browser):
    assert not browser.find_elements(By.ID, "x")
    return browser.find_element(By.TAG_NAME, "body").text


def test_a_visitor_sees_all_runs_compares_two_and_opens_a_live_report_and_a_log(spark, server, browser, gate, project):
    rows = [{"prompt": row["prompt"] + MARKUP} for row in ROWS]
    done = waggle.Grpo("tiny", "random", **KEYWORDS).submit(rows[:6], f"runs/{MARKUP}", eval_dataset=rows[6:], tags={"a": MARKUP})
    model = done.wait()
    live = trainer(gated(str(gate), step=2), steps=3, learning_rate=0.002).submit(rows)
    wait_for(lambda: live.step == 2)

    browser.get(server.ui.replace("//", f"//ada:{TOKEN}@") + "/jobs/")
    browser.find_element(By.LINK_TEXT, "Runs").click()
    shown = [cells(row_of(browser, one.id)) for one in (done, live)]
    assert [(one["State"], one["Step"], one["Model"]) for one in shown] == [
        ("finished", "1/1", "home/tiny"),
        ("running", "2/3", "home/tiny"),
    ]
    assert shown[0]["Tags"] == f"a={MARKUP}"
    assert shown[0]["Held-out"] == f"{model.metrics.collect()[-1]['eval/held-out/mean-score']:.3f}"
    assert shown[0]["Warnings"] == ", ".join(dict.fromkeys(warning.name for warning in model.warnings))
    assert browser.execute_script("return document.documentElement.scrollWidth <= innerWidth")

    for one in (done, live):
        row_of(browser, one.id).find_element(By.TAG_NAME, "input").click()
    browser.find_element(By.TAG_NAME, "button").click()
    settings = [cells(row) for row in wait_for(lambda: browser.find_elements(By.CSS_SELECTOR, ".settings tbody tr"))]
    assert {"Setting": "phases.grpo.steps", done.id: "1", live.id: "3"} in settings
    assert all(row[done.id] != row[live.id] for row in settings)
    assert browser.find_element(By.CLASS_NAME, "legend").text.splitlines() == [live.id, done.id]

    assert "reward_mean" in server.get("/metrics/prometheus/")[1]
    browser.get(live.url)
    assert "running · step 2/3" in text(browser)
    assert MARKUP in text(browser)
    gate.touch()
    wait_for(lambda: "step 3/3" in browser.page_source)
    live.wait()
    browser.get(done.url)
    browser.find_element(By.LINK_TEXT, "log").click()
    assert "step 1/1" in text(browser)

    run("waggle", "report", server.folder / "runs", "--compare", f"{live.id},{done.id}", cwd=project)
    browser.get((server.folder / "runs/report.html").as_uri())
    assert cells(row_of(browser, done.id)) == shown[0]
    assert [cells(row) for row in browser.find_elements(By.CSS_SELECTOR, ".settings tbody tr")] == settings
    browser.find_element(By.LINK_TEXT, done.id).click()
    assert "Recipe" in text(browser)


@pytest.mark.slice
@pytest.mark.parametrize(
    "path", ["/runs/", "/runs/log?run=grpo", "/runs/health/../", "/jobs/", "/SQL/", "/api/v1/applications", "/metrics/json/"]
)
def test_no_page_is_readable_without_the_token(server, path):
    wrong = base64.b64encode(b"ada:wrong").decode()

    for headers in ({}, {"Authorization": "Bearer wrong"}, {"Authorization": f"Basic {wrong}"}, {"Authorization": "Basic !"}):
        assert server.get(path, headers)[0] == 401


@pytest.mark.slice
def test_probes_need_no_token_and_the_page_changes_nothing(server):
    assert server.get("/runs/health", {}) == (200, "ok")
    assert server.get("/metrics/executors/prometheus/")[0] == 200
    assert server.get("/runs/", method="POST")[0] == 405
    assert server.get("/runs/report?run=..")[0] == 404
