package org.waggle.agents.reward;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.LearnedReward;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.score.reward.Unsampled;

/**
 * ONI, online intrinsic rewards from LLM feedback (arXiv:2410.23022). An annotator labels observations as helpful or
 * not while the policy trains, and a lookup table or a classifier distills the labels into h(s) in {0, 1}:
 *
 * <pre>r_t = h(s_t) / N^beta, where N counts s_t in the episode so far</pre>
 *
 * Unlabelled observations queue up, newest first. One that is seen in step t is labelled in step t + 1 at the earliest
 * and rewarded from step t + 2. This fixed delay and a budget per step replace the paper's asynchronous server, so that
 * runs are reproducible. The classifier is a {@link TextMlp} instead of a character CNN. The paper's ranking variant is
 * not implemented.
 */
@Doc("An intrinsic reward for observations that an annotator labels as helpful during training (ONI).")
public record AnnotatedBonus(
        @Default("{type: judge, model: policy, question: 'An agent observed this message. Does it show progress"
                + " towards the goal?'}")
        @Doc("Reward that labels observations, usually an LLM judge. It receives each as a completion of the goal.")
        Reward annotator,

        @Default("Complete the task.") @Doc("The agent's goal, which the annotator receives as the prompt.")
        String goal,

        @Default("0.5") @Doc("Minimum annotator score of a helpful observation.")
        double threshold,

        @Default("classification")
        @Doc("How labels become rewards: retrieval looks up the exact text; classification generalizes to"
                + " unlabelled texts.")
        Distillation distillation,

        @Default("3") @Doc("Exponent of the count within the episode that divides the reward, >= 0.")
        double beta,

        @Default("3") @Doc("Maximum number of annotations per prompt of a step, >= 1.")
        int labelsPerPrompt,

        @Default("1e-4") @Doc("Adam learning rate of the classifier, > 0.")
        double learningRate,

        @Default("32") @Doc("Classifier updates per step, each on 256 sampled labels, >= 1.")
        int updates)
        implements LearnedReward {
    private static final int BATCH = 256;
    private static final int QUEUE = 10_000;

    /** How labels become rewards. */
    public enum Distillation {
        /** The stored label of an identical observation, or 0 if there is none. */
        RETRIEVAL,
        /** 1 where a classifier's probability is above 0.5. */
        CLASSIFICATION
    }

    /**
     * The learned state of the bonus.
     *
     * @param queue unlabelled texts, newest first
     * @param classifier empty until it is trained
     */
    record State(SortedMap<String, Boolean> labels, List<String> queue, byte[] classifier) {
        static State of(byte[] bytes) {
            return bytes.length == 0
                    ? new State(new TreeMap<>(), List.of(), new byte[0])
                    : Bytes.read(bytes, State.class);
        }

        Remark metrics() {
            Map<String, List<Double>> counts = Map.of(
                    "oni/labels", List.of((double) labels.size()),
                    "oni/helpful_labels", List.of((double) Collections.frequency(labels.values(), true)),
                    "oni/queue", List.of((double) queue.size()));
            return new Remark("", "", true, Map.of(), counts);
        }
    }

    /**
     * One group's contribution to the state.
     *
     * @param attempted texts taken from the queue; a text that got no label is queued again when it is next seen
     * @param seen the group's distinct unlabelled observations
     */
    record Seen(List<String> attempted, SortedMap<String, Boolean> labels, List<String> seen) {}

    public AnnotatedBonus {
        Check.that(Double.isFinite(threshold), "threshold", threshold, "must be finite");
        Check.that(beta >= 0 && Double.isFinite(beta), "beta", beta, "must be finite and >= 0");
        Check.that(labelsPerPrompt >= 1, "labels-per-prompt", labelsPerPrompt, "must be >= 1");
        Check.positive("learning-rate", learningRate);
        Check.that(updates >= 1, "updates", updates, "must be >= 1");
    }

    @Override
    public Scores score(Group group, byte[] state, StepContext context) {
        State known = State.of(state);
        Predicate<String> isHelpful = helpful(known);
        Scores scores = Scores.ofSteps(group.completions().stream().map(episode -> {
            Map<String, Integer> counts = new HashMap<>();
            return TurnTexts.of(episode).stream()
                    .mapToDouble(text -> !text.isEmpty() && isHelpful.test(text)
                            ? Math.pow(counts.merge(text, 1, Integer::sum), -beta)
                            : 0)
                    .toArray();
        }));
        return new Scores(scores.values(), scores.steps(), Collections.nCopies(group.size(), known.metrics()));
    }

    private static Predicate<String> helpful(State state) {
        if (state.classifier().length == 0) {
            return text -> state.labels().getOrDefault(text, false);
        }
        TextMlp classifier = TextMlp.read(state.classifier());
        return text -> classifier.apply(TextFeatures.of(text))[0] > 0;
    }

    /**
     * Labels this group's slice of the queued observations, and collects the group's unlabelled observations. Each
     * group has its own slice, so the work is spread over the lanes and no text is sent to the annotator twice.
     */
    @Override
    public byte[] observe(ScoredGroup group, byte[] state, StepContext context) {
        State known = State.of(state);
        List<String> slice = known.queue().stream()
                .skip((long) group.group().id().ordinal() * labelsPerPrompt)
                .limit(labelsPerPrompt)
                .toList();
        List<String> seen = TurnTexts.of(group.group())
                .distinct()
                .filter(text -> !known.labels().containsKey(text))
                .toList();
        return Bytes.of(new Seen(slice, slice.isEmpty() ? new TreeMap<>() : labels(slice, context), seen));
    }

    private SortedMap<String, Boolean> labels(List<String> texts, StepContext context) {
        List<Completion> completions = IntStream.range(0, texts.size())
                .mapToObj(i -> Unsampled.completion(i, texts.get(i)))
                .toList();
        double[] scores = annotator
                .score(Unsampled.group(new Problem("goal", goal, "", Map.of()), completions), context)
                .values();
        SortedMap<String, Boolean> labels = new TreeMap<>();
        IntStream.range(0, texts.size())
                .filter(i -> Double.isFinite(scores[i]))
                .forEach(i -> labels.put(texts.get(i), scores[i] >= threshold));
        return labels;
    }

    @Override
    public byte[] after(byte[] state, List<byte[]> observations, StepContext context) {
        State before = State.of(state);
        List<Seen> groups = observations.stream()
                .map(bytes -> Bytes.read(bytes, Seen.class))
                .toList();
        SortedMap<String, Boolean> labels = new TreeMap<>(before.labels());
        groups.forEach(group -> labels.putAll(group.labels()));
        Set<String> queue = new LinkedHashSet<>();
        groups.forEach(group -> queue.addAll(group.seen()));
        queue.addAll(before.queue());
        groups.forEach(group -> group.attempted().forEach(queue::remove));
        boolean trains = distillation == Distillation.CLASSIFICATION && !labels.isEmpty();
        byte[] classifier = trains ? trained(before.classifier(), labels, context.seed()) : new byte[0];
        return Bytes.of(new State(labels, queue.stream().limit(QUEUE).toList(), classifier));
    }

    private byte[] trained(byte[] before, SortedMap<String, Boolean> labels, Seed seed) {
        TextMlp classifier = before.length == 0 ? TextMlp.blank(1, seed.at("classifier")) : TextMlp.read(before);
        List<Map.Entry<String, Boolean>> examples = List.copyOf(labels.entrySet());
        Map<Integer, TextMlp.Term> terms = new HashMap<>();
        for (int update = 0; update < updates; update++) {
            Seed batch = seed.at(update);
            classifier.update(
                    IntStream.range(0, BATCH)
                            .mapToObj(i -> terms.computeIfAbsent(
                                    (int) batch.at(i).below(examples.size()),
                                    index -> crossEntropy(examples.get(index))))
                            .toList(),
                    learningRate);
        }
        return classifier.bytes();
    }

    private static TextMlp.Term crossEntropy(Map.Entry<String, Boolean> example) {
        double label = example.getValue() ? 1 : 0;
        return new TextMlp.Term(TextFeatures.of(example.getKey()), logit ->
                new double[] {(1 / (1 + Math.exp(-logit[0])) - label) / BATCH});
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }
}
