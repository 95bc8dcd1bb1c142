package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Pick;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.prompt.image.SequenceImages;

/**
 * Turns selected completions into training items with their advantages.
 *
 * @param estimators fitted to the batch of each node, [nodes]
 * @param behaviour provides the old log-probabilities and loss weights
 */
public record ItemWorker(List<Guarded<AdvantageEstimator>> estimators, BehaviourPolicy behaviour)
        implements Serializable {
    public ItemWorker {
        estimators = List.copyOf(estimators);
    }

    /**
     * Returns a group's advantages, [completions][tokens]. A dropped completion's row is empty, and all rows are if
     * dropping leaves too few completions for the estimator.
     */
    public float[][] advantages(ScoredGroup group) {
        int[] indices = group.places();
        float[][] advantages = new float[group.group().size()][0];
        if (indices.length == advantages.length
                || indices.length >= estimator(group).component().smallestGroup()) {
            float[][] estimated = estimated(group.at(indices));
            for (int i = 0; i < indices.length; i++) {
                advantages[indices[i]] = estimated[i];
            }
        }
        return advantages;
    }

    private Guarded<AdvantageEstimator> estimator(ScoredGroup group) {
        return estimators.get(group.group().id().node());
    }

    private float[][] estimated(ScoredGroup group) {
        Guarded<AdvantageEstimator> estimator = estimator(group);
        return estimator.call(
                "group " + group.group().id(), it -> checked(estimator, group.group(), it.estimate(group)));
    }

    /** Returns the advantages after checking that every token has a finite one. */
    private static float[][] checked(Guarded<?> estimator, Group group, float[][] advantages) {
        String about = "group " + group.id();
        estimator.check(
                advantages.length == group.size(),
                advantages.length + " rows for " + group.size() + " completions",
                "must be one for each",
                about);
        for (int index = 0; index < advantages.length; index++) {
            Completion completion = group.completions().get(index);
            String sample = about + ", sample " + completion.sample();
            estimator.check(
                    advantages[index].length == completion.length(),
                    advantages[index].length + " values for " + completion.length() + " tokens",
                    "must be one for each",
                    sample);
            for (float advantage : advantages[index]) {
                estimator.check(Float.isFinite(advantage), advantage, "must be finite", sample);
            }
        }
        return advantages;
    }

    /**
     * Returns whether any advantage estimator masks tokens out of the loss. The number of trained tokens is then known
     * only after the training items are built.
     */
    public boolean choosesTokens() {
        return estimators.stream().anyMatch(estimator -> estimator.component().choosesTokens());
    }

    /** Returns the group with its estimator's loss mask applied. */
    public ScoredGroup counted(ScoredGroup group) {
        Guarded<AdvantageEstimator> estimator = estimator(group);
        int[] indices = group.places();
        if (!estimator.component().choosesTokens()) {
            return group;
        }
        ScoredGroup rewarded = group.at(indices);
        boolean[][] counted = estimator.call(
                "group " + group.group().id(), it -> checked(estimator, rewarded.group(), it.counted(rewarded)));
        List<Completion> completions = new ArrayList<>(group.group().completions());
        for (int i = 0; i < indices.length; i++) {
            Completion completion = completions.get(indices[i]);
            completions.set(indices[i], completion.with(completion.trace().counting(counted[i])));
        }
        return new ScoredGroup(group.group().with(completions), group.channels(), group.rewards());
    }

    /** Returns the loss mask after checking that it has one entry per token. */
    private static boolean[][] checked(Guarded<?> estimator, Group group, boolean[][] counted) {
        int[] wanted = group.completions().stream().mapToInt(Completion::length).toArray();
        int[] said = Stream.of(counted).mapToInt(tokens -> tokens.length).toArray();
        estimator.check(
                Arrays.equals(wanted, said),
                Arrays.toString(said) + " counted tokens",
                "must be as many as the completions have, " + Arrays.toString(wanted),
                "group " + group.id());
        return counted;
    }

    /** Returns the training items for a selector's picks of one group, which share one copy of its images. */
    public List<TrainingItem> items(ScoredGroup group, List<Pick> picks, float[][] advantages) {
        Map<String, Attachment> images =
                SequenceImages.attachments(group.group().problem());
        return picks.stream().map(pick -> item(group, pick, advantages, images)).toList();
    }

    private TrainingItem item(ScoredGroup group, Pick pick, float[][] advantages, Map<String, Attachment> images) {
        List<TrainingSequence> sequences = new ArrayList<>();
        double weight = pick.weight();
        for (int sample : pick.samples()) {
            sequences.add(sequence(group, sample, advantages).with(images));
            weight *= behaviour.weight(
                    group.group().completions().get(group.group().place(sample)));
        }
        return new TrainingItem(pick.group(), pick.samples(), sequences, weight, pick.label());
    }

    private TrainingSequence sequence(ScoredGroup group, int sample, float[][] advantages) {
        int index = group.group().place(sample);
        Completion completion = group.group().completions().get(index);
        return new TrainingSequence(
                group.group().promptTokens(),
                completion.tokens(),
                behaviour.logp(completion),
                advantages[index],
                completion.trace().trained(),
                targets(group, index),
                withoutOutput(completion.attachments()));
    }

    /** Returns the attachments without the generated output, which rewards and users need but training does not. */
    private static Map<String, Attachment> withoutOutput(Map<String, Attachment> attachments) {
        Map<String, Attachment> rest = new TreeMap<>(attachments);
        rest.remove(Attachment.OUTPUT);
        return rest;
    }

    /** Returns a completion's value targets, if the estimator uses a critic. */
    private ValueTargets targets(ScoredGroup group, int index) {
        Guarded<AdvantageEstimator> estimator = estimator(group);
        if (!estimator.component().usesCritic()) {
            return ValueTargets.NONE;
        }
        ScoredGroup own = group.at(index);
        float[][] returns =
                estimator.call("group " + group.group().id(), it -> checked(estimator, own.group(), it.returns(own)));
        Completion completion = own.group().completions().get(0);
        return new ValueTargets(CriticValues.ofHead(own)[0], InitialValues.subtractedFrom(returns[0], completion));
    }
}
