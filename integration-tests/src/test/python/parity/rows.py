"""The rows that both sides train on, in TRL's dataset types."""

from itertools import cycle

from support.cli import Row


def _prompt(*turns: str, system: str = "") -> list[Row]:
    messages = [{"role": role, "content": text} for role, text in zip(cycle(("user", "assistant")), turns)]
    return [{"role": "system", "content": system}, *messages] if system else messages


def _pair(prompt: list[Row], chosen: str, rejected: str) -> Row:
    return {
        "prompt": prompt,
        "chosen": [{"role": "assistant", "content": chosen}],
        "rejected": [{"role": "assistant", "content": rejected}],
    }


PREFERENCES = [
    _pair(_prompt("Name a bird.", "A wren.", "And a larger one?", system="Be brief."), "A heron.", "A herring, I believe."),
    _pair(
        _prompt("Greet me.", "Bonjour !", "Offer me coffee.", "Un café ? ☕", "Now leave.", system="Reply in French."),
        "À bientôt.",
        "Goodbye.",
    ),
    # Some templates add a system message of their own.
    _pair(_prompt("What is 12 + 30?"), "10 + 30 = 40\n40 + 2 = 42", "41"),
    # Llama 3's template trims messages, and Qwen3's rewrites reasoning.
    _pair(_prompt(" Is 9 prime? ", system="Think first."), "<think>9 = 3 * 3</think>No, it is not.", "Yes, it is. "),
]
CONVERSATIONS = [{"messages": row["prompt"] + row["chosen"]} for row in PREFERENCES]
COMPLETIONS = [{"prompt": row["prompt"], "completion": row["chosen"]} for row in PREFERENCES]
CHATS = [row["prompt"] + row[side] for row in PREFERENCES for side in ("chosen", "rejected")]
CORPUS = [text for chat in CHATS for message in chat for text in message.values()]
