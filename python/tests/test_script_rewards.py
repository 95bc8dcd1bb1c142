"""Reward functions that run in the script. The differential suite compares their calls with TRL's."""

import asyncio
import functools
import random
import re
import signal
import sqlite3
import threading
import traceback
import warnings
from pathlib import Path

import pytest
import waggle
from waggle._environments import Environment
from waggle._fingerprints import keeps_state, mentions, share_results, shares_state
from waggle._overrides import overrides
from waggle._reward_process import Placement, need_script
from waggle.trl import GRPOConfig, GRPOTrainer, TrainerCallback

BASE = str(Path(__file__).parents[2] / "driver/src/test/resources/reward-models/base")
ROWS = [{"prompt": f"{n} and one is", "number": n} for n in range(6)]
SIZES = {"num_generations": 2, "max_completion_length": 2, "bf16": False}

pytestmark = pytest.mark.usefixtures("spark")


def trainer_with(folder, rewards, callbacks=(), **fields):
    shared = SIZES | {"max_steps": 3, "per_device_train_batch_size": 4, "logging_steps": 1, "shuffle_dataset": False}
    args = GRPOConfig(str(folder), **(shared | fields))
    return GRPOTrainer(BASE, rewards, args, ROWS, ROWS[:2] if args.do_eval else None, callbacks=callbacks)


def fit(folder, reward, **keys):
    return waggle.Grpo(BASE, reward, {"task.held-out": 0}, steps=1, problems=2, **SIZES, **keys).fit(ROWS, folder)


def rewards_of(model):
    return [row.reward for row in model.rollouts.orderBy("step", "group_id", "sample").collect()]


@pytest.mark.slice
def test_a_reward_with_a_connection_sees_each_batch_once_despite_an_error_and_a_rollback(spark, tmp_path, capsys):
    database, cached, broken = sqlite3.connect(":memory:"), set(spark._jsc.getPersistentRDDs()), {1}
    database.execute("create table seen (step, number)")

    def recorded(number, trainer_state, **_):
        if trainer_state.global_step in broken:
            raise ZeroDivisionError("of my own")
        database.executemany("insert into seen values (?, ?)", [(trainer_state.global_step, one) for one in number])
        return [float(place) for place in range(len(number))]

    class LoseState(TrainerCallback):
        def on_step_end(self, args, state, control, **_):
            for key, rdd in spark._jsc.getPersistentRDDs().items():
                if state.global_step == 2 and key not in cached:
                    rdd.unpersist(True)

    with pytest.raises(ZeroDivisionError, match="of my own") as failure:
        trainer_with(tmp_path, recorded).train()
    assert traceback.extract_tb(failure.tb)[-1].name == "recorded"
    assert "Stopped with a checkpoint after step 1" in capsys.readouterr().out
    with pytest.raises(waggle.Error, match=r"Cannot call the reward recorded without its script: .*sqlite3\.Connection"):
        waggle.resume(tmp_path / "run")

    broken.clear()
    trainer = trainer_with(tmp_path, recorded, [LoseState])
    with pytest.warns(UserWarning, match="recorded has changed since .* continues with the new code"):
        trainer.train(resume_from_checkpoint=True)

    assert "restoring the checkpoint after step 1" in capsys.readouterr().out
    assert database.execute("select * from seen").fetchall() == [(n // 2, n) for n in range(6) for _ in range(2)]
    assert rewards_of(trainer.spark_model) == [0, 1, 2, 3] * 3


def test_a_stored_reward_resumes_with_or_without_its_script(tmp_path, capsys):
    numbers = []

    def kept(number, **_):
        numbers.extend(number)
        return [float(place) for place in range(len(number))]

    trainer_with(tmp_path, kept, max_steps=1).train()
    with warnings.catch_warnings():
        # What training appended is no change of the code.
        warnings.filterwarnings("error", ".*has changed since")
        trainer_with(tmp_path, kept, max_steps=2).train(resume_from_checkpoint=True)
    capsys.readouterr()
    model = waggle.resume(tmp_path / "run", max_steps=3)

    assert numbers == [0, 0, 1, 1, 2, 2, 3, 3]
    assert capsys.readouterr().out.count("without its script, the reward kept runs on the executors") == 1
    assert rewards_of(model) == [0, 1, 2, 3] * 2 + [0, 1] * 2
    assert "changes the variable numbers" in next(one.message for one in model.warnings if one.name == "reward-keeps-state")


def test_an_interrupted_evaluation_keeps_its_step(tmp_path, capsys):
    def impatient(number, trainer_state, **_):
        if trainer_state.global_step == 1:
            signal.raise_signal(signal.SIGINT)
        return number

    with pytest.raises(KeyboardInterrupt):
        trainer_with(tmp_path, impatient, eval_strategy="steps", eval_steps=1).train()

    assert "Stopped with a checkpoint after step 1" in capsys.readouterr().out


def test_an_estimator_keeps_only_what_it_cannot_send_and_may_drop_failures(tmp_path):
    lock, threads = threading.Lock(), []
    # A function that is seen to keep state would take the other into the script too.
    record = threads.append

    async def locked(number):
        with lock:
            record(threading.current_thread())
        await asyncio.sleep(0)
        if len(threads) == 2:
            raise KeyError("missing")
        return [random.random() for _ in number]

    @functools.cache
    def pattern(letter):
        return re.compile(letter)

    def sent(completions):
        return [len(completions) + bool(pattern("\0").search(text)) for text in completions]

    before = random.getstate()
    first = fit(tmp_path, [locked, sent], failed_rewards="drop")
    assert random.getstate() == before
    assert "reward-keeps-state" not in [one.name for one in first.warnings]
    rows = waggle.resume(tmp_path, max_steps=2, reward=locked).rollouts.orderBy("step").collect()

    assert threads == [threads[0]] * 2
    assert [row.rewards["sent"] for row in rows] == [2] * 8
    assert len({row.rewards["locked"] for row in rows[:4]}) == 4
    assert all("KeyError: 'missing' (test_script_rewards.py line" in row.extra["reward_failure"] for row in rows[4:])


def test_a_reward_in_the_script_is_called_once_for_each_node_of_a_swarm(tmp_path):
    calls = []

    def recorded(completion_ids, number):
        calls.append(number)
        return [float(sum(ids)) for ids in completion_ids]

    swarm = {"task.held-out": 0, "nodes": {"a": {}, "b": {}}, "exchange": "share"}
    model = waggle.Grpo(BASE, recorded, swarm, steps=1, problems=2, reward_process="script", **SIZES).fit(ROWS, tmp_path)

    assert [len(call) for call in calls] == [4, 4]
    assert {row["exchange/filled"] > 0 for row in model.metrics.collect()} == {True}


def test_a_reward_in_the_script_scores_episodes_with_tools(tmp_path):
    def double(number: int) -> int:
        """Doubles a number.

        Args:
            number: The number.
        """
        return 2 * number

    seen = []

    def recorded(completions, number, **_):
        seen.extend(zip(completions, number, strict=True))
        return [float(index) for index in range(len(number))]

    rows = [row | {"prompt": [{"role": "user", "content": row["prompt"]}]} for row in ROWS]
    args = GRPOConfig(str(tmp_path), max_steps=1, per_device_train_batch_size=4, shuffle_dataset=False, **SIZES)
    trainer = GRPOTrainer(BASE, recorded, args, rows, tools=[double])
    trainer.train()

    assert [(messages[0]["role"], number) for messages, number in seen] == [("assistant", number) for number in (0, 0, 1, 1)]
    assert rewards_of(trainer.spark_model) == [0, 1, 2, 3]


def test_mistakes_are_reported_before_the_first_step(tmp_path):
    lock = threading.Lock()

    with pytest.raises(waggle.Error, match="Cannot call the reward lambda: its parameter 'solution' is not a column"):
        fit(tmp_path, lambda solution: [], reward_process="script")
    with pytest.raises(TypeError, match="Cannot send the reward function lambda to the executors"):
        fit(tmp_path, lambda completions: [lock], reward_process="executors")
    with pytest.raises(waggle.Error, match="Cannot call the reward lambda for the sampler's candidates"):
        fit(tmp_path, lambda completions: [lock], sampler={"type": "best-of-n", "n": 2})
    with pytest.raises(waggle.Error, match="reads environments, which exist only on the executors"):
        fit(tmp_path, lambda environments: [], reward_process="script", environment_factory=object)
    with pytest.raises(waggle.Error, match="Invalid reward_process: 'driver'"):
        waggle.Grpo(reward_process="driver")
    with pytest.raises(waggle.Error, match="reward_process='driver': use"):
        trainer_with(tmp_path, len, reward_process="driver")
    assert not (tmp_path / "recipe.yaml").exists()


def test_a_reward_reads_what_an_earlier_one_wrote(tmp_path):
    verdicts = {}

    def writes(completions, **_):
        verdicts.update(dict.fromkeys(completions, 2.0))
        return [0.0] * len(completions)

    def reads(completions, **_):
        return [verdicts.get(completion, 0.0) for completion in completions]

    assert set(rewards_of(fit(tmp_path, [writes, reads]))) == {2}


def test_a_reward_is_tied_to_tools_by_what_they_share():
    calls, own, count = [], [], 0

    def tool(query):
        nonlocal count
        count += 1
        calls.append(re.escape(query))

    assert shares_state(lambda completions: calls, [tool])
    assert shares_state(lambda completions: [count], [tool])
    assert not shares_state(lambda completions: own.append(re.escape("")), [tool])
    prices = {"tea": 3}
    assert not share_results([lambda completions: prices, lambda completions: prices])
    readers = [lambda completions: calls, lambda completions: len(calls)]
    assert need_script(readers, []) and not need_script(readers, [tool])
    assert mentions(lambda **keys: keys["environments"], "environments")
    assert not mentions(lambda completions, **keys: own, "environments")


def test_a_reward_keeps_state_if_it_changes_what_outlives_its_call():
    seen, steps, prices, count = [], {"step": 0}, {"tea": 3}, 0

    def counts(completions):
        nonlocal count
        count += 1

    def stores(completions):
        steps["step"] += 1

    class Weighted:
        def __init__(self):
            self.weight = 1.0

        def __call__(self, completions):
            return [self.weight]

    class Annealed(Weighted):
        def __call__(self, completions):
            self.weight /= 2

    def pure(completions):
        scores = []
        scores.append(len(completions) + len(prices))
        return scores

    assert all(map(keeps_state, [counts, stores, Annealed(), lambda completions: seen.extend(completions)]))
    assert not any(map(keeps_state, [pure, Weighted(), lambda completions: [prices[one] for one in completions]]))


def test_a_reward_with_state_stays_in_the_script(spark, tmp_path):
    seen = []

    def placed(reward):
        placement = Placement("auto", False, [], tmp_path, {})
        list(overrides(spark, "grpo", {"base_model": {"path": "m"}, "reward": reward}, Environment(), placement))
        return list(placement.in_script.values())

    def recorded(completions, **_):
        seen.extend(completions)

    assert placed(recorded) == [recorded]
    assert not placed(lambda completions, **_: [0.0] * len(completions))
