package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Environment;

/** The recipe keys that configure the environment and its episodes, as accepted by the {@code --environment} option. */
@Doc("An environment and the limits of its episodes.")
public record EnvironmentRecipe(
        @Default("none") @Doc("Tools or a game that the policy interacts with over several turns.")
        Environment environment,

        @Default(EpisodeRecipe.DEFAULT_KEYS) @Doc("Limits on the turns and tokens of an episode.")
        EpisodeRecipe episodes,

        @Default("{}") @Doc("The time limit of the environment.")
        Engine engine)
        implements Serializable {
    /** The only key of {@link EngineRecipe} that applies to episodes outside a run. */
    public record Engine(
            @Default("30") @Doc("Timeout in seconds for one call of the environment.")
            int componentTimeoutSeconds) implements Serializable {
        public Engine {
            Check.that(
                    componentTimeoutSeconds >= 1, "component-timeout-seconds", componentTimeoutSeconds, "must be >= 1");
        }
    }

    /** Extracts the environment and episode settings from a full recipe. */
    public static EnvironmentRecipe of(Recipe recipe) {
        return new EnvironmentRecipe(
                recipe.environment(),
                recipe.episodes(),
                new Engine(recipe.engine().componentTimeoutSeconds()));
    }
}
