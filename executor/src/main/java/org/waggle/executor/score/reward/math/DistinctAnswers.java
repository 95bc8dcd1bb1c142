package org.waggle.executor.score.reward.math;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.score.reward.answer.Characters;
import org.waggle.executor.score.reward.answer.FinalAnswer;
import org.waggle.executor.score.reward.answer.JsonReply;
import org.waggle.executor.score.reward.answer.StatedAnswer;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/**
 * Tells which completions of one problem give the same final answer. JSON is compared by value. A text stands for its
 * last number only if it or the ground truth is math, since {@code Gate 12} is not {@code Room 12}. It is not
 * thread-safe.
 */
public final class DistinctAnswers {
    /** Matches a calculation with a result, or a last sentence such as {@code The total is 12.} */
    private static final Pattern WORKED =
            Pattern.compile("[0-9a-z)}] *(?:[-+*/×÷x^]|\\\\(?:times|cdot|div)) *[\\\\$(]*[0-9][^=\\n'\"]*="
                    + "|(?:^|[.!?\\n])[^.,;\\n]* (?:is|are|equals) \\**-?\\$?[0-9][0-9.,/]*%?[*.]*$");

    private static final Pattern NUMBER_FIRST =
            Pattern.compile("^(?:about |approximately )?[-$\\\\(]*[0-9][0-9.,/]*(?:$|[^A-Za-z0-9 ]| [^A-Z])");
    private static final Pattern MATH_SIGN = Pattern.compile("[0-9\\\\]");

    private final List<Answer> seen = new ArrayList<>();
    private final boolean asksForMath;

    private sealed interface Answer {
        /** Returns the completion's text. */
        String text();

        boolean agrees(Answer other);
    }

    private record Structured(String text, JsonNode value) implements Answer {
        @Override
        public boolean agrees(Answer other) {
            return other instanceof Structured json && value.equals(Structured::compare, json.value);
        }

        private static int compare(JsonNode left, JsonNode right) {
            if (left.isNumber() && right.isNumber()) {
                return left.decimalValue().compareTo(right.decimalValue());
            }
            return left.equals(right) ? 0 : 1;
        }
    }

    private record Written(String text, MathExpression value) implements Answer {
        @Override
        public boolean agrees(Answer other) {
            return other instanceof Written written && Equivalence.agree(value, written.value);
        }
    }

    /** Uses only the kind of the problem's ground truth, if it has one, and never its value. */
    public DistinctAnswers(Problem problem) {
        asksForMath = AcceptedAnswers.of(problem.answer()).stream()
                .map(truth -> FinalAnswer.normalized(FinalAnswer.ofGroundTruth(truth)))
                .anyMatch(truth -> MATH_SIGN.matcher(truth).find() && (isMath(truth) || Latex.isWithUnit(truth)));
    }

    /** Returns the text of the first completion that gave this one's answer; empty if this one gives none. */
    public Optional<String> of(Completion completion) {
        if (completion.endsInReasoning()) {
            return Optional.empty();
        }
        return read(completion.reply()).map(answer -> {
            Optional<Answer> first =
                    seen.stream().filter(earlier -> earlier.agrees(answer)).findFirst();
            if (first.isEmpty()) {
                seen.add(answer);
            }
            return first.orElse(answer).text();
        });
    }

    private Optional<Answer> read(Completion reply) {
        // In math, [1, 2] is an interval or a vector.
        return JsonReply.of(reply.text())
                .filter(json -> json.isObject() || (json.isArray() && !asksForMath))
                .<Answer>map(json -> new Structured(reply.text(), json))
                .or(() -> Optional.of(FinalAnswer.of(reply))
                        .filter(text -> !text.isEmpty())
                        .map(text -> new Written(text, expression(text))));
    }

    private MathExpression expression(String text) {
        // The last number of a program is not its answer.
        if (text.endsWith("```")) {
            return new Words(text);
        }
        String narrowed = ChoiceLetter.narrowed(text);
        return asksForMath || isMath(narrowed)
                ? AnswerFinder.find(narrowed)
                : new Words(Characters.folded(phrase(narrowed)));
    }

    /** Returns whether a text's answer is a number or a formula, rather than words that may contain one. */
    private static boolean isMath(String text) {
        String phrase = phrase(text);
        boolean isAnnounced = !phrase.equals(Latex.withoutStop(text));
        return AnswerFinder.isMarked(text)
                || AnswerFinder.bare(phrase).isPresent()
                || (isAnnounced && NUMBER_FIRST.matcher(phrase).find())
                || WORKED.matcher(isAnnounced ? phrase : text).find()
                || !Formulas.in(phrase).isEmpty();
    }

    /** Returns the words that a text announces as its answer, or else all of it. */
    private static String phrase(String text) {
        return StatedAnswer.last(text).isPresent() ? Announcement.words(text) : Latex.withoutStop(text);
    }
}
