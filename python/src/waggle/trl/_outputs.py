"""The part of a trainer that writes to output_dir and to the Hub."""

from __future__ import annotations

import tempfile
from collections.abc import Mapping, Sequence
from concurrent.futures import Future
from typing import Any

from huggingface_hub import CommitInfo

from waggle._params import PathLike
from waggle._tables import any_session
from waggle._transport import call
from waggle._warnings import RunWarning, from_json, hint, warn
from waggle.errors import Error
from waggle.estimator import Method
from waggle.trl import _card, _hub, _runs, _training_args
from waggle.trl._changes import is_state_of
from waggle.trl._events import Events
from waggle.trl._folder import Folder


class Outputs(Events):
    """Saves models, checkpoints, metrics and model cards.

    Attributes:
        hub_model_id: The repository that was pushed to, as owner/name.
    """

    hub_model_id: str | None = None
    _method: type[Method]
    _run: Folder

    @property
    def _output(self) -> Folder:
        return Folder.at(self.args.output_dir)

    @property
    def warnings(self) -> list[RunWarning]:
        """The warnings of the latest run, oldest first, also while it is under way or after it has failed."""
        return from_json(call(any_session(), "runs.warnings", self._run.uri)) if self._policy.source else []

    def save_model(self, output_dir: PathLike | None = None) -> None:
        """Writes the model and its tokenizer as TRL would: an adapter alone, or all weights in the dtype of loading.

        The folder is args.output_dir by default, and keeps its other files. With args.push_to_hub, also uploads the model.
        """
        self._save(output_dir)
        if self.args.push_to_hub:
            self._upload("Model save")

    def _save(self, output_dir: PathLike | None = None, state_dict: Mapping[str, Any] | None = None) -> None:
        """As save_model, without an upload. Scripts from Alpaca and FastChat call it with a copy of the model's state dict."""
        if state_dict is not None and not is_state_of(self._policy.load(), state_dict):
            raise Error("Invalid state_dict: it is not the model's own (pass it to trainer.model.save_pretrained instead)")
        folder = Folder.at(output_dir or self.args.output_dir)
        self._write_model(folder)
        self._write_records(folder)
        folder.note_if_remote()

    def push_to_hub(
        self,
        commit_message: str | None = "End of training",
        blocking: bool = True,
        token: str | None = None,
        revision: str | None = None,
        private: bool | None = None,
        **card: Any,
    ) -> CommitInfo | Future[CommitInfo]:
        """Saves the model and its card in output_dir, and uploads only those to args.hub_model_id.

        Args:
            blocking: If false, the result is a Future, which is done already.
            private: Replaces args.hub_private_repo.
            card: Arguments of `create_model_card`.
        """
        if private is not None:
            self.args.hub_private_repo = private
        self._fire("on_push_begin")
        self._write_model(self._output)
        self._write_records(self._output)
        self.create_model_card(**card)
        commit: Future[CommitInfo] = Future()
        commit.set_result(self._upload(commit_message, token, revision, **card))
        return commit.result() if blocking else commit

    def create_model_card(
        self,
        model_name: str | None = None,
        dataset_name: str | None = None,
        tags: str | Sequence[str] | None = None,
        **former: Any,
    ) -> None:
        """Writes README.md into output_dir. It also takes the keywords of transformers' method, which TRL once had."""
        with self._output.adding() as local:
            self._write_card(str(local), model_name, dataset_name=dataset_name, tags=tags, **former)

    def log_metrics(self, split: str, metrics: Mapping[str, Any]) -> None:
        """Prints metrics, one on each line."""
        print(f"{split} metrics:", *(f"{name} = {value}" for name, value in sorted(metrics.items())), sep="\n  ")

    def save_metrics(self, split: str, metrics: Mapping[str, Any], combined: bool = True) -> None:
        """Writes SPLIT_results.json into output_dir, and if combined, adds the metrics to all_results.json."""
        self._output.write(f"{split}_results.json", dict(metrics))
        if combined:
            self._output.write("all_results.json", (self._output.read("all_results.json") or {}) | dict(metrics))

    def save_state(self) -> None:
        """Writes trainer_state.json into output_dir."""
        self._write_state(self._output)

    def _write_state(self, folder: Folder) -> None:
        with folder.adding() as local:
            self.state.save_to_json(local / "trainer_state.json")

    def _write_model(self, folder: Folder) -> None:
        if self._running is None:
            self._policy.save(folder)
        else:
            self._running.save()
            self._policy.save(folder, _runs.checkpoint(self._run, self._running.step))

    def _write_records(self, folder: Folder) -> None:
        """Writes the config, the run's path and the names of its warnings. None is uploaded, because they name local paths."""
        _training_args.write(folder, self.args)
        if self._policy.source:
            call(any_session(), "runs.recordIn", self._run.uri, folder.uri)

    def _write_card(self, folder: str, model_name: str | None = None, **card: Any) -> None:
        name = model_name or self.hub_model_id or self._repository
        _card.write(
            folder, name=name, base_model=self._policy.name, method=self._method.name, is_adapter=self._policy.is_adapter, **card
        )

    @property
    def _repository(self) -> str:
        return str(self.args.hub_model_id or self._output.name)

    def _open_repository(self, token: str | None = None) -> str:
        self.hub_model_id = _hub.check(self._repository, token or self.args.hub_token, self.args.hub_private_repo)
        return self.hub_model_id

    def _upload(self, message: str | None, token: str | None = None, revision: str | None = None, **card: Any) -> CommitInfo:
        args, repository = self.args, self._open_repository(token)
        # Not output_dir, whose run folder holds the training data.
        with tempfile.TemporaryDirectory() as local:
            self._write_model(Folder(f"file:{local}", is_own=True))
            self._write_card(local, **card)
            return _hub.push(
                local,
                repository,
                token=token or args.hub_token,
                private=args.hub_private_repo,
                revision=revision or args.hub_revision,
                commit_message=message,
            )

    def _checkpoint_name(self) -> str:
        """Returns checkpoint-N, with a zero before N if training started from that folder. Scripts still read N from it."""
        name = usual = f"checkpoint-{self.state.global_step}"
        while self._policy.starts_from(self._output / name):
            name = name.replace("-", "-0")
        if name != usual:
            message = f"{self._output / usual} is left as it is, because training started from it; the new checkpoint is {name}"
            hint(RunWarning("checkpoint-not-replaced", message))
        return name

    def _export_checkpoint(self, name: str, step: int) -> None:
        """Writes a checkpoint-N, and removes those whose steps the run no longer keeps."""
        folder = self._output / name
        self._policy.save(folder, _runs.checkpoint(self._run, step))
        self._write_state(folder)
        self._write_records(folder)
        _runs.register(folder, self._run, step)
        if self.args.push_to_hub and self.args.hub_strategy == "every_save":
            try:
                self._upload(f"Training in progress, step {self.state.global_step}")
            except Error as error:
                warn(RunWarning("checkpoint-upload-failed", f"{error}; training continues"))
