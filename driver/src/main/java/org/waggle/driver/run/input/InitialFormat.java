package org.waggle.driver.run.input;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.snapshot.SnapshotTask;
import org.waggle.driver.dataset.validation.TrainedCompletions;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.rollout.inference.ReferenceModel;
import org.waggle.executor.rollout.inference.SavedLimits;

/** Relates a run to the formats in which its models were trained before. */
public record InitialFormat(Recipe recipe, Storage storage) {
    /** The number of each phase's first rows that are searched for a stop string. */
    private static final int SEARCHED = 256;

    /**
     * Stores the limits of the model that the run starts from, which its own model inherits.
     *
     * @param opened the recipe with its datasets
     */
    public void store(RunFolder run, Recipe opened) {
        if (recipe.trained() instanceof ModelRecipe.Pretrained start) {
            ModelFolder folder = ModelSource.resolve(storage, start.path()).folder();
            new SavedLimits(storage, folder.folder())
                    .passTo(
                            run,
                            () -> folder.spec().modality().select(TextShape::maxPositions, media -> 0),
                            stop -> replies(opened).anyMatch(reply -> continuesAfter(reply, stop)));
        }
    }

    private static Stream<String> replies(Recipe opened) {
        return opened.phases().stream()
                .filter(phase -> phase.sampling().isEmpty())
                .flatMap(phase -> opened.of(phase).task() instanceof SnapshotTask rows
                        ? LongStream.range(0, Math.min(SEARCHED, rows.size(Split.TRAIN)))
                                .mapToObj(index -> rows.problem(new Seed(0), Split.TRAIN, index))
                                .flatMap(problem -> TrainedCompletions.of(rows.settings(), problem).stream())
                        : Stream.empty())
                .map(TrainedCompletions.Side::text);
    }

    private static boolean continuesAfter(String reply, String stop) {
        int at = reply.indexOf(stop);
        return at >= 0 && !reply.substring(at + stop.length()).isBlank();
    }

    /** Warns of each teacher or reference model that was trained with prompt settings which the policy lacks. */
    public List<Warning> warnings() {
        return recipe.phases().stream().flatMap(this::warnings).distinct().toList();
    }

    private Stream<Warning> warnings(PhaseRecipe phase) {
        return ReferenceModel.of(phase.reference(), recipe.engine()).stream()
                .flatMap(reference -> warning(reference, phase.model()).stream());
    }

    private Optional<Warning> warning(ReferenceModel reference, String policy) {
        ModelSpec other = reference.read(storage).spec();
        PromptRecipe own = Objects.requireNonNull(recipe.model(policy)).prompts();
        boolean isUsual = other.prompts().equals(new PromptRecipe.Chat("", Map.of()))
                || ChatTemplate.of(other.files()).isEmpty();
        return isUsual || unjoined(other.prompts()).equals(unjoined(own))
                ? Optional.empty()
                : Optional.of(WarningKind.REFERENCE_PROMPTS_DIFFER.of(
                        "the teacher or reference model %s was trained with prompts: %s, but gets the policy's (set models.%s.prompts to the same)"
                                .formatted(reference.recipe().model(), StoredPrompts.shown(other.prompts()), policy)));
    }

    /** Whether a system message was joined to others follows from the data, and not from what a model expects. */
    private static PromptRecipe unjoined(PromptRecipe prompts) {
        return prompts instanceof PromptRecipe.Chat chat
                ? new PromptRecipe.Chat(chat.system(), chat.variables(), chat.toolFormat())
                : prompts;
    }
}
