"""Under dynamic allocation, a lane spans the GPUs that Spark's settings give every task."""

from gpu.machine import cluster
from gpu.recipes import KL, rl
from gpu.test_too_large import SMALL_GPU, SMALL_WORKSPACES, model, with_defaults

DYNAMIC = {
    "spark.dynamicAllocation.enabled": "true",
    "spark.dynamicAllocation.shuffleTracking.enabled": "true",
    "spark.dynamicAllocation.maxExecutors": "2",
    "spark.executor.cores": "2",
    "spark.task.resource.gpu.amount": "2",
}


def test_a_model_that_exceeds_one_gpu_trains_on_the_two_of_each_task(driver, tmp_path):
    # Scoring gets an executor of its own, for which the third worker has room.
    with cluster(driver, 3, 2, tmp_path, SMALL_WORKSPACES | DYNAMIC, gpus=SMALL_GPU) as executors:
        run = executors.train(with_defaults(rl(model=model(0), phase=KL)))
        passes = [counts.of("backward_pass").gpus for counts in executors.log.by_process().values()]

    assert "each lane divides policy among 2 GPUs" in run.outcome.out + run.outcome.err
    assert [row["grad_norm"] > 0 for row in run.metrics if row["step"] > 0] == [True, True]
    assert {(0,), (1,)} in passes
