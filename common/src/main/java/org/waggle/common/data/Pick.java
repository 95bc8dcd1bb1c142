package org.waggle.common.data;

import java.io.Serializable;

/**
 * A training item that a selector chose: one completion, or several together (a pair, a ranking).
 *
 * @param group the group
 * @param samples the item's sample indices ({@link Completion#sample}, not list positions), [1 … k]
 * @param weight multiplies the item's loss, finite
 * @param label soft label if the objective uses one, else 1
 */
public record Pick(GroupId group, int[] samples, double weight, double label) implements Serializable {
    /** Returns a training item that consists of one completion, with loss weight 1. */
    public static Pick of(GroupId group, int sample) {
        return new Pick(group, new int[] {sample}, 1, 1);
    }
}
