package org.waggle.driver.train.swarm;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Draw;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.executor.swarm.OffPolicy;

/**
 * Settings for sharing groups of completions as text, following SAPO (arXiv:2509.08721, algorithm 1). No weights,
 * gradients or token ids are exchanged. The number of local groups, the paper's I, is a phase's {@code problems}.
 */
interface Sharing extends Exchange.Opener {
    /** Returns the strategy that selects which offered groups to train on. */
    @Default("uniform")
    @Doc("Strategy for sampling external groups.")
    Draw draw();

    /** Returns how many groups from peers each node aims to train on per round. This is J in the SAPO paper. */
    @Default("4")
    @Doc("Target number of external groups per node and round (J in the SAPO paper; I is the phase's problems).")
    int external();

    /** Returns the maximum number of groups that a node examines per round. */
    @Default("16")
    @Doc("Maximum external groups that a node examines per round. It then trains on those found (see exchange/filled).")
    int limit();

    /**
     * Returns the maximum length of a completion from a peer, as a multiple of the receiving node's {@code max-tokens}.
     */
    @Default("2")
    @Doc(
            "Maximum length of an external completion as a multiple of the sampler's max-tokens, >= 1."
                    + " The receiver's tokenizer may need more tokens than the sender's. A longer completion rejects its group.")
    double lengthFactor();

    /** Returns the off-policy correction for external completions. */
    @Default("none")
    @Doc("Off-policy correction for external completions.")
    OffPolicy offPolicy();

    /** Whether groups are shared with their completions' summed log-probabilities. */
    @Default("false")
    @Doc("Whether to publish each completion's total log-probability under the sender's policy.")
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
