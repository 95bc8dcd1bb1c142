package org.waggle.driver.train.swarm;

import org.waggle.common.failure.Check;
import org.waggle.common.spi.Draw;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.executor.swarm.OffPolicy;

/**
 * Settings for sharing groups of completions as text, following SAPO (arXiv:2509.08721, algorithm 1). No weights,
 * gradients or token ids are exchanged. The number of local groups, the paper's I, is a phase's {@code problems}.
 */
interface Sharing extends Exchange.Opener {
    String LENGTH_FACTOR = "Maximum length of an external completion as a multiple of the sampler's max-tokens, >= 1."
            + " The receiver's tokenizer may need more tokens than the sender's. A longer completion rejects its group.";

    /** Returns the strategy that selects which offered groups to train on. */
    Draw draw();

    /** Returns how many groups from peers each node aims to train on per round. This is J in the SAPO paper. */
    int external();

    /** Returns the maximum number of groups that a node examines per round. */
    int limit();

    /**
     * Returns the maximum length of a completion from a peer, as a multiple of the receiving node's {@code max-tokens}.
     */
    double lengthFactor();

    /** Returns the off-policy correction for external completions. */
    OffPolicy offPolicy();

    /** Whether groups are shared with their completions' summed log-probabilities. */
    boolean publishLogp();

    /** Validates the settings common to all implementations. */
    static void check(int external, int limit, double lengthFactor, OffPolicy offPolicy, boolean publishLogp) {
        Check.that(external >= 1, "external", external, "must be >= 1; exchange: none shares nothing");
        Check.that(limit >= external, "limit", limit, "must be at least external " + external);
        Check.that(lengthFactor >= 1, "length-factor", lengthFactor, "must be >= 1");
        Check.that(
                publishLogp || !offPolicy.needsSender(),
                "publish-logp",
                false,
                "must be true: off-policy correction needs the sender's log-probability");
    }
}
