package org.waggle.common.checkpoint;

import java.io.Serializable;

/**
 * One group that an optimizer update consumed. The combination of node, group, epoch and mini-batch is unique within a
 * run.
 *
 * @param node index of the policy that was updated, from 0
 * @param group the group's id
 * @param epoch pass over the step's samples, from 0
 * @param miniBatch mini-batch in that epoch, from 0
 * @param update number of the node's optimizer update, from 1
 * @param step global step of the update, from 1
 */
public record LedgerEntry(int node, String group, int epoch, int miniBatch, long update, int step)
        implements Serializable {}
