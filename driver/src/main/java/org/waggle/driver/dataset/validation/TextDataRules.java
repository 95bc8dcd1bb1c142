package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.UnreadFiles;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/** The data rules for a text model: each row must fit the model's chat template and context length. */
record TextDataRules(RowTask settings, RequiredColumns required, ModelSpec model) implements DataRules {
    @Override
    public void requirePreprocessing(Task task) {
        images().requireReadable();
        new PreprocessingCheck(settings, required, model).require(task);
    }

    private UnreadImages images() {
        return new UnreadImages(settings, TokenizerCache.prompts(model).readsImages());
    }

    @Override
    public RowContent content() {
        if (RowContent.isImageFolder(settings)) {
            throw RunException.input(
                    "Cannot use data %s: it is a folder of images, and the model generates text (use a diffusion model; for a vision-language model, pass rows with prompts and the paths of the images)",
                    settings.path());
        }
        return images().readsImages() ? RowContent.TEXT_WITH_IMAGES : RowContent.TEXT;
    }

    @Override
    public void requireCompletions(Storage storage, Dataset files) {
        // Each row is checked on its own, since its answer can serve as its completion.
    }

    @Override
    public List<Warning> fileHints(Storage storage, List<DataOrigin> origins) {
        return settings instanceof Dataset files && surveysRows()
                ? new UnreadFiles(storage, files).warnings(origins)
                : List.of();
    }

    @Override
    public List<String> notes(Schema schema) {
        return Stream.concat(
                        images().notes(schema).stream(),
                        new TrlDifferences(settings, required, schema, model).lines().stream())
                .toList();
    }

    @Override
    public List<Warning> columnHints(Schema schema) {
        return images().warnings(schema);
    }

    @Override
    public boolean surveysRows() {
        return !required.consumers().phases().isEmpty();
    }

    @Override
    public boolean surveysTexts() {
        return true;
    }

    @Override
    public String lengthLimits() {
        int sampled = Math.max(
                required.consumers().train().sampledTokens(),
                required.consumers().heldOut().sampledTokens());
        return (settings.maxTokens() == 0 ? "" : "task.max-tokens %d; ".formatted(settings.maxTokens()))
                + "the model's context length " + model.text().maxPositions()
                + (sampled == 0 ? "" : ", minus max-tokens %d for sampling".formatted(sampled));
    }

    @Override
    public LengthCheck.Result fit(Problem problem, Split split) {
        return new LengthCheck(settings, required, model, split).of(problem);
    }

    @Override
    public Map<RowHint, String> rowHints(Problem problem, RowDecoder decoder) {
        return new RowInspection(settings, required, model, decoder.hasStructArguments()).of(problem);
    }
}
