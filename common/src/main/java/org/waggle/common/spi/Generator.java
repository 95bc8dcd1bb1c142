package org.waggle.common.spi;

import java.util.function.Consumer;
import org.waggle.common.data.Completion;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;

/**
 * Samples from the policy, token ids in and out, whether it runs in this process or on inference servers. Open
 * sequences, request a turn of each, and call {@link #run}. Implemented by Waggle only, so that it can grow.
 *
 * <p>All other methods return at once and may be called from any thread, so a sequence can wait for a tool while others
 * decode.
 */
public interface Generator {
    /**
     * A token sequence that is extended one turn at a time. It keeps the same decoding slot or inference server from
     * its first turn until it is closed.
     */
    interface Sequence extends AutoCloseable {
        /**
         * Requests the next turn. Its context is the prompt, all earlier appended and sampled tokens, and
         * {@code appended}.
         *
         * @param appended tokens that the policy did not sample, such as a tool's result; may be empty
         * @param settings its limits and stop strings apply to this turn alone
         * @param seed of this turn
         * @param then is called on the thread of {@link #run} with the sampled tokens, as sample 0 of round 0. From a
         *     server, entropies are NaN and both log-probabilities are those after filtering
         * @throws IllegalStateException if the sequence is closed or its previous turn has not finished
         */
        void next(int[] appended, SamplingSettings settings, Seed seed, Consumer<Completion> then);

        /**
         * Releases the slot; does nothing if it is closed already.
         *
         * @throws IllegalStateException during a turn
         */
        @Override
        void close();
    }

    /**
     * Opens a sequence. Sequences that are given the same array, and start together, share its prefill.
     *
     * @param prompt at least one token; must not be modified afterwards
     */
    Sequence open(int[] prompt);

    /**
     * Keeps results reproducible although turns are requested at arbitrary times: see {@link DecodingSession#isolate}.
     * Call it before the first turn. Does nothing on inference servers.
     */
    default void isolate() {}

    /** Generates until every sequence is closed. An exception from a callback or from the policy ends it. */
    void run();
}
