package org.waggle.executor.score.reward.math;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Completion;
import org.waggle.executor.score.reward.answer.FinalAnswer;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/** Tells which completions of one problem give the same final answer. It is not thread-safe. */
public final class DistinctAnswers {
    private final Map<String, MathExpression> seen = new LinkedHashMap<>();

    /** Returns the text of the first completion that gave this one's answer; empty if this one gives none. */
    public Optional<String> of(Completion completion) {
        String text = completion.endsInReasoning() ? "" : FinalAnswer.of(completion.reply());
        if (text.isEmpty()) {
            return Optional.empty();
        }
        // The last number of a program is not its answer.
        MathExpression answer = text.endsWith("```") ? new Words(text) : AnswerFinder.find(ChoiceLetter.narrowed(text));
        Optional<String> first = seen.entrySet().stream()
                .filter(earlier -> Equivalence.agree(earlier.getValue(), answer))
                .map(Map.Entry::getKey)
                .findFirst();
        if (first.isEmpty()) {
            seen.put(text, answer);
        }
        return first.or(() -> Optional.of(text));
    }
}
