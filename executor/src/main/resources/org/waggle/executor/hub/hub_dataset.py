"""Downloads a dataset from the Hugging Face Hub or a mirror of it. HubDownloader runs this file as a script."""

# Anything else is imported later, once the script has taken the working directory off the path.
import sys

_NOT_INSTALLED = 99
_GIBI = 2**30
# A mistyped folder name must not start a download that fills the disk.
_MAX_BYTES = 5 * _GIBI


def download(name: str, cache: str, receipt: str) -> None:
    """Downloads all files of a dataset into the cache.

    Args:
        name: A Hub id with an optional @revision. The Hub redirects a former id, such as one without an organization.
        cache: The cache's folder.
        receipt: A file that is created when the Hub responds, and finally holds the dataset's folder relative to the cache.
    """
    from pathlib import Path

    import huggingface_hub as hub

    repository, _, revision = name.partition("@")
    info = hub.dataset_info(repository, revision=revision or None, files_metadata=True)
    files = info.siblings or []
    size = sum(file.size or 0 for file in files)
    if size > _MAX_BYTES:
        raise OSError(f"{info.id} has {size / _GIBI:.0f} GiB, and at most {_MAX_BYTES // _GIBI} are downloaded unasked")
    if not files:
        raise OSError(f"{info.id} has no files")
    Path(receipt).parent.mkdir(parents=True, exist_ok=True)
    Path(receipt).write_text("")
    for file in files:
        path = hub.hf_hub_download(info.id, file.rfilename, repo_type="dataset", revision=info.sha, cache_dir=cache)
    snapshot = Path(path).parents[file.rfilename.count("/")]
    Path(receipt).write_text("/".join(snapshot.parts[-3:]) + "\n")


if __name__ == "__main__":
    sys.path = [entry for entry in sys.path if entry]
    try:
        download(*sys.argv[1:])
    except ImportError:
        sys.exit(_NOT_INSTALLED)
    except Exception as failure:  # The client's HTTP library, and so its errors, depend on its version.
        sys.exit(f"Error: {failure}")
