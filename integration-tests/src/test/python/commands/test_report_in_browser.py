"""What a person sees on opening the report of a scheduled run."""

import json
from pathlib import Path

import pytest
from selenium.webdriver.common.by import By

from support.cli import LAUNCHER, SPARK, run, to_jsonl

RECIPE = Path(__file__).with_name("sums.yaml")


@pytest.mark.slice
def test_the_report_of_a_scheduled_run_first_warns_of_the_text_column_that_was_left_out(tmp_path, browser):
    data = tmp_path / "sums.jsonl"
    critique = "<b>Ann</b> had {} apples in her basket, and then she found {} more under the old tree."
    pairs = [(a, b) for a in range(20) for b in range(20)]
    data.write_text(
        to_jsonl({"question": f"{a}+{b}=", "answer": str(a + b), "critique": critique.format(a, b)} for a, b in pairs)
    )
    series = "scheduled={type: series, new-data: {settle-minutes: 0}, min-problems: 1}"

    run(LAUNCHER, "scheduled", RECIPE, "--set", f"task={{type: dataset, path: {data}}}", "--set", series, *SPARK, cwd=tmp_path)
    browser.get((tmp_path / "runs/sums/runs/000001/report.html").as_uri())

    warning = browser.find_element(By.CSS_SELECTOR, "h1 + .facts ~ h2:first-of-type + .warnings li")
    assert warning.text.startswith("unread-columns")
    assert "critique" in warning.text
    assert "<b>Ann</b> had" in warning.text
    assert warning.rect["y"] + warning.rect["height"] < browser.execute_script("return innerHeight")
    assert browser.execute_script("return document.documentElement.scrollWidth <= innerWidth")
    outcome = json.loads((tmp_path / "runs/sums/outcome.json").read_text())
    assert "unread-columns" in [each["name"] for each in outcome["warnings"]]
