"""Prints the size of a download. HubDownloader runs this file to make room in a limited cache."""

# Anything else is imported later, once the script has taken the working directory off the path.
import sys

_NOT_INSTALLED = 99


def missing_bytes(repository: str, commit: str, snapshot: str, *patterns: str) -> int:
    """Returns the size of the matching files that a snapshot's folder lacks. A mirror's listing may have no sizes."""
    from fnmatch import fnmatch
    from pathlib import Path

    from huggingface_hub import get_hf_file_metadata, hf_hub_url, model_info

    return sum(
        file.size or get_hf_file_metadata(hf_hub_url(repository, file.rfilename, revision=commit)).size or 0
        for file in model_info(repository, revision=commit, files_metadata=True).siblings or []
        if any(fnmatch(file.rfilename, pattern) for pattern in patterns) and not Path(snapshot, file.rfilename).exists()
    )


if __name__ == "__main__":
    sys.path = [entry for entry in sys.path if entry]
    try:
        print(f"bytes: {missing_bytes(*sys.argv[1:])}")
    except ImportError:
        sys.exit(_NOT_INSTALLED)
    except Exception as failure:  # The client's HTTP library, and so its errors, depend on its version.
        sys.exit(f"Error: {failure}")
