package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.imagefolder.ImageColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.FileSchemaInference;
import org.waggle.driver.dataset.source.ImageHints;
import org.waggle.driver.dataset.source.UnreadFiles;
import org.waggle.executor.model.policy.MediaShape;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.Truncation;

/** The data rules for a media model: each row has a short prompt and, for SFT, an example that the model can read. */
record MediaDataRules(RowTask settings, RequiredColumns required, ModelSpec model, MediaShape shape)
        implements DataRules {
    @Override
    public void requirePreprocessing(Task task) {
        new UnreadImages(settings, false).requireReadable();
        PreprocessingCheck.require(
                settings.truncate() == Truncation.NONE, "truncate", PreprocessingCheck.CANNOT_TRUNCATE);
        PreprocessingCheck.require(
                !(settings.preprocessing() instanceof Preprocessing.Trl),
                "preprocessing",
                PreprocessingCheck.ONLY_TEXT);
    }

    @Override
    public RowContent content() {
        return RowContent.ofMedia(settings);
    }

    @Override
    public void requireCompletions(Storage storage, Dataset files) {
        if (required.reply() && !files.columns().containsKey(RowTask.COMPLETION) && !RowContent.isImageFolder(files)) {
            new FileSchemaInference(storage, files.path()).requireImages(files.format());
        }
    }

    @Override
    public List<Warning> columnHints(Schema schema) {
        return List.of();
    }

    @Override
    public List<String> notes(Schema schema) {
        return List.of();
    }

    @Override
    public boolean surveysRows() {
        return !required.consumers().phases().isEmpty();
    }

    @Override
    public boolean surveysTexts() {
        return false;
    }

    @Override
    public List<Warning> fileHints(Storage storage, List<DataOrigin> origins) {
        if (!(settings instanceof Dataset files)) {
            return List.of();
        }
        return surveysRows() && !RowContent.isImageFolder(files)
                ? new UnreadFiles(storage, files).warnings(origins)
                : ImageHints.warnings(storage, files, needsPrompts());
    }

    @Override
    public String lengthLimits() {
        return "task.max-tokens " + settings.maxTokens();
    }

    @Override
    public LengthCheck.Result fit(Problem problem, Split split) {
        Prompts prompts = TokenizerCache.prompts(model);
        prompts.validate(problem);
        int[] tokens = prompts.tokens(problem);
        shape.validate(tokens);
        if (problem.extra().containsKey(RowTask.COMPLETION)) {
            Seed any = new Seed(0);
            shape.demonstration(tokens, settings.demonstration(problem, any), any);
        } else if (split == Split.TRAIN && required.reply()) {
            throw RunException.input(
                    "Missing value: completion (SFT needs the column with the %s data in task.columns)",
                    shape.mediaType());
        }
        return new LengthCheck.Result(problem, LengthCheck.rowExcess(settings, tokens.length), true);
    }

    @Override
    public Map<RowHint, String> rowHints(Problem problem, RowDecoder decoder) {
        return needsPrompts() && problem.prompt().isBlank() ? Map.of(RowHint.EMPTY_PROMPT, "") : Map.of();
    }

    /** A recipe may say that the images have none. */
    private boolean needsPrompts() {
        boolean hasNone = !settings.hasDetectedPrompts()
                && !settings.hasTrainersColumns()
                && ImageColumns.NO_PROMPT.equals(settings.columns().get(RowTask.PROMPT));
        return shape.readsPrompts() && !hasNone;
    }
}
