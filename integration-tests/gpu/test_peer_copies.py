"""A run trains the weights of one GPU whether direct copies between its GPUs work, arrive wrong or are refused."""

from collections.abc import Iterator
from contextlib import AbstractContextManager
from itertools import combinations
from pathlib import Path

import pytest

from gpu.emulator.gpus import Gpus, Peers
from gpu.machine import Machine, cluster, machine
from gpu.recipes import KL, LORA, WIDE, rl, supervised, wide
from gpu.test_several_gpus import FOUR_LANES, host_traffic_per_step

TWO_LANES = {"lanes": 2, "rollout-lanes": 2, "shards": 3}
THROUGH_HOST = "runs copy through host memory instead"


def gpus(count: int, peers: Peers, folder: Path, most_peers: int = 8) -> AbstractContextManager[Machine]:
    return machine(Gpus(memory_mib=(23028,) * count, tf32=False, peers=peers, most_peers=most_peers), folder, "local[16]")


def assert_weights_of_one_gpu(host: Machine, recipe) -> None:
    spread, alone = (host.train(recipe, gpu=gpu) for gpu in ("all", 1))

    assert len({gpu for used in spread.outcome.counts.gpus for gpu in used}) > 1
    assert any(row["grad_norm"] > 0 for row in spread.metrics)
    assert spread.weights == alone.weights


@pytest.fixture(scope="module")
def zeroing(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    with gpus(2, Peers.ZEROS, tmp_path_factory.mktemp("zeroing")) as started:
        yield started


def test_sixteen_tasks_copy_directly_once_each_pair_has_its_access(tmp_path):
    with gpus(4, Peers.SOUND, tmp_path) as four:
        recipe = wide(**FOUR_LANES | {"shards": 16, "precision": "bfloat16"})
        spread, alone = (four.train(recipe, gpu=gpu) for gpu in ("all", 1))
        of_all, doctor = (four.on_spark("doctor", "--run", tmp_path / "run", gpu=gpu).succeeded() for gpu in ("all", "1,3"))

    # Which directions a run needs depends on the order of its tasks, so doctor tests the others.
    in_run, in_doctor = (outcome.counts.of("check_copies") for outcome in (spread.outcome, of_all))
    assert in_run.gpus == set(combinations(range(4), 2))
    assert len(in_run.calls) + len(in_doctor.calls) == 4 * 3
    assert host_traffic_per_step(spread) < 0.04
    assert spread.weights == alone.weights
    assert "arrive intact between all 2 GPUs" in doctor.out
    assert not doctor.counts.of("check_copies").calls


RECIPES = {
    "float32": lambda: wide(**TWO_LANES),
    "bfloat16 with a KL reference": lambda: wide(KL, **TWO_LANES, precision="bfloat16"),
    "LoRA": lambda: rl(policy=LORA, engine=TWO_LANES),
    "a GPU without a lane": lambda: supervised("sft", models={"policy": WIDE}, engine={"shards": 4}),
}


@pytest.mark.parametrize("name", [pytest.param(name, marks=[pytest.mark.slice] * (name == "float32")) for name in RECIPES])
def test_copies_that_deliver_zeros_go_through_the_host(zeroing, name):
    assert_weights_of_one_gpu(zeroing, RECIPES[name]())


def test_so_do_those_of_a_state_in_host_memory(zeroing):
    with zeroing.limited_to("1m"):
        assert_weights_of_one_gpu(zeroing, wide(**TWO_LANES, offload="none"))


@pytest.mark.parametrize("tied", [False, True])
def test_so_do_those_of_a_divided_model(zeroing, computing, tied):
    policy = WIDE | {"hidden-size": 32, "intermediate-size": 64, "layers": 4, "tied-embeddings": tied}
    recipe = rl(models={"policy": policy}, phase=KL, engine={"gpus-per-lane": 2, "shards": 5, "rollout-lanes": 2})

    faulty, sound = (host.train(recipe, gpu="all") for host in (zeroing, computing))

    assert faulty.outcome.counts.of("backward_pass").gpus == {(0,), (1,)}
    assert faulty.weights == sound.weights


def test_so_do_those_of_an_executor(driver, zeroing, tmp_path):
    with cluster(driver, 1, 2, tmp_path, gpus=Gpus(tf32=False, peers=Peers.ZEROS)) as executor:
        trained = executor.train(wide(**TWO_LANES))
        doctor = executor.on_spark("doctor", "--run", tmp_path / "run").succeeded()

    # An executor's updates round like those of a state in host memory.
    with zeroing.limited_to("1m"):
        assert trained.weights == zeroing.train(wide(**TWO_LANES), gpu=1).weights
    assert f"direct copies arrive wrong from GPU 0 to GPU 1, GPU 1 to GPU 0; {THROUGH_HOST}" in doctor.out


def test_a_fault_of_one_direction_and_of_conversions_alone_is_found_and_doctor_names_it(tmp_path):
    with gpus(2, Peers.CONVERSIONS_CUT, tmp_path) as two:
        assert_weights_of_one_gpu(two, wide(**TWO_LANES, precision="bfloat16"))
        doctor = two.on_spark("doctor", "--run", tmp_path / "run", gpu="all").succeeded()

    assert f"direct copies arrive wrong from GPU 1 to GPU 0; {THROUGH_HOST}" in doctor.out


def test_pairs_beyond_the_drivers_limit_on_peers_go_through_the_host(tmp_path):
    with gpus(3, Peers.SOUND, tmp_path, most_peers=1) as three:
        assert_weights_of_one_gpu(three, wide(**{"lanes": 3, "rollout-lanes": 3}))
