package org.waggle.curation.preference;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.executor.prompt.task.RowTask;

/** The rewards and settings that pairs are curated by. */
public sealed interface Criteria {
    /** Returns all rewards: the main one, then any gold reward model, then any judge. */
    List<RewardRecipe> rewards();

    /** Returns the pairs whose labels people have checked. */
    default Optional<RowTask> verified() {
        return Optional.empty();
    }

    /**
     * By preference strength; see {@link StrengthRule}.
     *
     * @param flipShare share of the weakest pairs that may be flipped, in [0, 1]
     * @param softenShare share of the weakest pairs that are smoothed unless flipped, in [0, 1]
     */
    record Strength(RewardRecipe reward, double flipShare, double softenShare) implements Criteria {
        @Override
        public List<RewardRecipe> rewards() {
            return List.of(reward);
        }
    }

    /** Curates preference pairs by their agreement with a gold reward model; see {@link ConsistencyRule}. */
    record Consistency(RewardRecipe reward, RewardRecipe gold, Optional<RewardRecipe> judge, Optional<RowTask> verified)
            implements Criteria {
        @Override
        public List<RewardRecipe> rewards() {
            return Stream.concat(Stream.of(reward, gold), judge.stream()).toList();
        }
    }
}
