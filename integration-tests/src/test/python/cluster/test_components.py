"""Every key that names a file or a model works on the cluster. A new one needs a case in cases.yaml."""

import json
import re
import shutil
import socket
import zipfile

import pytest
from waggle import jars

from cluster.cases import CASES, final_state, recipe, rollouts, train

# The alias image-folder is a dataset once its case has been read. The other two have tests of their own below.
COVERED_OTHERWISE = {"ImageFolder.path", "Meet.replay", "Vllm.folder"}


def declared_keys(jvm):
    with zipfile.ZipFile(jars()[-1]) as jar:
        classes = [name for name in jar.namelist() if re.fullmatch(r"org/waggle/.*\.class", name)]
        annotated = [name for name in classes if b"Lorg/waggle/common/spi/Resource;" in jar.read(name)]
    for name in annotated:
        component = jvm.py4j.reflection.ReflectionUtil.classForName(name.removesuffix(".class").replace("/", "."))
        yield from (f"{component.getSimpleName()}.{key}" for key in jvm.org.waggle.common.spi.Resources.keys(component))


def used_keys(waggle, run):
    ours = waggle.jvm.org.waggle
    plugins = waggle.array(ours.common.spi.Plugin, [ours.executor.BuiltinPlugin(), ours.driver.train.phase.PhasePlugin()])
    reader = (
        ours.common.recipe.resolve.JobRecipes if "job" in CASES[run.name]["recipe"] else ours.common.recipe.resolve.RecipeReader
    )
    read = reader(ours.common.spi.ComponentRegistry.of(plugins)).read(run.name, (run / "recipe.yaml").read_text(), [])
    for each in ours.common.spi.Resources.of(read):
        yield f"{each.owner().getClass().getSimpleName()}.{each.key().split('.')[-1].split('[')[0]}"


def expecting(key):
    return [case for case in CASES if key in CASES[case]]


@pytest.mark.parametrize("case", expecting("rewards"))
def test_rewards(case, trained):
    for name, value in CASES[case]["rewards"].items():
        assert {dict(row["rewards"])[name] for row in rollouts(trained(case))} == {value}, name


@pytest.mark.parametrize("case", expecting("observation"))
def test_tool_results(case, trained):
    episodes = [json.loads(dict(row["extra"])["episode"]) for row in rollouts(trained(case))]

    assert {CASES[case]["observation"] in each["turns"][0]["observations"][0]["content"].split() for each in episodes} == {True}


@pytest.mark.parametrize("case", expecting("local"))
def test_a_run_has_the_results_of_a_local_one(case, trained, locally, tmp_path):
    run, local = trained(case), train(locally, case, tmp_path)

    assert final_state(run) == final_state(local)
    if "job" not in CASES[case]["recipe"]:
        assert rollouts(run) == rollouts(local)


def test_every_declared_key_has_a_case(on_cluster, trained):
    checked = {*expecting("rewards"), *expecting("observation"), *expecting("local")}
    used = {key for case in checked for key in used_keys(on_cluster, trained(case))}

    assert set(declared_keys(on_cluster.jvm)) - used == COVERED_OTHERWISE


def test_a_swarm_replays_a_run_that_only_the_driver_has(on_cluster, trained, shared, tmp_path):
    recorded = shutil.copytree(trained("swarm"), tmp_path / "recorded")

    on_cluster("train", "swarm.yaml", "--set", f"exchange.replay={recorded}", "--run", shared / "run")

    assert final_state(shared / "run") == final_state(recorded)


def test_weights_are_not_published_to_a_folder_that_only_the_driver_has(on_cluster, inputs, shared, tmp_path):
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        vllm = {"type": "vllm", "urls": [f"http://127.0.0.1:{server.getsockname()[1]}"], "folder": str(tmp_path / "published")}
        (tmp_path / "vllm.yaml").write_text(recipe("sql-rewards", rollouts=vllm))

        code, _, error = on_cluster.execute(["train", str(tmp_path / "vllm.yaml"), "--run", str(shared / "run")], b"")

    assert code == 2, error
    assert re.search(r"Cannot use rollouts\.folder: executor \d .* cannot access \S+/published", error)
