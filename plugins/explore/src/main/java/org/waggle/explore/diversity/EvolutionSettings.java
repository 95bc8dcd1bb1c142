package org.waggle.explore.diversity;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** The settings of the evolutionary algorithm in novelty search, TAXONS, SERENE and STAX. */
@Doc("Novelty search over the weights of a controller with one hidden tanh layer.")
public record EvolutionSettings(
        @Default("1000") @Doc("Episodes per step.") int evaluations,
        @Default("100") @Doc("Population size.") int population,

        @Default("2") @Doc("Offspring per parent and generation.")
        int offspring,

        @Default("0.05") @Doc("Standard deviation of the Gaussian mutation of each weight.")
        double mutation,

        @Default("15") @Doc("Novelty is the mean distance to this many nearest behaviors.")
        int neighbors,

        @Default("5") @Doc("Random offspring that join the archive in each generation.")
        int archived,

        @Default("5") @Doc("Hidden units of the controller.")
        int hidden,

        @Default("0.02") @Doc("Side of the grid cells of hand-made behaviors that eval/search/cells counts.")
        double cellSize)
        implements Serializable {
    public EvolutionSettings {
        Check.that(population >= 2, "population", population, "must be >= 2");
        Check.that(evaluations >= population, "evaluations", evaluations, "must be >= population, " + population);
        Check.that(offspring >= 1, "offspring", offspring, "must be >= 1");
        Check.that(mutation > 0, "mutation", mutation, "must be > 0");
        Check.that(neighbors >= 1, "neighbors", neighbors, "must be >= 1");
        Check.that(archived >= 1, "archived", archived, "must be >= 1");
        Check.that(hidden >= 1, "hidden", hidden, "must be >= 1");
        Check.that(cellSize > 0, "cell-size", cellSize, "must be > 0");
    }
}
