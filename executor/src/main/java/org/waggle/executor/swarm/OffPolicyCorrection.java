package org.waggle.executor.swarm;

import java.util.Arrays;
import org.waggle.common.data.Completion;
import org.waggle.common.failure.RunException;
import org.waggle.executor.learn.gradient.BehaviourPolicy;

/**
 * Applies the recipe's off-policy correction to completions sampled by another policy. The node's own completions have
 * no sender and are not corrected.
 */
public record OffPolicyCorrection(OffPolicy offPolicy) implements BehaviourPolicy {
    /** Key in {@link Completion#extra} for the sender of an external completion. */
    public static final String SENDER = "sender";

    /** Key for the step of the sender's run in which the completion was sampled. */
    public static final String ROUND = "sender_round";

    /** Key for the summed log-probability under the sender's policy, if published. */
    public static final String LOGP = "sender_logp";

    /** Returns whether another policy sampled the completion. */
    public static boolean is(Completion completion) {
        return completion.extra().containsKey(SENDER);
    }

    @Override
    public float[] logp(Completion completion) {
        if (!is(completion) || offPolicy.comparesWithArrival()) {
            return completion.trace().logpPolicy();
        }
        float[] own = new float[completion.length()];
        Arrays.fill(own, Float.NaN);
        return own;
    }

    @Override
    public double weight(Completion completion) {
        return is(completion) && offPolicy.needsSender()
                ? offPolicy.weight(Math.exp(completion.trace().logp() - sent(completion)))
                : 1;
    }

    private static double sent(Completion completion) {
        String logp = completion.extra().get(LOGP);
        if (logp == null) {
            throw RunException.input(
                    "Missing value: the log-probability of a completion of %s (exchange.off-policy needs it"
                            + " for importance weights; its sender must have publish-logp: true)",
                    String.valueOf(completion.extra().get(SENDER)));
        }
        return Double.parseDouble(logp);
    }
}
