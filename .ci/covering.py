"""Prints the suites that cover the files which differ from a commit: covering.py [COMMIT]

Uncommitted and new files count. The default is origin/main, or else main. The reasons go to standard error.
"""

import re
import subprocess
import sys
from fnmatch import fnmatchcase
from pathlib import Path

PYTESTS = "integration-tests/src/test/python"
MAVEN = "java unit integration faults scale"
PACKAGE = "python versions parity differential commands cluster service tables gpu"
EVERY = f"lint {MAVEN} {PACKAGE} kernels"

# The suites that use a plugin, besides those that cover every plugin.
PLUGINS = {
    "agents": "parity python",
    "code": "parity python",
    "curation": "parity gpu",
    "explore": "versions",
    "flow": "parity differential python gpu",
    "gym": "python",
    "remote": "faults python",
    "research": "faults parity differential python",
    "search": "parity python service gpu",
    "sql": "differential",
    "trackers": "python differential",
    "vision": "parity differential python service versions gpu",
}

# The first pattern that matches a path names its suites; * also matches slashes. Other paths need every suite.
RULES = [
    ("integration-tests/gpu/*", "gpu"),
    ("integration-tests/kernels/*", "kernels"),
    ("integration-tests/benchmarks/*", "parity commands"),
    ("python/tests/*", "python"),
    (f"{PYTESTS}/cluster/test_*", "cluster"),
    (f"{PYTESTS}/cluster/*", "cluster service"),
    *((f"{PYTESTS}/{suite}/*", suite) for suite in ("commands", "differential", "service", "tables", "versions")),
    (f"{PYTESTS}/architectures/*", "parity differential gpu"),
    (f"{PYTESTS}/*/test_*", "parity"),
    (f"{PYTESTS}/*", f"java unit {PACKAGE} kernels"),
    ("executor/src/test/java/*/engine/*", "java unit kernels"),
    ("*/src/test/java/*Test.java", "java unit"),
    ("*/src/test/java/*/RunsOnGpu.java", "gpu"),
    ("*/src/test/java/*", MAVEN),
    ("*/package-info.java", "java unit"),
    *((f"plugins/{name}/src/*", f"java unit integration commands cluster {more}") for name, more in PLUGINS.items()),
    ("driver/src/main/*/driver/report/*", "java unit integration scale commands python"),
    ("driver/src/*", f"{MAVEN} {PACKAGE}"),
    ("plugins/*/src/*", f"{MAVEN} {PACKAGE}"),
    ("python/src/waggle/trl/*", "python differential versions cluster service commands"),
    ("python/*", f"java unit {PACKAGE}"),
    ("*/src/*", EVERY),
    ("docs/*", "java"),
    ("README.md", "java python service"),
    ("*.md", "java"),
    ("helm/*", "java unit faults versions"),
    ("deploy/*", "java unit integration faults commands versions"),
    ("examples/*", "commands python"),
    ("recipes/*", "java unit integration commands"),
    ("config/*", "lint java unit"),
    (".github/*", "lint"),
    (".ci/*.py", "commands"),
]

# Tests run the code blocks of these pages and train these recipes, so each test that names one covers it too.
NAMED_BY_TESTS = ("docs/*", "*.md", "recipes/*", "deploy/*", "examples/*")
# Many folders have pages with these names, so only a test that gives the whole path covers one.
COMMON_NAMES = ("/README.md", "/reference.md", "/results.md")
TESTS = ("*/src/test/*.java", "*/src/test/*.py", "integration-tests/gpu/*.py", "python/tests/*.py")
LINTED = (".java", ".py", ".cpp", ".h")
SUITE_OF_TAG = {"slow": "integration", "faults": "faults", "scale": "scale"}


def git(*arguments: str) -> list[str]:
    """Returns the NUL-separated output, which is empty if git fails or finds nothing."""
    output = subprocess.run(["git", *arguments], capture_output=True, text=True).stdout
    return [part for part in output.strip().split("\0") if part]


def changed_paths(commits: list[str]) -> list[str]:
    """Returns the paths changed since HEAD branched from the first of these commits that exists, with both ends of a move."""
    bases = [base for commit in commits for base in git("merge-base", commit, "HEAD")]
    if not bases:
        exists = git("cat-file", "-t", commits[-1])
        reason = "it shares no commit with HEAD" if exists else "there is no such commit"
        raise ValueError(f"Cannot compare with {commits[-1]}: {reason} (use .ci/run changed COMMIT)")
    return git("diff", "-z", "--name-only", "--no-renames", bases[0]) + git("ls-files", "-z", "-o", "--exclude-standard")


def by_location(path: str) -> set[str]:
    if path.endswith("IT.java") and Path(path).exists():
        tags = re.findall(r'@Tag\("(\w+)"\)', Path(path).read_text(encoding="utf-8"))
        return {"java"} | {SUITE_OF_TAG[tag] for tag in tags if tag in SUITE_OF_TAG}
    return set(next((suites for pattern, suites in RULES if fnmatchcase(path, pattern)), EVERY).split())


def covering(path: str) -> set[str]:
    """Returns the suites that cover a path, which is relative to the checkout and need not exist any more."""
    suites = by_location(path) | ({"lint"} if path.endswith(LINTED) else set())
    # Many tests write the README.md of a model or dataset, so that name alone says nothing.
    if path != "README.md" and any(fnmatchcase(path, pattern) for pattern in NAMED_BY_TESTS):
        name = path if path.endswith(COMMON_NAMES) else Path(path).name
        suites.update(*map(by_location, git("grep", "-zlF", "-e", name, "--", *TESTS)))
    return suites


def main() -> None:
    try:
        if len(sys.argv) > 2:
            raise ValueError(f"Invalid arguments: {' '.join(sys.argv[1:])} (must be at most one commit)")
        paths = changed_paths(sys.argv[1:] or ["origin/main", "main"])
    except ValueError as error:
        print(error, file=sys.stderr)
        sys.exit(2)
    if not paths:
        print("No file has changed.", file=sys.stderr)
    suites = {path: covering(path) for path in paths}
    for suite in EVERY.split():
        if covered := [path for path in paths if suite in suites[path]]:
            print(f"{suite} covers {covered[0]}" + (f" and {len(covered) - 1} more" if covered[1:] else ""), file=sys.stderr)
            print(suite)


if __name__ == "__main__":
    main()
