package org.waggle.executor.score.reward.judge;

import org.waggle.common.data.Seed;

/**
 * One response of an LLM judge.
 *
 * @param ballot the completions that it is about
 * @param prompt the judge's prompt
 * @param reply the response
 * @param line the format of its verdict
 */
public record Vote(Ballot ballot, String prompt, GenerationResponse reply, VerdictLine line) {
    /** Returns the seed of the request that produced this vote. */
    public Seed seed() {
        return ballot.seed();
    }

    /** Returns whether its verdict can be parsed. */
    public boolean isReadable() {
        return line.scores(reply).isPresent();
    }
}
