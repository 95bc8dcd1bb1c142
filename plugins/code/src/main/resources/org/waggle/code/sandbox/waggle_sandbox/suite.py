"""Finds the single tests in the source of a problem's tests."""

import ast
import contextlib
import copy
import sys
from collections.abc import Iterator

from waggle_sandbox.capture import FIXTURE
from waggle_sandbox.discovery import WithoutRunners, discover

# The variable that must hold a context manager, which is entered with the index of each test.
WRAPPER = "__test__"
# The variable that must hold a context manager, which is entered for each pass of a loop that is a test.
PASS = "__pass__"
# The variable that must hold the `Oracle` of tests that have further inputs.
ORACLE = "__oracle__"
# The variable that must hold a function, which runs the test function or method of a given name.
RUNNER = "__run__"
_DEFINITIONS = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)


class Suite:
    """A test is a statement that asserts something, at the top level or directly in HumanEval's function `check`.

    So is each function or method that pytest would collect, and with `has_inputs`, a last loop over the oracle's inputs. With
    `counts_passes`, a loop goes on after a pass has failed. Raises SyntaxError for an invalid source, and ValueError for one
    that cannot be run, or cannot fail on a wrong answer.
    """

    def __init__(self, source: str, entry_point: str, *, has_inputs: bool, counts_passes: bool, has_capsys: bool) -> None:
        self._counts_passes = counts_passes
        tree = ast.parse(source, "tests.py")
        nodes = list(ast.walk(tree))
        mentioned = {node.id for node in nodes if isinstance(node, ast.Name)}
        owners = {node.value.id for node in nodes if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name)}
        # The standard modules that the tests use, perhaps without importing them.
        self.modules = owners & sys.stdlib_module_names
        self.imports = sorted(set(_imports(tree)) - sys.stdlib_module_names)
        self.tests: list[ast.stmt] = []
        functions = [node for node in tree.body if isinstance(node, ast.FunctionDef)]
        self._asserting: set[str] = set()
        for function in functions:
            if self._asserts(function):
                self._asserting.add(function.name)
        if not self._asserts(tree) and not any(isinstance(node, ast.Raise) or _callee(node) == "exit" for node in nodes):
            raise ValueError("they assert nothing, so a wrong answer would pass")
        if any(isinstance(node, ast.keyword) and node.arg == "autouse" for node in nodes):
            raise ValueError("they need an autouse fixture (use setup_function or setup_method)")
        if any(_patches_program(node) for node in nodes):
            raise ValueError("they patch the program or a built-in, which a program in another process does not notice")
        if discovered := discover(tree, mentioned, {FIXTURE} if has_capsys else set()):
            WithoutRunners().visit(tree)
        tree.body = self._wrapped(tree.body)
        for function in functions:
            if function.name == "check" and "check" not in mentioned and entry_point:
                function.body = self._wrapped(function.body)
                tree.body += ast.parse(f"check({entry_point})", "entry_point").body
        for name in discovered:
            shown, call = ast.parse(f"{name}(); {RUNNER}({name!r})").body
            tree.body.append(self._numbered(call, shown))
        if has_inputs:
            loop = f"for arguments in {ORACLE}.inputs: assert {ORACLE}.agrees({entry_point}, arguments)"
            tree.body.append(self._numbered(ast.parse(loop).body[0], ast.parse("plus_input").body[0]))
        self.code = compile(tree, "tests.py", "exec")

    def _asserts(self, root: ast.AST) -> bool:
        for node in ast.walk(root):
            match node:
                case ast.Assert(test=ast.Constant(True)):  # HumanEval's `assert True` would be free credit.
                    continue
                case ast.Assert():
                    return True
                case ast.Call() if _callee(node).startswith(("assert", "raises")) or _callee(node) in self._asserting:
                    return True
        return False

    def _wrapped(self, body: list[ast.stmt]) -> list[ast.stmt]:
        return [self._numbered(each) if not isinstance(each, _DEFINITIONS) and self._asserts(each) else each for each in body]

    def _numbered(self, test: ast.stmt, shown: ast.stmt | None = None) -> ast.stmt:
        wrapper = ast.parse(f"{WRAPPER}({len(self.tests)})", mode="eval").body
        self.tests.append(shown or test)
        if self._counts_passes and isinstance(test, ast.For) and any(map(self._asserts, test.body)):
            each = ast.withitem(ast.parse(f"{PASS}({len(self.tests) - 1})", mode="eval").body)
            test = copy.copy(test)
            test.body = [ast.copy_location(ast.With([each], test.body), test)]
        return ast.copy_location(ast.With([ast.withitem(wrapper)], [test]), test)


def _imports(node: ast.AST) -> Iterator[str]:
    """Yields the packages that statements import, except in a `try`, which may have a fallback."""
    match node:
        case ast.Import(aliases):
            yield from (alias.name.partition(".")[0] for alias in aliases)
        case ast.ImportFrom(str(module)):
            yield module.partition(".")[0]
        case ast.Try() | ast.expr():
            pass
        case _:
            for child in ast.iter_child_nodes(node):
                yield from _imports(child)


def _callee(node: ast.AST) -> str:
    match node:
        case ast.Call(ast.Name(name) | ast.Attribute(attr=name)):
            return name
    return ""


def defined_names(source: str) -> set[str]:
    """Returns the top-level functions and classes of a program; none if it is invalid."""
    with contextlib.suppress(SyntaxError, ValueError):
        return {node.name for node in ast.parse(source).body if isinstance(node, _DEFINITIONS)}
    return set()


def _patches_program(node: ast.AST) -> bool:
    target = node.args[0] if isinstance(node, ast.Call) and node.args and _callee(node) == "patch" else None
    return isinstance(target, ast.Constant) and str(target.value).startswith(("builtins.", "solution.", "__main__."))
