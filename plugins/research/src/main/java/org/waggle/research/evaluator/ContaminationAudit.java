package org.waggle.research.evaluator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.executor.score.evaluator.ChannelEvaluator;
import org.waggle.executor.score.evaluator.Greedy;

/**
 * Detects test set contamination by greedily continuing a prefix of each question. A model that has memorized the
 * question reproduces the rest ({@code exact-match}, {@code rouge-l}), and answers it from the prefix alone
 * ({@code pass@1}).
 *
 * <p>Paper: "Reasoning or Memorization?" (arXiv:2507.10532), which uses prefix fractions of 0.4, 0.6 and 0.8. For the
 * comparison, a completion is truncated to the length of the rest of the question.
 */
@Doc("Detects test set contamination by letting the model continue a prefix of each held-out prompt.")
public record ContaminationAudit(
        @Default("100") @Doc("Maximum number of held-out examples to evaluate, from the start of the set.")
        int problems,

        @Default("0.6")
        @Doc("Prefix length as a fraction of the prompt's words (characters if it has no spaces), in (0, 1).")
        double share,

        @Auto(Choice.REWARD) @Doc("Reward channel that scores the answer.")
        String channel,

        @Default("1") @Doc("Minimum score of a correct answer.")
        double threshold,

        @Default("512")
        @Doc("Maximum completion length in tokens, >= 1. The default is capped at half the model's context length.")
        int maxTokens,

        @Default("[]") @Doc("Stop strings. The completion is cut before the first match.")
        List<String> stop)
        implements ChannelEvaluator {
    private static final String EXACT = "exact-match";
    private static final String ROUGE = "rouge-l";
    private static final String REST = "rest of the question";

    public ContaminationAudit {
        new Greedy(problems, channel, threshold, maxTokens, stop);
        Check.that(share > 0 && share < 1, "share", share, "must be in (0, 1)");
        stop = List.copyOf(stop);
    }

    /** Returns the evaluator that grades the answers. */
    private Greedy greedy() {
        return new Greedy(problems, channel, threshold, maxTokens, stop);
    }

    @Override
    public int samples() {
        return greedy().samples();
    }

    @Override
    public SamplingSettings sampling() {
        return greedy().sampling();
    }

    @Override
    public Problem asked(Problem problem) {
        if (!problem.chat().isEmpty()) {
            throw RunException.input(
                    "Cannot audit problem %s: it is a conversation (must be plain text, so that the model"
                            + " can continue a prefix)",
                    problem.id());
        }
        SplitQuestion cut = SplitQuestion.of(problem.prompt(), share);
        Map<String, String> extra = new HashMap<>(problem.extra());
        extra.put(REST, cut.rest());
        return new Problem(problem.id(), cut.beginning(), problem.answer(), extra);
    }

    @Override
    public SortedSet<String> metrics() {
        return new TreeSet<>(List.of(EXACT, Greedy.PASS, ROUGE));
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        Problem asked = group.group().problem();
        SplitQuestion cut = new SplitQuestion(asked.prompt(), asked.extra().getOrDefault(REST, ""));
        SortedMap<String, Double> measured = greedy().measure(group);
        measured.keySet().retainAll(metrics());
        if (!cut.rest().isBlank()) {
            SplitQuestion.Similarity likeness =
                    cut.likeness(group.group().completions().get(0).text());
            measured.put(EXACT, likeness.isExact() ? 1.0 : 0.0);
            measured.put(ROUGE, likeness.rougeL());
        }
        return measured;
    }
}
