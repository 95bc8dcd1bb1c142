package org.waggle.executor.rollout.sampler;

import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession;

/** The state of one assistant turn while it is being sampled in a slot of the decoding batch. */
final class LiveTurn {
    private final GeneratorLoop.Turn turn;
    private final SampledTokens tokens;

    LiveTurn(GeneratorLoop.Turn turn, DecodingSession session) {
        this.turn = turn;
        this.tokens = new SampledTokens(new StopRule(turn.settings(), session::ends, session::text));
    }

    SamplingSettings settings() {
        return turn.settings();
    }

    /** Returns whether one decoding step can serve both turns; their length limits and stop strings may differ. */
    boolean samplesLike(LiveTurn other) {
        SamplingSettings own = settings();
        SamplingSettings theirs = other.settings();
        return own.temperature() == theirs.temperature()
                && own.topK() == theirs.topK()
                && own.topP() == theirs.topP()
                && own.minP() == theirs.minP()
                && own.minTokens() == theirs.minTokens();
    }

    float uniform() {
        return tokens.uniform(turn.seed());
    }

    void append(DecodingSession.Draw draw, int row) {
        tokens.append(draw, row);
    }

    boolean isFinished() {
        return tokens.isFinished();
    }

    void deliver() {
        turn.then().accept(tokens.completion());
    }
}
