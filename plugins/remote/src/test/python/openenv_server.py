"""OpenEnv servers on one port, which is printed: /many, /one with the default capacity, and /locked behind a token."""

import socket
import time

import uvicorn
from fastapi import FastAPI
from openenv.core.env_server import Action, Environment, Observation, State, create_fastapi_app


class Move(Action):
    steps: int


class Position(Observation):
    text: str


class Walk(Environment):
    """Walks to 10. Negative moves misbehave."""

    SUPPORTS_CONCURRENT_SESSIONS = True
    state = State()

    def reset(self, seed=None, start=0, greeting=""):
        self.position = start
        return Position(text=f"{greeting}seed {seed}, at {start!r}")

    def step(self, action):
        if action.steps == -1:
            raise ValueError("sesame is not a direction")
        if action.steps == -2:
            time.sleep(30)
        if action.steps == -3:
            return Position(text="x" * (1 << 24))
        self.position += action.steps
        return Position(text=f"at {self.position} →", reward=action.steps / 2, done=self.position >= 10)


def broken():
    raise OSError("no game file")


async def locked(scope, receive, send):
    if (b"authorization", b"Bearer sesame") in scope["headers"]:
        await many(scope, receive, send)
    else:
        await send({"type": "websocket.close"})


many = create_fastapi_app(Walk, Move, Position, max_concurrent_envs=16)
app = FastAPI()
app.mount("/many", many)
app.mount("/one", create_fastapi_app(Walk, Move, Position))
app.mount("/broken", create_fastapi_app(broken, Move, Position))
app.mount("/locked", locked)

listener = socket.create_server(("127.0.0.1", 0))
print(listener.getsockname()[1], flush=True)
uvicorn.Server(uvicorn.Config(app, log_level="critical")).run([listener])
