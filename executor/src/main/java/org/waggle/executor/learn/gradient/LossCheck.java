package org.waggle.executor.learn.gradient;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.TokenScores;

/**
 * Validates the loss and derivatives that an objective returns.
 *
 * @param about describes the item in error messages
 */
record LossCheck(Guarded<Objective> objective, String about) {
    /**
     * Returns the loss after checking that it has derivatives for each token. A non-finite result is blamed on the
     * objective only if its inputs are finite; otherwise the error arose earlier, and shows in the gradient norm.
     */
    ItemLoss checked(ItemLoss loss, List<TokenArrays> sequences) {
        int count = loss.derivatives().size();
        objective.check(
                count == sequences.size(),
                count + " derivatives for " + sequences.size() + " sequences",
                "must be one for each",
                about);
        boolean sound = sequences.stream().allMatch(LossCheck::isFinite);
        objective.check(!sound || Double.isFinite(loss.loss()), loss.loss(), "must be finite", about);
        for (int i = 0; i < count; i++) {
            ItemLoss.Derivatives own = loss.derivatives().get(i);
            int tokens = sequences.get(i).length();
            derivatives(own.logp(), tokens, sound);
            derivatives(own.entropy(), tokens, sound);
            if (own.divergence().length > 0) {
                derivatives(own.divergence(), tokens, sound);
            }
            for (float[] ofValue : own.values()) {
                derivatives(ofValue, tokens + 1, sound);
            }
        }
        return loss;
    }

    private void derivatives(float[] values, int tokens, boolean sound) {
        objective.check(
                values.length == tokens,
                values.length + " derivatives for " + tokens + " tokens",
                "must be one for each",
                about);
        for (float value : values) {
            objective.check(!sound || Float.isFinite(value), value, "must be finite", about);
        }
    }

    private static boolean isFinite(TokenArrays sequence) {
        Stream<float[]> rows = Stream.of(
                sequence.logp(), sequence.oldLogp(), sequence.refLogp(), sequence.entropy(), sequence.divergence());
        return Stream.concat(rows, Stream.of(sequence.values())).allMatch(TokenScores::areFinite);
    }
}
