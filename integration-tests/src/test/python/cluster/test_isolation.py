"""The cluster is what the other tests rely on."""

import os
import tempfile
import threading
from pathlib import Path

from pyspark import TaskContext

from cluster.machines import EXECUTORS, on_every_executor


def test_machines_see_each_others_files_only_in_the_shared_folder(spark, machines, shared, tmp_path):
    def folders():
        return [shared, tmp_path, Path.cwd(), Path.home(), Path(tempfile.gettempdir()), Path(os.environ["HF_HUB_CACHE"])]

    def leave_marks():
        for folder in folders():
            folder.mkdir(parents=True, exist_ok=True)
            (folder / f"{os.getpid()}.mark").touch()

    def count_marks():
        return [len(list(folder.glob("*.mark"))) for folder in folders()]

    leave_marks()
    on_every_executor(spark, leave_marks)

    assert [count_marks(), *on_every_executor(spark, count_marks)] == [[1 + EXECUTORS, 1, 1, 1, 1, 1]] * (1 + EXECUTORS)
    assert on_every_executor(spark, machines.driver.exists) == [False] * EXECUTORS


def test_every_jvm_has_private_folders(spark, machines):
    names = ["java.io.tmpdir", "user.home"]
    expected = (str(machines.root / "tmp"), str(machines.root / "home"))

    of_executors = spark.range(EXECUTORS).selectExpr(*(f"reflect('java.lang.System', 'getProperty', '{name}')" for name in names))

    assert {tuple(map(spark._jvm.System.getProperty, names)), *map(tuple, of_executors.collect())} == {expected}


def test_the_session_has_authentication_and_a_foreign_registrator(spark):
    conf = spark.sparkContext._jsc.sc().conf()
    registered = spark._jvm.org.apache.spark.serializer.KryoSerializer(conf).newKryo().getClassResolver()

    assert conf.getBoolean("spark.authenticate", False)
    assert conf.get("spark.serializer").endswith("KryoSerializer")
    assert registered.getRegistration(spark._jvm.SiteRegistrator().getClass()) is not None


def test_a_slow_task_is_overtaken_by_a_speculative_copy(spark):
    def attempt(index):
        number = TaskContext.get().attemptNumber()
        if (index, number) == (1, 0):
            threading.Event().wait(timeout=300)
        return number

    assert spark.sparkContext.range(2, numSlices=2).map(attempt).collect()[1] == 1
