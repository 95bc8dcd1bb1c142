package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/** How a dataset is read and validated for a text or a media model. */
public sealed interface DataRules permits TextDataRules, MediaDataRules {
    /** Returns the rules for a dataset, the recipe's requirements on its rows, and the model that reads them. */
    static DataRules of(RowTask settings, RequiredColumns required, ModelSpec model) {
        return model.modality()
                .select(
                        text -> new TextDataRules(settings, required, model),
                        media -> new MediaDataRules(settings, required, model, media));
    }

    /**
     * Validates the truncation and preprocessing settings for the dataset, or a task derived from it.
     *
     * @throws RunException if a setting cannot be honored
     */
    void requirePreprocessing(Task task);

    /**
     * Returns whether the rows hold text or media.
     *
     * @throws RunException if the model cannot use the dataset's format
     */
    RowContent content();

    /**
     * Validates the training files before their rows are read.
     *
     * @throws RunException if they cannot hold what the phases need
     */
    void requireCompletions(Storage storage, Dataset files);

    /** Returns warnings about the dataset's files, given where its rows come from: the training rows first. */
    List<Warning> fileHints(Storage storage, List<DataOrigin> origins);

    /** Returns warnings about the dataset's columns that depend on the model. */
    List<Warning> columnHints(Schema schema);

    /** Returns lines for the summary on how the rows are read. */
    List<String> notes(Schema schema);

    /** Returns whether the rows' columns are searched for marks of splits. */
    boolean surveysRows();

    /** Returns whether that survey also looks for content that is not read. */
    boolean surveysTexts();

    /** Describes the limits above which a row is too long. */
    String lengthLimits();

    /**
     * Tokenizes a problem, and applies the length limits.
     *
     * @throws RunException if the model cannot represent it
     */
    LengthCheck.Result fit(Problem problem, Split split);

    /** Returns the warnings that apply to a training row, each mapped to the row-specific text for its message. */
    Map<RowHint, String> rowHints(Problem problem, RowDecoder decoder);
}
