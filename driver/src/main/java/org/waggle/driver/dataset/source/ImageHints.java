package org.waggle.driver.dataset.source;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.imagefolder.ImageLayout;
import org.waggle.driver.dataset.imagefolder.ImageNames;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;

/** Reports prompts of an image folder that are probably not the intended ones. */
public final class ImageHints {
    /**
     * Matches folder names that are probably not class labels: a name with kohya's repeat count, a shard number, or a
     * generic word such as "images".
     */
    private static final Pattern NO_CLASS = Pattern.compile("(?i)[0-9]+_\\D.*|0[0-9]{4}|images?|imgs?|photos|data");

    private ImageHints() {}

    /** Returns the warnings; none for data that are no image folder. */
    public static List<Warning> warnings(Storage storage, Dataset settings) {
        return settings.format() == DataFormat.IMAGES
                ? warnings(new DataFiles(storage, DataFormat.IMAGES).images(settings.path()))
                : List.of();
    }

    static List<Warning> warnings(ImageLayout layout) {
        List<String> labels = layout.labelsWithoutCaption();
        Optional<String> unread = layout.files().stream()
                .filter(file -> !labels.isEmpty() && file.use() == DataFile.Use.NO_DATA)
                .map(DataFile::name)
                .filter(name -> !DataFormat.IMAGES.fits(name) && ImageNames.looksLikeCaptions(name))
                .findFirst()
                .map(name -> "some images have no caption, and %s is not read".formatted(name));
        Optional<String> folder = labels.stream()
                .filter(NO_CLASS.asMatchPredicate())
                .findFirst()
                .map(label -> "images without a caption get their folder's whole name as the prompt, such as '%s'"
                        .formatted(label));
        return Stream.of(unread, folder)
                .flatMap(Optional::stream)
                .map(
                        hint -> WarningKind.MISSING_CAPTIONS.of(
                                hint
                                        + " (put each caption in NAME.txt beside its image, or in a metadata.jsonl with file_name and text)"))
                .toList();
    }
}
