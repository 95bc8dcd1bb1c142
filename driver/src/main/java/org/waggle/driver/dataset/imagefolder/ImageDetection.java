package org.waggle.driver.dataset.imagefolder;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.layout.FirstRows;
import org.waggle.driver.dataset.layout.FolderLayout;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * Decides whether a folder's images are the dataset itself, rather than illustrations or files that a table refers to.
 */
public final class ImageDetection {
    /** Matches img2dataset's shard metadata: 00000.parquet and 00000_stats.json beside the folder 00000/. */
    private static final Pattern SHARD = Pattern.compile("((?:.*/)?[0-9]+)(\\.parquet|_stats\\.json)");

    private static final int MAX_TABLES_READ = 20;

    private final Storage storage;
    private final long images;

    /** The data files that are unrelated to the images: neither an image's annotation nor a folder's metadata. */
    private final List<DataFile> others;

    public ImageDetection(Storage storage, List<DataFile> files) {
        this.storage = storage;
        List<String> paths =
                files.stream().filter(ImageNames::isImage).map(DataFile::name).toList();
        images = paths.size();
        Set<String> stems = paths.stream()
                .flatMap(path -> Stream.of(path, ImageNames.stem(path)))
                .collect(Collectors.toSet());
        Set<String> bareStems = stems.stream().map(ImageNames::fileName).collect(Collectors.toSet());
        Set<String> folders = paths.stream().map(ImageNames::folder).collect(Collectors.toSet());
        others = files.stream()
                .filter(file -> format(file).isPresent() && !FolderLayout.isMetadata(file))
                .filter(file -> !ImageMetadata.isNamed(file.name()) && !stems.contains(ImageNames.stem(file.name())))
                .filter(file -> !isAnnotation(file.name(), bareStems) && !isShard(file.name(), folders))
                .toList();
    }

    /** Whether the folder has more images than unrelated data files. */
    public boolean hasMostlyImages() {
        return others.size() < images;
    }

    /** Whether a table beside the images is a dataset itself. Reads the start of the tables. */
    public boolean hasDataTable() {
        return others.stream()
                .filter(file -> !DataFormat.TEXT.fits(file.name()))
                .sorted(Comparator.comparing(ImageDetection::isJson))
                .limit(MAX_TABLES_READ)
                .anyMatch(this::isData);
    }

    /**
     * Returns whether a table looks like a dataset. A .json file is often a note or a model's settings, so it counts
     * only if it has both images and prompts.
     */
    private boolean isData(DataFile table) {
        try {
            FirstRows rows = new FirstRows(storage, format(table).orElseThrow(), table.status());
            Schema schema = rows.schema();
            ImageColumns columns = new ImageColumns(schema);
            if (isJson(table)) {
                return columns.image().isPresent() && columns.prompt().isPresent();
            }
            return columns.image().isPresent()
                    || columns.prompt().isPresent()
                    || !DatasetFormats.inferred(schema).isEmpty()
                    || SplitName.of(table.name()).kind().isPresent()
                    || schema.names().stream()
                            .anyMatch(column -> !schema.isScalar(column)
                                    && !rows.imagePaths(column).isEmpty());
        } catch (RunException e) {
            // Reading it as data reports the error.
            return !isJson(table);
        }
    }

    private static boolean isJson(DataFile file) {
        return file.name().toLowerCase(Locale.ROOT).endsWith(".json");
    }

    /**
     * Returns whether a text file in a subfolder is named after an image, such as captions/a.txt or labels/a.txt for
     * images/a.png.
     */
    private static boolean isAnnotation(String name, Set<String> bareStems) {
        return DataFormat.TEXT.fits(name)
                && name.contains("/")
                && bareStems.contains(ImageNames.stem(ImageNames.fileName(name)));
    }

    private static boolean isShard(String name, Set<String> folders) {
        Matcher shard = SHARD.matcher(name);
        return shard.matches() && folders.contains(shard.group(1) + "/");
    }

    private static Optional<DataFormat> format(DataFile file) {
        return Stream.of(DataFormat.values())
                .filter(format -> format != DataFormat.IMAGES && format.fits(file.name()))
                .findFirst();
    }
}
