package org.waggle.executor.reward.judge;

/**
 * One response of an LLM judge.
 *
 * @param ballot the completions that it is about
 * @param prompt the judge's prompt
 * @param reply the response
 * @param line the format of its verdict
 */
record Vote(Ballot ballot, String prompt, GenerationResponse reply, VerdictLine line) {
    boolean isReadable() {
        return line.scores(reply).isPresent();
    }
}
