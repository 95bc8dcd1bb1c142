package org.waggle.executor.prompt.task;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Resource;

/** A rule for dropping training problems that leak held-out prompts. */
public sealed interface Decontamination extends Component {
    @Doc("Drops only training examples whose prompt exactly matches a held-out prompt.")
    record None() implements Decontamination {}

    /** Drops problems whose n-grams cover too much of a held-out prompt (TÜLU 3, arXiv:2411.15124). */
    @Doc("Drops training examples whose prompt and completions share too many n-grams with a held-out prompt. A"
            + " held-out prompt shorter than n must match a whole training prompt.")
    record NGrams(
            @Shorthand
            @Default("0.5")
            @Doc("Maximum fraction of a held-out prompt's tokens covered by shared n-grams, in [0, 1).")
            double share,

            @Default("8") @Doc("N-gram length in words and symbols, compared case-insensitively.")
            int n,

            @Default("''")
            @Resource(Resource.Kind.DATA)
            @Doc("File, folder or glob with additional benchmark prompts to decontaminate against, with standard column"
                    + " names; empty for none.")
            String benchmarks)
            implements Decontamination {
        public NGrams {
            Check.that(share >= 0 && share < 1, "share", share, "must be in [0, 1)");
            Check.that(n >= 1, "n", n, "must be >= 1");
        }
    }
}
