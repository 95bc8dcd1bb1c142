"""Uploads a saved model to the Hugging Face Hub."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from huggingface_hub import CommitInfo, HfApi

from waggle.errors import Error
from waggle.trl import _adapters, _base_fingerprint

# An adapter replaces only an earlier adapter, since the repository's full weights may be its base.
_ADAPTER = [_adapters.CONFIG, "adapter_model.safetensors", _base_fingerprint.FILE]
# transformers would prefer an earlier upload's single file to new shards, and apply its adapter to new full weights.
_ANY_MODEL = ["model.safetensors", "model-?????-of-?????.safetensors", "model.safetensors.index.json", *_ADAPTER]


def check(repo_id: str, token: str | None, private: bool | None) -> str:
    """Creates the repository if needed, so that a missing permission shows before training. Returns `owner/name`."""
    with _explained(repo_id):
        api = HfApi(token=token)
        repo_id = api.create_repo(repo_id, private=private, exist_ok=True).repo_id
        is_exposed = private and not api.model_info(repo_id).private
    if is_exposed:
        raise Error(f"Cannot push to {repo_id} privately: it exists and is public (make it private, or set another hub_model_id)")
    return repo_id


def push(
    folder: str, repo_id: str, *, token: str | None, private: bool | None, revision: str | None, commit_message: str | None
) -> CommitInfo:
    """Uploads all of a folder, which must hold only the saved model and its card. A missing branch is created."""
    repo_id = check(repo_id, token, private)
    with _explained(repo_id):
        api = HfApi(token=token)
        if revision and revision != "main" and not revision.startswith("refs/"):
            api.create_branch(repo_id, branch=revision, exist_ok=True)
        return api.upload_folder(
            repo_id=repo_id,
            folder_path=folder,
            revision=revision,
            commit_message=commit_message,
            # Spark ML's Params name local paths, and Hadoop's checksums are hidden files.
            ignore_patterns=["metadata/*", ".*"],
            delete_patterns=_ADAPTER if Path(folder, _adapters.CONFIG).exists() else _ANY_MODEL,
        )


@contextmanager
def _explained(repo_id: str) -> Iterator[None]:
    try:
        yield
    # Connection errors are those of the HTTP library, which differs between releases of huggingface_hub.
    except Exception as error:
        status = getattr(getattr(error, "response", None), "status_code", None)
        reason = getattr(error, "server_message", None) or str(error).strip().partition("\n")[0]
        remedy = (
            "run `hf auth login`, or set HF_TOKEN or hub_token, with a token that may write there"
            if status in (401, 403)
            else "check hub_model_id and the connection"
        )
        raise Error(f"Cannot push to {repo_id}: {reason} ({remedy})") from None
