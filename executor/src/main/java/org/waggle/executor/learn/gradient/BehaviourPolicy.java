package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import org.waggle.common.data.Completion;

/** The policy that a completion is treated as sampled from: the denominator of its importance ratios. */
public interface BehaviourPolicy extends Serializable {
    /** Returns a completion's log-probabilities, [tokens]. NaN stands for the current policy's, giving a ratio of 1. */
    float[] logp(Completion completion);

    /** Returns the weight of a completion's loss. */
    double weight(Completion completion);

    /** Uses the log-probabilities recorded at sampling time. */
    record Recorded() implements BehaviourPolicy {
        @Override
        public float[] logp(Completion completion) {
            return completion.trace().logpPolicy();
        }

        @Override
        public double weight(Completion completion) {
            return 1;
        }
    }
}
