package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.Optional;
import org.waggle.common.failure.RunException;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.format.PromptImageColumn;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Reports a dataset's images if the model does not see them.
 *
 * @param readsImages whether the model could
 */
record UnreadImages(RowTask settings, boolean readsImages) {
    /** Throws a {@link RunException} if the recipe shows images to a model that reads none. */
    void requireReadable() {
        if (!readsImages && settings.columns().containsKey(RowTask.IMAGES)) {
            throw RunException.input(
                    "Cannot show the images of column '%s' to the model: it reads no images (use a supported vision-language"
                            + " model, or remove the column or its role %s)",
                    settings.columns().get(RowTask.IMAGES), RowTask.IMAGES);
        }
    }

    /** For a model of text, returns a line for the summary. The warning of unread columns names the column too. */
    List<String> notes(Schema schema) {
        return column(schema)
                .filter(column -> !readsImages)
                .map("images: the model reads no images, so it does not see column '%s'"::formatted)
                .stream()
                .toList();
    }

    /** For a vision-language model, returns a warning, even if the recipe lists the columns. */
    List<Warning> warnings(Schema schema) {
        return column(schema)
                .filter(column -> readsImages)
                .map(column -> WarningKind.UNREAD_IMAGES.of(
                        "the model reads images, but does not see column '%1$s' (add %2$s: %1$s to task.columns, or remove the column; web addresses are not downloaded)"
                                .formatted(column, RowTask.IMAGES)))
                .stream()
                .toList();
    }

    /** A role of the user's own, such as {@code image}, passes its column only to the rewards. */
    private Optional<String> column(Schema schema) {
        return PromptImageColumn.of(schema)
                .filter(column -> !settings.columns().containsKey(RowTask.IMAGES))
                .filter(column -> settings.columns().entrySet().stream()
                        .noneMatch(role ->
                                role.getValue().equals(column) && !role.getKey().startsWith("image")));
    }
}
