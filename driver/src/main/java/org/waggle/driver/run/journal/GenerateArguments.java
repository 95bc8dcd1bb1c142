package org.waggle.driver.run.journal;

import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.progress.Shell;
import org.waggle.driver.train.phase.RunRules;
import org.waggle.driver.train.store.RunImages;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** The arguments of {@code waggle generate} that a run's closing summary suggests. */
record GenerateArguments(Recipe recipe, RunFolder folder, Storage storage) {
    /** Returns the arguments as shell text; empty for a model that does not generate. */
    String of(ModelSpec model, Problem example) {
        return model.isClassifier() ? "" : Shell.line(Stream.concat(images(example), words(model, example)));
    }

    /** Stores the images, since the dataset may have had only their bytes. */
    private Stream<String> images(Problem example) {
        return new RunImages(storage, folder.root())
                .store(example).stream()
                        .flatMap(file -> Stream.of("--image", Storage.shown(new Path(folder.root(), file))));
    }

    private Stream<String> words(ModelSpec model, Problem example) {
        if (recipe.hasEnvironment()) {
            return Stream.of("--environment", Storage.shown(folder.root()), "--chat", example.prompt());
        }
        // A document is no prompt, and was trained on without the chat template.
        return ReservedExtra.WHOLE_TEXT.equals(example.extra().get(ReservedExtra.TRAINED))
                ? RunRules.of(model).generateArguments(new PromptRecipe.Plain(), "")
                : RunRules.of(model).generateArguments(model.prompts(), example.prompt());
    }
}
