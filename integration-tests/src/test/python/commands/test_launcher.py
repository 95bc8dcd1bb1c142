"""A build is invisible to the command that it precedes, and to other commands."""

import subprocess

import pytest

from support.cli import ROOT


def output(script, checkout, given=""):
    command = ["bash", "-c", f'source "$1"; root=$2; {script}', "bash", ROOT / "waggle", checkout]
    return subprocess.check_output(command, input=given, text=True)


def test_a_build_leaves_piped_rows_to_the_command(tmp_path):
    # Like Maven, this build reads whatever is on its standard input.
    assert output("exclusively wc -c; cat", tmp_path, "a row\n") == "0\na row\n"


def test_a_second_command_waits_for_the_build(tmp_path):
    build = 'build() { touch "$root/jar"; sleep 1; echo complete >"$root/jar"; }'

    script = f'{build}; exclusively build & until [[ -e $root/jar ]]; do sleep 0.01; done; exclusively cat "$root/jar"'

    assert output(script, tmp_path) == "complete\n"


@pytest.mark.parametrize(("gib", "percent"), [(16, 50), (64, 50), (187, 75)])
def test_a_large_machine_gives_the_heap_three_quarters(tmp_path, gib, percent):
    script = f'memory_mib() {{ echo {gib * 1024}; }}; java_options=(); memory_options; echo "${{java_options[0]}}"'

    assert output(script, tmp_path) == f"-XX:MaxRAMPercentage={percent}\n"
