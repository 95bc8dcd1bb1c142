package org.waggle.driver.run;

import java.util.stream.Stream;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.phase.RunRules;
import org.waggle.driver.progress.Shell;
import org.waggle.executor.policy.ModelSpec;

/** The arguments of {@code waggle generate} that a run's closing summary suggests. */
record GenerateArguments(Recipe recipe, RunFolder folder) {
    /** Returns the arguments as shell text; empty for a model that does not generate. */
    String of(ModelSpec model, String prompt) {
        return model.isClassifier() ? "" : Shell.line(words(model, prompt));
    }

    private Stream<String> words(ModelSpec model, String prompt) {
        if (recipe.hasEnvironment()) {
            return Stream.of("--environment", Storage.shown(folder.root()), "--chat", prompt);
        }
        return RunRules.of(model).generateArguments(model.prompts(), prompt);
    }
}
