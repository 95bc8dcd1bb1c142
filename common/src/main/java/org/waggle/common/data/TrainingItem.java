package org.waggle.common.data;

import java.util.List;

/**
 * The unit of input to an objective: one sequence, or several that are compared (a pair, a ranking).
 *
 * @param group group that it comes from
 * @param samples sample indices, [sequences]
 * @param sequences [sequences]
 * @param weight multiplies the item's loss
 * @param label soft label if the objective uses one, else 1
 * @param margin by how much the first sequence of a pair should outscore the second; 0 if the data has no margin
 */
public record TrainingItem(
        GroupId group, int[] samples, List<TrainingSequence> sequences, double weight, double label, double margin) {

    public TrainingItem {
        sequences = List.copyOf(sequences);
    }

    /** An item without a margin. */
    public TrainingItem(GroupId group, int[] samples, List<TrainingSequence> sequences, double weight, double label) {
        this(group, samples, sequences, weight, label, 0);
    }

    /** Number of tokens of all sequences that count in the loss. */
    public int trainedTokens() {
        return sequences.stream().mapToInt(TrainingSequence::trainedTokens).sum();
    }

    /** Returns the total size of the sequences' attachments in bytes. */
    public long attachedBytes() {
        return sequences.stream()
                .mapToLong(sequence -> Attachment.size(sequence.attachments()))
                .sum();
    }
}
