package org.waggle.explore.diversity;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.explore.network.Trainable;

/**
 * All that a search remembers between steps.
 *
 * @param best the individual with the highest return
 * @param generations of the novelty search so far
 * @param explorations steps that began with novelty search
 * @param cells hashes of the grid cells that a behavior has reached
 * @param autoencoder null if the behavior space is hand-made
 */
record SearchState(
        @Nullable Individual best,
        int generations,
        int explorations,
        Pools pools,
        SortedSet<Long> cells,
        @Nullable Trainable autoencoder) {
    static SearchState empty() {
        Pools pools = new Pools(
                new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        return new SearchState(null, 0, 0, pools, new TreeSet<>(), null);
    }

    /**
     * The lists of individuals, which a step changes in place.
     *
     * @param archive samples of past behaviors
     * @param candidates emitters that have not run yet, each starting at a rewarded individual
     * @param rewardArchive the individuals that set a new best return for an emitter
     */
    record Pools(
            List<Individual> population,
            List<Individual> archive,
            List<Emitter> candidates,
            List<Emitter> emitters,
            List<Individual> rewardArchive) {
        /** Returns the behavior archive and the reward archive as one list, which novelty is measured against. */
        List<Individual> archives() {
            return Stream.concat(archive.stream(), rewardArchive.stream()).toList();
        }
    }
}
