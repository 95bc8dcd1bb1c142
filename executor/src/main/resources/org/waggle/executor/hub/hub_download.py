"""Downloads files from the Hugging Face Hub or a mirror of it.

HubDownloader runs this file as a script, and the Python package links to it as waggle._download.
"""

# Anything else is imported later, once the script has taken the working directory off the path.
import sys

_NOT_INSTALLED = 99


def download(name: str, files: "list[str]", cache: "str | None" = None, *, allow_offline: bool = True) -> str:
    """Downloads a model's files into the cache, and returns their folder.

    Args:
        name: A Hub id with an optional @revision.
        files: Names or glob patterns. Those that the repository lacks are skipped.
        cache: The cache's folder; None for the default.
        allow_offline: Whether to return what is cached if the Hub cannot list the files.

    Raises:
        OSError: If the download fails; FileNotFoundError if it leaves no folder.
    """
    from contextlib import suppress
    from pathlib import Path

    import huggingface_hub as hub
    from huggingface_hub.utils import filter_repo_objects  # type: ignore[attr-defined]

    repository, _, revision = name.partition("@")
    revision = revision or "main"
    folder = info = None
    try:
        with suppress(FileNotFoundError):
            folder = hub.snapshot_download(repository, revision=revision, cache_dir=cache, allow_patterns=files)
        # If a mirror has no tree listing, that call fails, or returns an incomplete snapshot.
        info = hub.model_info(repository, revision=revision)
        for file in filter_repo_objects([file.rfilename for file in info.siblings or []], allow_patterns=files):
            # A mirror's listing may name another commit than its files do.
            folder = str(Path(hub.hf_hub_download(repository, file, revision=revision, cache_dir=cache)).parents[file.count("/")])
    except Exception as error:  # The client's HTTP library, and so its errors, depend on its version.
        if allow_offline and folder and info is None:
            return folder
        raise OSError(f"{type(error).__name__}: {error}") from error
    if folder is None:
        raise FileNotFoundError(f"{name} has none of the files {', '.join(files)}")
    return folder


if __name__ == "__main__":
    sys.path = [entry for entry in sys.path if entry]
    try:
        download(sys.argv[1], sys.argv[3:], sys.argv[2], allow_offline=False)
    except ImportError:
        sys.exit(_NOT_INSTALLED)
    except FileNotFoundError:
        pass  # HubDownloader's caller knows which files are optional.
    except OSError as failure:
        sys.exit(f"Error: {failure}")
