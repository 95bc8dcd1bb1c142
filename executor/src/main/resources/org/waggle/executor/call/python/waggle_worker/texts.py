"""Strings that notice when a function takes them for a conversation's list of messages.

Nothing in a signature tells `len(text)` from `messages[0]["content"]`, but only the latter looks up a key in a character.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, NoReturn

AS_MESSAGES = "as messages"
PAST_THE_END = "past the end"
# How the current call has read its texts. It is recorded, because the function may catch the exception.
READS: set[str] = set()


class Character(str):
    """A character of a Text, where a list would have a message."""

    __slots__ = ()

    def __getitem__(self, key: Any) -> str:
        return self.get(key) if isinstance(key, str) else super().__getitem__(key)

    def get(self, *arguments: Any) -> NoReturn:
        READS.add(AS_MESSAGES)
        raise TypeError("a character is not a message")

    def __reduce__(self) -> tuple[Any, ...]:
        return str, (str(self),)


class Text(str):
    """A prompt or a completion of a conversation. It is pickled as a plain string, since other processes lack this module."""

    __slots__ = ()

    def __getitem__(self, key: Any) -> str:
        if not isinstance(key, int):
            return super().__getitem__(key)
        if self or key not in (0, -1):
            return Character(super().__getitem__(key))
        # An empty completion is a message too, so what happens to this character still has to be seen.
        READS.add(PAST_THE_END)
        return Character()

    def __iter__(self) -> Iterator[str]:
        return map(Character, super().__iter__())

    def __reduce__(self) -> tuple[Any, ...]:
        return str, (str(self),)
