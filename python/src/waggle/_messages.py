"""What the JVM needs to know to write its messages in the words of a script."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from typing import Any

# Starts an override's label, so that messages can name the keyword that it came from.
KEYWORD = "--keyword:"


@dataclass(frozen=True)
class Interface:
    """The names that a script can use.

    Attributes:
        keywords: The keywords of its estimator, or the fields of its config.
        settings: The keyword that takes any other recipe key.
        resuming: The call that resumes a run, unless that is waggle.resume.
    """

    keywords: Collection[str]
    settings: str = "settings"
    resuming: str | None = None

    def wording(self) -> dict[str, Any]:
        """Returns the JVM's KeywordNames."""
        return {"keywords": list(self.keywords), "settings": self.settings, "resuming": self.resuming}
