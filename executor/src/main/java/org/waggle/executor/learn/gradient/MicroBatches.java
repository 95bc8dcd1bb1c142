package org.waggle.executor.learn.gradient;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.Check;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.SequenceCost;

/**
 * Splits training items into micro-batches of one forward and backward pass each.
 *
 * <p>Adjacent items with the same prompt form a family. Families are stably sorted by their longest sequence, to reduce
 * padding in attention. Their items are then packed greedily up to the token limit, counting the shared cost once per
 * family and micro-batch, plus each sequence's own. Items are never split; one that exceeds the limit gets its own
 * micro-batch.
 *
 * <p>On a GPU the {@link PaddedSize} must stay within the limit too.
 *
 * @param tokens maximum computed tokens per micro-batch, at least 1
 * @param cost the policy's cost of a sequence
 */
public record MicroBatches(int tokens, Function<TrainingSequence, SequenceCost> cost) {
    private static final GroupId ALONE = new GroupId(1, 0, 0);

    public MicroBatches {
        Check.that(tokens >= 1, "micro-batch-tokens", tokens, "must be >= 1");
    }

    /**
     * Splits the items into micro-batches, starting with the prompts whose sequences are shortest. The result depends
     * only on the items and their order.
     */
    public List<List<TrainingItem>> split(List<TrainingItem> items) {
        List<List<TrainingItem>> batches = new ArrayList<>();
        List<TrainingItem> batch = new ArrayList<>();
        long computed = 0;
        PaddedSize padded = new PaddedSize();
        for (List<TrainingItem> family : families(items)) {
            int prompt = cost.apply(family.get(0).sequences().get(0)).shared();
            boolean computesPrompt = true;
            for (TrainingItem item : family) {
                long more = completions(item) + (computesPrompt ? prompt : 0);
                addRows(padded, item);
                if (!batch.isEmpty() && (computed + more > tokens || padded.tokens() > tokens)) {
                    batches.add(List.copyOf(batch));
                    batch.clear();
                    computed = 0;
                    more = completions(item) + prompt;
                    padded = new PaddedSize();
                    addRows(padded, item);
                }
                batch.add(item);
                computed += more;
                computesPrompt = false;
            }
        }
        if (!batch.isEmpty()) {
            batches.add(List.copyOf(batch));
        }
        return batches;
    }

    /** Splits sequences for scoring. Each becomes an item whose sample number is its index in the list. */
    List<List<TrainingItem>> splitEach(List<TrainingSequence> sequences) {
        return split(IntStream.range(0, sequences.size())
                .mapToObj(index -> new TrainingItem(ALONE, new int[] {index}, List.of(sequences.get(index)), 1, 1))
                .toList());
    }

    /**
     * Passes each micro-batch of {@link #splitEach} to work that scores it with a policy. If that policy is divided
     * among GPUs, several calls run at once.
     */
    static void forEach(
            int tokens, Policy policy, List<TrainingSequence> sequences, Consumer<List<TrainingItem>> work) {
        List<List<TrainingItem>> batches = new MicroBatches(tokens, policy::cost).splitEach(sequences);
        Pipeline.run(policy.parts(), batches, (batch, turn) -> work.accept(batch));
    }

    private void addRows(PaddedSize padded, TrainingItem item) {
        item.sequences().forEach(sequence -> padded.add(sequence.promptTokens(), cost.apply(sequence)));
    }

    private static List<List<TrainingItem>> families(List<TrainingItem> items) {
        List<List<TrainingItem>> families = new ArrayList<>();
        int[] prompt = null;
        for (TrainingItem item : items) {
            if (!Arrays.equals(prompt, prompt(item))) {
                families.add(new ArrayList<>());
            }
            families.get(families.size() - 1).add(item);
            prompt = prompt(item);
        }
        families.sort(Comparator.comparingInt(MicroBatches::longest));
        return families;
    }

    private static int[] prompt(TrainingItem item) {
        return item.sequences().get(0).promptTokens();
    }

    /** Returns an item's cost without its first prompt. A later prompt counts unless it repeats the one before it. */
    private long completions(TrainingItem item) {
        long sum = 0;
        int[] prompt = prompt(item);
        for (TrainingSequence sequence : item.sequences()) {
            SequenceCost its = cost.apply(sequence);
            sum += its.own() + (Arrays.equals(prompt, sequence.promptTokens()) ? 0 : its.shared());
            prompt = sequence.promptTokens();
        }
        return sum;
    }

    private static int longest(List<TrainingItem> family) {
        return family.stream()
                .flatMap(item -> item.sequences().stream())
                .mapToInt(TrainingSequence::totalLength)
                .max()
                .orElse(0);
    }
}
