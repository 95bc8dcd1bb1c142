"""Generates rows of each of TRL's dataset types."""

from hypothesis import strategies as st

from support.cli import Row

# No word starts with "<": without merges, TRL would take it for the start of a generation prompt's "<think>".
_WORDS = st.sampled_from(["ice", "floats", "Größe", "水", "🙂", "12", "a\nb", '"q"', "it's", "x < y", "{z}", "\\n", "a<b>"])
TEXTS = st.lists(_WORDS, min_size=1, max_size=4).map(" ".join)
# Json() features keep ten decimal places, and take a string that is valid JSON for what it spells.
_SCALARS = st.sampled_from([None, True, 0, 2, -7, 1690876800, 2.0, 0.5, "2025-08-01", "two words", "é"])
_KEYS = st.sampled_from(["id", "factor", "time", "ID"])
VALUES = st.one_of(_SCALARS, st.lists(_SCALARS, max_size=2), st.dictionaries(_KEYS, _SCALARS, max_size=2))
_ARGUMENTS = st.dictionaries(_KEYS, VALUES, min_size=1, max_size=3)
_EXTRA = st.fixed_dictionaries({}, optional={"source": VALUES, "meta": _ARGUMENTS})


def message(role: str, content: str) -> Row:
    return {"role": role, "content": content}


def _tool(name: str, arguments: Row) -> Row:
    properties = {key: {"type": "string", "description": key} for key in arguments}
    # A null that the schema forbids counts as one that Arrow has added.
    properties |= {key: properties[key] | {"nullable": True} for key, value in arguments.items() if value is None}
    parameters = {"type": "object", "properties": properties, "required": list(arguments)[:1]}
    return {"type": "function", "function": {"name": name, "description": "Does it.", "parameters": parameters}}


@st.composite
def _prompts(draw: st.DrawFn) -> list[Row]:
    system = [message("system", text) for text in draw(st.lists(TEXTS, max_size=1))]
    history = [message(role, draw(TEXTS)) for role in ("user", "assistant") * draw(st.integers(0, 2))]
    return [*system, *history, message("user", draw(TEXTS))]


@st.composite
def _tool_use(draw: st.DrawFn) -> Row:
    name, arguments = draw(st.sampled_from(["scale", "order"])), draw(_ARGUMENTS)
    call = {"id": "call00001", "type": "function", "function": {"name": name, "arguments": arguments}}
    messages = [message("user", draw(TEXTS)), message("assistant", "") | {"tool_calls": [call]}]
    if draw(st.booleans()):
        messages += [message("tool", draw(TEXTS)) | {"tool_call_id": "call00001"}, message("assistant", draw(TEXTS))]
    return {"messages": messages, "tools": [_tool(name, arguments)]}


_REPLIES = TEXTS.map(lambda text: [message("assistant", text)])
_BETTER = TEXTS.map(lambda text: [message("assistant", f"Yes {text}")])
_WORSE = TEXTS.map(lambda text: [message("assistant", f"No {text}")])
_CHAT_PAIRS = st.fixed_dictionaries({"prompt": _prompts(), "chosen": _BETTER, "rejected": _WORSE})
_TEXT_PAIRS = st.fixed_dictionaries(
    {"prompt": TEXTS, "chosen": TEXTS.map(" Yes {}".format), "rejected": TEXTS.map(" No {}".format)}
)


def _implicit(pair: Row) -> Row:
    return {side: pair["prompt"] + pair[side] for side in ("chosen", "rejected")}


CONVERSATIONAL = {
    "messages": st.builds(lambda prompt, reply: {"messages": prompt + reply}, _prompts(), _REPLIES),
    "tools": _tool_use(),
    "prompt-only": st.fixed_dictionaries({"prompt": _prompts()}),
    "prompt-completion": st.fixed_dictionaries({"prompt": _prompts(), "completion": _REPLIES}),
    "unpaired": st.fixed_dictionaries({"prompt": _prompts(), "completion": _REPLIES, "label": st.just(True)}),
    "preference": _CHAT_PAIRS,
    "implicit": _CHAT_PAIRS.map(_implicit),
}
STANDARD = {
    "text": st.fixed_dictionaries({"text": TEXTS}),
    "prompt-only": st.fixed_dictionaries({"prompt": TEXTS}),
    "prompt-completion": st.fixed_dictionaries({"prompt": TEXTS, "completion": TEXTS}),
    "preference": _TEXT_PAIRS,
    "implicit": _TEXT_PAIRS.map(_implicit),
}
PREFILLS = st.builds(
    lambda prompt, text, end: {"prompt": [*prompt, message("assistant", text + end)]},
    _prompts(),
    TEXTS,
    st.sampled_from(["", " "]),
)


def rows(kind: st.SearchStrategy[Row], count: int) -> st.SearchStrategy[list[Row]]:
    """Returns different rows of one type, some with extra columns."""
    return st.lists(st.builds(lambda row, extra: row | extra, kind, _EXTRA), min_size=count, max_size=count, unique_by=str)


def tables(kinds: dict[str, st.SearchStrategy[Row]], count: int) -> st.SearchStrategy[dict[str, list[Row]]]:
    return st.fixed_dictionaries({name: rows(kind, count) for name, kind in kinds.items()})
