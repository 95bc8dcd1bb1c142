"""Small trainings of the server's model `tiny`."""

import hashlib
from pathlib import Path

import waggle

ROWS = [{"prompt": f"Question {n}"} for n in range(8)]
# With one problem a step, a run that is held up leaves a task slot for preparing others.
KEYWORDS = {"steps": 1, "problems": 1, "num_generations": 4, "max_tokens": 3, "learning_rate": 1e-3}
SETTINGS = {"task.held-out": 0, "evaluators": {}}


def trainer(reward="random", model="tiny", **keywords):
    return waggle.Grpo(model, reward, SETTINGS, **KEYWORDS | keywords)


def gated(gate, step=0):
    """Returns a reward that holds up its run after a step, until a file exists."""

    def length(completions, trainer_state, **columns):
        import time

        while trainer_state.global_step >= step and not Path(gate).exists():
            time.sleep(0.1)
        return [float(len(completion)) for completion in completions]

    return length


def failing(step):
    """Returns a reward that raises an exception once some steps have ended."""

    def ratio(completions, trainer_state, **columns):
        return [len(completion) / (step - trainer_state.global_step) for completion in completions]

    return ratio


def rewards(model):
    return {row.reward for row in model.rollouts.select("reward").collect()}


def weights(run):
    return hashlib.sha256(max(Path(run).glob("checkpoints/step-*/policy/model.safetensors")).read_bytes()).hexdigest()
