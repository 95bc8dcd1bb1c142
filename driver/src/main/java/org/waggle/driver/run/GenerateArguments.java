package org.waggle.driver.run;

import java.util.stream.Stream;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.progress.Shell;
import org.waggle.executor.policy.ModelSpec;

/** The arguments of {@code waggle generate} that a run's closing summary suggests. */
record GenerateArguments(Recipe recipe, RunFolder folder) {
    /** Returns them as shell text; empty for a model that does not generate. */
    String of(ModelSpec model, String prompt) {
        return model.shape().hasLmHead() ? Shell.line(words(model, prompt)) : "";
    }

    private Stream<String> words(ModelSpec model, String prompt) {
        if (recipe.hasEnvironment()) {
            return Stream.of("--environment", Storage.shown(folder.root()), "--chat", prompt);
        }
        if (model.media().isPresent()) {
            return Stream.of("--out", "images", prompt);
        }
        return model.prompts() instanceof PromptRecipe.Chat ? Stream.of("--chat", prompt) : Stream.of(prompt);
    }
}
