package org.waggle.executor.evaluator;

import java.util.Collection;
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
import org.waggle.common.spi.Evaluator;

/**
 * Whether a model knows the problems that it is measured on. It gets the beginning of each question and goes on with
 * the most likely tokens: who has read the question before writes its rest ({@code exact-match}, {@code rouge-l}), and
 * answers what it was never asked ({@code pass@1}).
 *
 * <p>Paper: "Reasoning or Memorization?" (arXiv:2507.10532), which takes shares of 0.4, 0.6 and 0.8. A completion is
 * compared as far as the rest of the question goes.
 */
@Doc("Whether a model has read the held-out problems before: it gets the beginning of each question and continues it.")
public record ContaminationAudit(
        @Default("100") @Doc("Most held-out problems that are taken, from the first.")
        int problems,

        @Default("0.6")
        @Doc("Share of a question's words that the model gets, in (0, 1); characters where it has no spaces.")
        double share,

        @Auto(Choice.REWARD) @Doc("Reward channel that judges the answer.")
        String channel,

        @Default("1") @Doc("An answer is correct if the channel scores it at least this high.")
        double threshold,

        @Default("512") @Doc("Largest number of tokens of a completion, at least 1.")
        int maxTokens,

        @Default("[]") @Doc("Texts that end a completion, which is cut before the first of them.")
        List<String> stop)
        implements Evaluator {
    private static final String EXACT = "exact-match";
    private static final String ROUGE = "rouge-l";
    private static final String REST = "rest of the question";

    /** Checks every range. */
    public ContaminationAudit {
        new Greedy(problems, channel, threshold, maxTokens, stop);
        Check.that(share > 0 && share < 1, "share", share, "must be in (0, 1)");
        stop = List.copyOf(stop);
    }

    /** What judges the answers. */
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
                    "Cannot audit problem %s: it is a conversation (must be text, whose beginning a model can continue)",
                    problem.id());
        }
        CutQuestion cut = CutQuestion.of(problem.prompt(), share);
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
        CutQuestion cut = new CutQuestion(asked.prompt(), asked.extra().getOrDefault(REST, ""));
        SortedMap<String, Double> measured = greedy().measure(group);
        measured.keySet().retainAll(metrics());
        if (!cut.rest().isBlank()) {
            CutQuestion.Likeness likeness =
                    cut.likeness(group.group().completions().get(0).text());
            measured.put(EXACT, likeness.isExact() ? 1.0 : 0.0);
            measured.put(ROUGE, likeness.rougeL());
        }
        return measured;
    }

    @Override
    public boolean readsChannel(String name) {
        return name.equals(channel);
    }

    @Override
    public String objection(Collection<String> channels) {
        return greedy().objection(channels);
    }
}
