"""Writes training_args.bin, which transformers saves beside every model."""

from __future__ import annotations

import pickle
import types
import zipfile
from typing import Any

from waggle.trl import _shared_fields
from waggle.trl._folder import Folder


def write(folder: Folder, args: Any) -> None:
    """Saves a config's fields, without secrets, as torch.save would. PyTorch is not needed.

    They are plain values in a SimpleNamespace, so that loading needs neither this package nor the script's classes.
    """
    values = types.SimpleNamespace(**_shared_fields.of(args))
    with folder.adding() as local, zipfile.ZipFile(local / "training_args.bin", "w") as archive:
        archive.writestr("training_args/data.pkl", pickle.dumps(values, protocol=2))
        archive.writestr("training_args/version", "3\n")
