"""A headless Chromium that makes no requests of its own."""

import os
import shutil
from contextlib import contextmanager

from selenium import webdriver

OFFLINE = "--disable-quic --no-first-run --disable-background-networking --disable-component-update --disable-sync"


@contextmanager
def chromium(profile):
    options = webdriver.ChromeOptions()
    options.binary_location = shutil.which("chromium") or ""
    for flag in ["--headless", "--disable-gpu", f"--user-data-dir={profile}", *OFFLINE.split()]:
        options.add_argument(flag)
    if os.geteuid() == 0:
        options.add_argument("--no-sandbox")  # Chromium does not start as root without it.
    driver = shutil.which("chromedriver")
    assert driver, "Install chromium and chromium-driver, as .ci/run does"
    with webdriver.Chrome(options, webdriver.ChromeService(driver)) as browser:
        browser.set_window_size(1280, 720)
        yield browser
