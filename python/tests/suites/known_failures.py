"""A pytest plug-in for suites that are not ours to change. It expects the failures in known-failures.txt, and no others."""

import re
from collections import Counter
from pathlib import Path
from typing import Any

import pytest


def pytest_addoption(parser: Any) -> None:
    parser.addoption("--suite", help="The name of the suite in known-failures.txt")


def pytest_collection_modifyitems(config: Any, items: list[Any]) -> None:
    rows = [line.split(None, 2) for line in Path(__file__).with_name("known-failures.txt").read_text().splitlines() if line]
    for suites, pattern, reason in (row for row in rows if row[0] != "#"):
        for item in items if config.getoption("suite") in suites.split(",") else ():
            if re.search(pattern, item.nodeid):
                item.add_marker(pytest.mark.xfail(reason=reason, strict=True))


def pytest_terminal_summary(terminalreporter: Any, config: Any) -> None:
    counts: dict[str, Counter[str]] = {}
    for outcome in ("passed", "failed", "error", "xfailed", "skipped"):
        for report in terminalreporter.stats.get(outcome, ()):
            driver = "s3fs" if re.search(r"[-\[]s3fs[]-]", report.nodeid) else "cadastre"
            counts.setdefault(driver, Counter())[outcome] += 1
    for driver, outcomes in counts.items():
        terminalreporter.write_line(f"FIGURE {config.getoption('suite')} on {driver}: {dict(outcomes)}")
