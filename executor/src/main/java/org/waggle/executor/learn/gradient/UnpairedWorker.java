package org.waggle.executor.learn.gradient;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.LabelWorker.Labelled;
import org.waggle.executor.learn.objective.UnpairedObjective;
import org.waggle.executor.prompt.Prompts;

/**
 * Turns a task's desirable and undesirable completions into the items of an {@link UnpairedObjective}. As in TRL, a
 * prompt's mismatched completion is that of the previous problem of its item, and the first prompt gets the last one's.
 *
 * @param maxTokens the most tokens of a prompt with a completion; mismatched completions are cut to fit
 */
public record UnpairedWorker(Guarded<Task> task, Seed runSeed, int maxTokens, UnpairedObjective objective)
        implements ItemMaker {
    @Override
    public TrainingItem item(Prompts prompts, GroupId id, long index) {
        Labelled labelled = Labelled.of(task, runSeed, index);
        TrainingSequence own = new CompletionEncoder(prompts)
                .unpaired(labelled.problem(), labelled.reply().text());
        if (own.promptTokens().length == 0 || own.totalLength() > maxTokens) {
            throw RunException.input(
                    "Invalid completion: %d + %d tokens of problem %s (must have a prompt, and fit in %d tokens)",
                    own.promptTokens().length,
                    own.tokens().length,
                    labelled.problem().id(),
                    maxTokens);
        }
        float[] labels = new float[own.tokens().length];
        Arrays.fill(labels, (float) label(labelled.reply()));
        TrainingSequence sequence = new TrainingSequence(
                        own.promptTokens(), own.tokens(), own.oldLogp(), labels, own.trained())
                .with(own.attachments());
        return new TrainingItem(id, new int[] {0}, List.of(sequence), 1, 1);
    }

    /**
     * Returns how desirable a completion is, from 0 to 1.
     *
     * @throws RunException if it has a label for each step instead
     */
    public static double label(LabelledReply reply) {
        if (reply.labels().length != 1) {
            throw RunException.input(
                    "Invalid labels: %d (must be one, for the whole completion; labels of steps train a verifier)",
                    reply.labels().length);
        }
        return reply.labels()[0];
    }

    @Override
    public int problemsPerItem() {
        return objective.completionsPerItem();
    }

    @Override
    public List<TrainingItem> joined(List<TrainingItem> problems) {
        List<TrainingItem> items = new ArrayList<>();
        for (int from = 0; from < problems.size(); from += problemsPerItem()) {
            items.add(item(problems.subList(from, from + Math.min(problems.size() - from, problemsPerItem()))));
        }
        return items;
    }

    /** A mismatched completion follows its prompt's own, so that the prompt is computed once. */
    private TrainingItem item(List<TrainingItem> problems) {
        List<TrainingSequence> sequences = new ArrayList<>();
        TrainingSequence previous =
                problems.get(problems.size() - 1).sequences().get(0);
        for (TrainingItem problem : problems) {
            TrainingSequence own = problem.sequences().get(0);
            sequences.add(own);
            if (objective.readsMismatched()) {
                sequences.add(mismatched(own.promptTokens(), previous).with(own.attachments()));
            }
            previous = own;
        }
        return new TrainingItem(
                problems.get(0).group(), IntStream.range(0, sequences.size()).toArray(), sequences, 1, 1);
    }

    private TrainingSequence mismatched(int[] prompt, TrainingSequence other) {
        int length = Math.min(other.tokens().length, maxTokens - prompt.length);
        float[] counted = new float[length];
        for (int token = 0; token < length; token++) {
            counted[token] = other.trained()[token] ? 1 : 0;
        }
        return new TrainingSequence(
                prompt, Arrays.copyOf(other.tokens(), length), new float[length], counted, new boolean[length]);
    }
}
