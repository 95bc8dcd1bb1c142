package org.waggle.flow.task;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.ComponentAlias;
import org.waggle.common.spi.Resource;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.RowTask;

/** An alias for a dataset of the format {@code images}. */
@Doc("A folder of images; short for a dataset with format: images. Prompts come from its metadata, else from caption"
        + " files, else from the names of its subfolders.")
public record ImageFolder(
        @Resource(Resource.Kind.DATA) @Doc("The folder, as a local path or Hadoop URI that every executor can read.")
        String path,

        @Default("text")
        @Doc("Column of the prompt in the metadata. With the default, caption and others are found too.")
        String promptKey,

        @Default("0.05")
        @Doc(
                "Fraction of the images that is held out, in [0, 1). With the default, a validation or test split is held out instead, and nothing of fewer than 20 images.")
        double heldOut,

        @Default("refuse")
        @Doc(
                "Action for an image that is missing or corrupt, or whose prompt is too long: drop skips it, refuse fails the run.")
        BadRowAction invalid)
        implements ComponentAlias, ImageFolderMigration {
    private static final String USUAL_PROMPT_KEY = "text";
    private static final double USUAL_SHARE = 0.05;

    /** Validates the keys, without reading the folder. */
    public ImageFolder {
        Check.that(!path.isBlank(), "path", "''", "must name a folder");
        Check.that(heldOut >= 0 && heldOut < 1, "held-out", heldOut, "must be in [0, 1)");
    }

    @Override
    public String expanded() {
        ObjectNode dataset = JsonNodeFactory.instance
                .objectNode()
                .put("type", "dataset")
                .put("path", path)
                .put("format", "images")
                .put("invalid", invalid.name().toLowerCase(Locale.ROOT));
        if (!promptKey.equals(USUAL_PROMPT_KEY)) {
            dataset.putObject("columns").put(RowTask.PROMPT, promptKey).put(RowTask.COMPLETION, "image");
        }
        if (heldOut != USUAL_SHARE) {
            dataset.put("held-out", heldOut);
        }
        return dataset.toString();
    }
}
