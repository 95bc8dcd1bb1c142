package org.waggle.gym.reward;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.CompletionVerifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.answer.AnswerTag;

/**
 * Reproduces the scoring of nine reasoning-gym tasks ("Reasoning Gym", arXiv:2505.24760), including partial credit. A
 * problem's task is {@code source_dataset} in its JSON column {@code metadata}, or else its column {@code task}.
 */
@Doc("Returns the score of the reasoning-gym verifier named in the problem's metadata, in [0, 1].")
public record ReasoningGym(
        @Default("false")
        @Doc("Whether to score only the content of the last answer tag instead of the whole completion.")
        boolean extractAnswer,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements CompletionVerifier {
    private static final GymScorer CONTAINMENT = new Containment();
    private static final Map<String, GymScorer> SCORERS = Map.of(
            "arc_1d", CONTAINMENT,
            "base_conversion", CONTAINMENT,
            "basic_arithmetic", CONTAINMENT,
            "bf", CONTAINMENT,
            "binary_matrix", new MatrixRule(),
            "calendar_arithmetic", new CalendarRule(),
            "decimal_arithmetic", new DecimalRule(),
            "fraction_simplification", new FractionRule(),
            "propositional_logic", new LogicRule());

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer", "metadata", "task");
    }

    @Override
    public double verify(Problem problem, Completion completion) {
        return score(problem, answer(completion.text()));
    }

    /**
     * Returns the score of an extracted answer, in [0, 1].
     *
     * @param answer the answer; null if none was found
     * @throws RunException if the problem's task is unknown, or required metadata is missing
     */
    public static double score(Problem problem, @Nullable String answer) {
        GymEntry entry = GymEntry.of(problem);
        GymScorer scorer = SCORERS.get(entry.task());
        if (scorer == null) {
            throw RunException.input(
                    "Unknown reasoning-gym task: %s of problem %s (known: %s)",
                    entry.task(),
                    problem.id(),
                    String.join(", ", SCORERS.keySet().stream().sorted().toList()));
        }
        return scorer.score(answer, entry);
    }

    private @Nullable String answer(String text) {
        return extractAnswer ? AnswerTag.last(text).map(PythonStrings::strip).orElse(null) : text;
    }
}
