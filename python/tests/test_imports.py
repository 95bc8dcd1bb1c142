"""The modules of the package depend on each other in one direction."""

import ast
import graphlib
from pathlib import Path

import waggle

ROOT = Path(waggle.__file__).parent


def module_name(file):
    return ".".join(file.relative_to(ROOT.parent).with_suffix("").parts).removesuffix(".__init__")


def imported(file, modules):
    """Yields the package's modules that a file imports, also inside functions or only for type checkers."""
    for node in ast.walk(ast.parse(file.read_text())):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names if alias.name in modules)
        elif isinstance(node, ast.ImportFrom) and node.module in modules:
            members = (f"{node.module}.{alias.name}" for alias in node.names)
            yield from (member if member in modules else node.module for member in members)


def test_the_package_has_no_import_cycles():
    modules = {module_name(file): file for file in ROOT.rglob("*.py")}
    graph = {name: set(imported(file, modules)) for name, file in modules.items()}

    # A cycle raises an error that lists its modules.
    order = list(graphlib.TopologicalSorter(graph).static_order())

    assert order.index("waggle.trl._flow") < order.index("waggle.trl._events") < order.index("waggle.trl")
