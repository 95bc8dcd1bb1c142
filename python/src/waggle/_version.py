"""The package's version, which must be that of the jars. Both take it from the root pom.xml."""

import re
from importlib.metadata import distributions
from pathlib import Path


def _find() -> str:
    """Looks only beside this package, since another version may be installed elsewhere on the path."""
    folder = Path(__file__).parent.parent
    for name in ("waggle-spark", "waggle-spark-client"):
        for installed in distributions(name=name, path=[str(folder)]):
            return installed.version
    pom = folder.parent.parent / "pom.xml"
    in_checkout = pom.is_file() and re.search("<revision>(.+)</revision>", pom.read_text(encoding="utf-8"))
    return in_checkout[1] if in_checkout else ""


# Empty in a copy of the package without its metadata, such as a zip file for --py-files.
__version__ = _find()
