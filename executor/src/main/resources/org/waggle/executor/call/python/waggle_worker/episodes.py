"""Pools the instances of environments, and lends one to each open episode."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from waggle_worker.columns import columns_of
from waggle_worker.environments import Gym, Trl
from waggle_worker.errors import UsageError
from waggle_worker.forks import usage
from waggle_worker.randomness import seeded
from waggle_worker.remote import Loan
from waggle_worker.state import State
from waggle_worker.threads import EpisodeThread
from waggle_worker.user_code import Code

ADVICE = "the keys tools and factory name objects of the file"


class Definition:
    """A recipe's environment, with the objects that it names."""

    def __init__(self, code: Code, settings: dict[str, Any]) -> None:
        self.settings = settings
        self.tools = [code.named(name, ADVICE) for name in settings.get("tools", [])]
        factory: Any = code.named(settings["factory"], ADVICE) if settings["factory"] else lambda: None
        self.is_routed = isinstance(factory, dict)
        self.factories: dict[Any, Any] = factory if self.is_routed else {None: factory}
        for each in self.factories.values():
            if not callable(each):
                raise UsageError(f"its factory is a {type(each).__name__}, but must be a class or a function")
        self.idle: dict[Any, list[Slot]] = {name: [] for name in self.factories}

    def take(self, name: Any) -> Slot:
        if name not in self.factories:
            raise UsageError(f"the row's environment is {name!r}, but must be one of {list(self.factories)}")
        return self.idle[name].pop() if self.idle[name] else Slot(self, name)


class Slot:
    """An instance and the thread that serves its requests."""

    def __init__(self, definition: Definition, name: Any) -> None:
        self.definition, self.name = definition, name
        self.thread = EpisodeThread(runs_code=definition.settings["threads"])
        self.environment: Gym | Trl | None = None
        self.loan: Loan | None = None

    def created(self) -> Gym | Trl:
        if self.environment is None:
            definition = self.definition
            kind = Gym if definition.settings["type"] == "gym" else Trl
            instance = self.thread.call(definition.factories[self.name])
            self.environment = kind(instance, definition.tools, definition.settings, self.thread)
        return self.environment

    def lend(self, message: str) -> dict[str, Any]:
        """Serves a reward function in another process."""
        self.loan = self.loan or Loan(self.created().instance)
        return {"reply": self.loan.reply(message, self.thread.call)}

    def release(self) -> None:
        self.loan = None
        self.definition.idle[self.name].append(self)


class Episodes:
    """Serves the requests of episodes."""

    def __init__(self, code: Code) -> None:
        self.code = code
        self.definitions: dict[str, Definition] = {}
        self.slots: dict[int, Slot] = {}

    def define(self, request: dict[str, Any]) -> dict[str, Any]:
        """Loads an environment, and validates one instance of each factory. Runs on the main thread."""
        definition = Definition(self.code, json.loads(request["environment"]))
        # A further worker may never need most of the factories that rows select from.
        slots = [definition.take(name) for name in definition.factories if request["is_first"] or not definition.is_routed]
        environments = [slot.created() for slot in slots]
        for slot in slots:
            slot.release()
        self.definitions[request["environment"]] = definition
        blocking = sorted({name for environment in environments for name in environment.blocking})
        has_reward = any(environment.has_reward for environment in environments)
        names = [str(name) for name in definition.factories if definition.is_routed]
        state = State(self.members() if request["is_first"] else [])
        keeps_state = state.may_change() or state.writes_fixed_files()
        return {"has_reward": has_reward, "blocking": blocking, "factories": names, "keeps_state": keeps_state, **usage()}

    def job(self, request: dict[str, Any]) -> tuple[EpisodeThread, Callable[[], dict[str, Any]]]:
        """Returns the thread and the call that serve an open, step, finish or lend request."""
        row = {}
        if request["convention"] == "open":
            definition = self.definitions[request["environment"]]
            row = {name: values[0] for name, values in columns_of(request, 1).items() if name not in ("prompts", "completions")}
            row["prompt"] = request["prompt"]
            self.slots[request["episode"]] = definition.take(row.pop("environment", None) if definition.is_routed else None)
        slot = self.slots[request["episode"]]

        def call() -> dict[str, Any]:
            environment = slot.created()
            with seeded(request["seed"]):
                if request["convention"] == "lend":
                    return slot.lend(request["message"])
                if request["convention"] == "open":
                    return {**environment.open(row, request["seed"]), "class": type(environment.instance).__name__}
                return environment.step(request) if request["convention"] == "step" else environment.finish()

        return slot.thread, call

    def members(self) -> list[Any]:
        """Returns the tools and factories of the environments that this worker has loaded."""
        return [member for each in self.definitions.values() for member in (*each.tools, *each.factories.values())]

    def instance(self, episode: int) -> Any:
        return self.slots[episode].created().instance

    def close(self, request: dict[str, Any]) -> None:
        """Pools the episode's instance, unless a failure may have left it in any state."""
        if slot := self.slots.pop(request["episode"], None):
            if request["reusable"]:
                slot.release()
            else:
                slot.thread.stop()

    def abandon(self, request: dict[str, Any], respond: Callable[[str], None]) -> None:
        """Gives up an episode whose call has timed out."""
        self.slots.pop(request["episode"]).thread.abandon(respond)
