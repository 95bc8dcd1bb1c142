package org.waggle.driver.run.journal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.List;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.StopReason;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.migration.StoredJson;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.report.Preview;
import org.waggle.driver.report.PromptText;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.stage.heldout.PreviewStage;
import org.waggle.driver.train.store.RunImages;

/**
 * Stores previews (sample completions for the report) of the model that a run trains last. They are taken before and
 * after the model's first phase, and after its last phase.
 *
 * @param recipe the whole recipe
 * @param context the context of the run part that is being trained
 */
record Previews(Recipe recipe, RunContext context, Storage storage, RunFolder folder) {
    /** Stores sample completions for the report, if this step is the first to train the model. */
    void before(Step step, Policies policies) {
        if (step.inPhase() == 1 && step.phase().name().equals(phases().get(0))) {
            // All trials of a tuned run start from the same model.
            Previews ofOwner = new Previews(recipe, context, storage, new RunFolder(folder.owner()));
            if (!folder.isTrial() || !storage.exists(ofOwner.file(step.number() - 1))) {
                ofOwner.write(step.number() - 1, "", policies);
            }
        }
    }

    /** Stores sample completions for the report, if this step ends the model's first or last phase. */
    void after(Step step, Policies policies) {
        List<String> phases = phases();
        String phase = step.phase().name();
        if (step.isLastOfPhase()
                && List.of(phases.get(0), phases.get(phases.size() - 1)).contains(phase)) {
            write(step.number(), phase, policies);
        }
    }

    private List<String> phases() {
        String model = recipe.phases().get(recipe.phases().size() - 1).model();
        return recipe.phases().stream()
                .filter(phase -> phase.model().equals(model))
                .map(PhaseRecipe::name)
                .toList();
    }

    private void write(int step, String phase, Policies policies) {
        List<Preview.Row> rows = new PreviewStage(context)
                .run(step, policies).stream().map(this::row).toList();
        if (!rows.isEmpty()) {
            storage.makeFolder(folder.previews());
            storage.replace(
                    file(step),
                    Json.page(new Preview(step, context.specs().get(0).name(), phase, rows)));
        }
    }

    private Path file(int step) {
        return new Path(folder.previews(), "step-%06d.json".formatted(step));
    }

    private Preview.Row row(Group group) {
        Problem problem = group.problem();
        Completion completion = group.completions().get(0);
        return new Preview.Row(
                group.id().ordinal(),
                PromptText.of(problem.prompt(), problem.chat()),
                new RunImages(storage, folder.root()).store(problem),
                problem.answer(),
                completion.text(),
                completion.stop() == StopReason.LENGTH,
                completion.extra().getOrDefault(Completion.EPISODE, ""),
                completion.output().map(Attachment::uri).orElse(""));
    }

    /**
     * Returns the previews up to a step. Skips previews of another model, which a comparison arm may have inherited.
     */
    static List<Preview> read(Storage storage, RunFolder folder, int lastStep) {
        List<Preview> all = storage.list(folder.previews()).stream()
                .map(FileStatus::getPath)
                .filter(file -> file.getName().matches("step-\\d+\\.json"))
                .map(file -> read(storage, file, new RunImages(storage, folder.root())))
                .filter(preview -> preview.step() <= lastStep)
                .toList();
        return all.stream()
                .filter(preview ->
                        preview.model().equals(all.get(all.size() - 1).model()))
                .toList();
    }

    private static Preview read(Storage storage, Path file, RunImages images) {
        try {
            JsonNode stored = Json.parse(storage.read(file));
            for (JsonNode row : stored.path("rows")) {
                if (StoredJson.PREVIEW_ROW.migrated(row) instanceof ObjectNode keys) {
                    JsonNode paths = keys.path("images");
                    Json.elements(paths)
                            .map(path -> images.shown(path.asText()))
                            .forEach(keys.putArray("images")::add);
                }
            }
            return Json.as(stored, Preview.class);
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: it is corrupt (delete it; only the report uses it)", file);
        }
    }
}
