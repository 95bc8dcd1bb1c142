package org.waggle.driver.dataset.validation;

import java.util.List;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.image.ImageRows;
import org.waggle.driver.dataset.image.MediaRows;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.dataset.source.ClassLabels;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.FileSummary;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.driver.dataset.source.Source;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/** What the rows of a dataset hold. */
public enum RowContent {
    /** Text only. This includes prompt-only datasets for image models. */
    TEXT {
        @Override
        public RowDecoder decoder(Storage storage, RowTask settings, Source source, DataOrigin origin) {
            return source.decoder();
        }

        @Override
        public List<String> files(Storage storage, Dataset settings, DataOrigin train, List<DataOrigin> heldOut) {
            return FileSummary.of(storage, settings, train, heldOut, false).lines();
        }

        @Override
        public String format(RowTask settings, Schema schema) {
            return DatasetFormats.name(schema, settings.columns());
        }

        @Override
        public boolean isStored(String column) {
            return true;
        }
    },
    /** Text whose prompts may show images. */
    TEXT_WITH_IMAGES {
        @Override
        public RowDecoder decoder(Storage storage, RowTask settings, Source source, DataOrigin origin) {
            return new ImageRows(source.decoder(), settings.columns(), new MediaReferences(storage, settings));
        }

        @Override
        public List<String> files(Storage storage, Dataset settings, DataOrigin train, List<DataOrigin> heldOut) {
            return MEDIA.files(storage, settings, train, heldOut);
        }

        @Override
        public String format(RowTask settings, Schema schema) {
            return TEXT.format(settings, schema) + (schema.names().contains(RowImages.COLUMN) ? ", with images" : "");
        }

        @Override
        public boolean isStored(String column) {
            return true;
        }
    },

    /** Images or other media as completions. */
    MEDIA {
        @Override
        public RowDecoder decoder(Storage storage, RowTask settings, Source source, DataOrigin origin) {
            return new MediaRows(
                    source.decoder(),
                    settings,
                    new MediaReferences(storage, settings),
                    ClassLabels.ofPrompt(storage, settings, origin));
        }

        @Override
        public List<String> files(Storage storage, Dataset settings, DataOrigin train, List<DataOrigin> heldOut) {
            return FileSummary.of(storage, settings, train, heldOut, true).lines();
        }

        @Override
        public String format(RowTask settings, Schema schema) {
            return "".equals(settings.columns().get(RowTask.PROMPT)) ? "images without prompts" : "images with prompts";
        }

        @Override
        public boolean isStored(String column) {
            return !column.isEmpty();
        }
    };

    /** Infers whether rows hold text or media from the task's settings alone, for use when no model is given. */
    public static RowContent of(RowTask settings) {
        if (isImageFolder(settings)) {
            return ofMedia(settings);
        }
        return settings.columns().containsKey(RowTask.IMAGES) ? TEXT_WITH_IMAGES : TEXT;
    }

    static RowContent ofMedia(RowTask settings) {
        return settings.columns().containsKey(RowTask.COMPLETION) ? MEDIA : TEXT;
    }

    static boolean isImageFolder(RowTask settings) {
        return settings instanceof Dataset files && files.format() == DataFormat.IMAGES;
    }

    /** Returns the decoder of a source's rows. */
    public abstract RowDecoder decoder(Storage storage, RowTask settings, Source source, DataOrigin origin);

    /** Lists the files that are trained on, held out and skipped. */
    public abstract List<String> files(Storage storage, Dataset settings, DataOrigin train, List<DataOrigin> heldOut);

    /** Names the dataset's format for the user. */
    public abstract String format(RowTask settings, Schema schema);

    /** Returns whether a column comes from the data, and was not added by the decoder. */
    public abstract boolean isStored(String column);
}
