"""`waggle curate` with verified pairs. Its retrieval is compared with scikit-learn's."""

import json
import random
import re

import pytest
from sklearn.feature_extraction.text import TfidfVectorizer

from support.chat_server import chat_server
from support.cli import SPARK, from_jsonl, to_jsonl


def pair(prompt, strength):
    """Returns a pair to which the reward gives this margin, and the gold reward its opposite."""
    return {"prompt": prompt, "chosen": str(strength), "rejected": "0.0"}


def flipped(row):
    return row | {"chosen": row["rejected"], "rejected": row["chosen"]}


@pytest.fixture
def curate(waggle, tmp_path):
    """Runs the command, and returns its exit code, its output and the kept rows."""

    def run(name, rows, *options, verified=None):
        (tmp_path / "pairs.jsonl").write_text(to_jsonl(rows))
        arguments = ["curate", str(tmp_path / "pairs.jsonl"), f"--out={tmp_path / name}", *SPARK, *options]
        for option, sign in (("reward", ""), ("gold", "-")):
            file = tmp_path / f"{option}.py"
            file.write_text(f"def reward(completions):\n    return [{sign}float(text) for text in completions]\n")
            arguments.append(f"--{option}={{type: python, file: '{file}'}}")
        if verified is not None:
            (tmp_path / "verified.jsonl").write_text(to_jsonl(verified))
            arguments.append(f"--verified={tmp_path}/verified.jsonl")
        code, out, err = waggle.execute(arguments, b"")
        return code, out + err, from_jsonl("".join(part.read_text() for part in sorted(tmp_path.glob(f"{name}/kept/*.jsonl"))))

    return run


def test_judges_see_more_of_the_nearest_verified_pairs_where_the_reward_is_less_sure(curate):
    draw = random.Random(1)
    words = ["Ölpreis", "ölpreis", "{prompt}", "it's", "7", *(f"word{n}" for n in range(20))]
    texts = [" ".join(draw.choices(words, k=draw.randint(4, 12))) for _ in range(46)]
    examples = {-3: 8, 0.1: 4, 1: 3, 1.5: 2, 3: 1, 900: 1}
    known, new = texts[:40], dict(zip(texts[40:], examples, strict=True))
    seen = []

    def judge(text, _):
        seen.append(text)
        return "yes, no" if "Reply 1:\n0.0" in text else "no, yes"

    with chat_server(judge) as url:
        members = [{"type": "judge", "server": url, "model": name, "question": "Good?", "compares": True} for name in "ab"]
        option = "--judge=" + json.dumps({"type": "ensemble", "members": members})
        code, output, kept = curate(
            "out", [pair(*each) for each in new.items()], option, verified=[pair(text, 5) for text in known]
        )

    assert code == 0, output
    assert [row["curation"]["reason"] for row in kept] == ["gold and the judge contradict the label"] * 5
    assert len(seen) == 2 * len(new)
    index = TfidfVectorizer(token_pattern=r"\w+").fit(known)
    for text in seen:
        *shown, prompt = re.findall(r"Problem:\n(.*)", text)
        similarities = (index.transform([prompt]) @ index.transform(known).T).toarray()[0]
        assert shown == [known[i] for i in similarities.argsort()[-examples[new[prompt]] :]]
        assert text.count("Better reply:\n5\nWorse reply:\n0.0") == len(shown)


def test_reviewed_pairs_keep_their_new_labels_and_the_next_round_asks_for_others(curate, tmp_path):
    rows = [pair(f"Question {n}", strength) | {"id": n} for n, strength in enumerate([2, -3, -1, 0.5, -2])]

    code, output, _ = curate("first", rows, "--review=2")

    assert code == 0, output
    review = from_jsonl((tmp_path / "first/review.jsonl").read_text())
    assert review == [rows[2], rows[4]]

    code, output, kept = curate("second", rows, "--review=2", verified=[flipped(review[0]), review[1], review[1]])

    assert code == 0, output
    assert [row.pop("curation") for row in kept] == [
        {"action": action, "reason": "the pair is verified"} for action in ("flipped", "kept")
    ]
    assert kept == [flipped(rows[2]), rows[4]]
    assert from_jsonl((tmp_path / "second/review.jsonl").read_text()) == [rows[1]]
    assert "Verified pairs: 2. Rows skipped as invalid, tied, empty or repeated: 1." in output


@pytest.mark.parametrize(
    ("verified", "message"),
    [
        ([pair("Why?", 1), flipped(pair("Why?", 1))], "opposite labels to a pair whose prompt ends in 'Why?'"),
        ([pair("Why?", 1), {"prompt": "How?", "chosen": "1"}], "verified.jsonl line 2"),
        ([{"prompt": "Why?", "completion": "1"}], "must have the columns chosen and rejected"),
    ],
)
def test_invalid_verified_pairs_are_refused_before_anything_is_written(verified, message, curate, tmp_path):
    code, output, _ = curate("out", [pair("Question", 1)], verified=verified)

    assert code == 2
    assert message in output
    assert not (tmp_path / "out").exists()
