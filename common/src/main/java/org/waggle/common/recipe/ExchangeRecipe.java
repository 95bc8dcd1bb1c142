package org.waggle.common.recipe;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.Component;

/** Configures rollout sharing, which lets nodes train on groups that other nodes sampled. */
public interface ExchangeRecipe extends Component {
    /** Returns one message for each conflict with the rest of the recipe. */
    default List<String> contradictions(Recipe recipe) {
        return List.of();
    }

    @Doc("Nodes do not share rollouts.")
    record None() implements ExchangeRecipe {}
}
