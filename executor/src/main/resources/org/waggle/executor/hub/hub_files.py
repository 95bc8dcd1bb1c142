"""Downloads known files of one commit, unless the Hub is out of reach. HubDownloader runs this file on executors."""

# Anything else is imported later, once the script has taken the working directory off the path.
import sys

_NOT_INSTALLED = 99


def download(repository: str, commit: str, cache: str, *files: str) -> None:
    """Downloads the files in order. It lists nothing, because the Hub allows far fewer requests to its API than for files."""
    import os
    import threading

    from huggingface_hub import constants, get_hf_file_metadata, hf_hub_download, hf_hub_url

    seconds = constants.HF_HUB_ETAG_TIMEOUT

    def give_up() -> None:
        print(f"Error: no response within {seconds} s", file=sys.stderr, flush=True)
        os._exit(1)

    # A download would retry for minutes. The client's own timeout applies to each of the host's addresses, and not to DNS.
    deadline = threading.Timer(seconds, give_up)
    deadline.start()
    try:
        get_hf_file_metadata(hf_hub_url(repository, files[0], revision=commit), timeout=None)
    finally:
        deadline.cancel()
    for file in files:
        hf_hub_download(repository, file, revision=commit, cache_dir=cache)


if __name__ == "__main__":
    sys.path = [entry for entry in sys.path if entry]
    try:
        download(*sys.argv[1:])
    except ImportError:
        sys.exit(_NOT_INSTALLED)
    except Exception as failure:  # The client's HTTP library, and so its errors, depend on its version.
        sys.exit(f"Error: {failure}")
