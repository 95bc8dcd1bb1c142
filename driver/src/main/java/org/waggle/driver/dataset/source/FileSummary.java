package org.waggle.driver.dataset.source;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.ShortList;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.imagefolder.ImageNames;
import org.waggle.driver.dataset.lake.ConnectedTable;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;

/** Lists a dataset's used and skipped files, with one line for each group with the same use and split. */
public record FileSummary(List<String> used, List<String> skipped) {
    private static final int NAMES_SHOWN = 4;
    private static final Pattern DATABASE = Pattern.compile("(?is)(?!(.*/)?thumbs\\.db).*\\.(sqlite3?|db)");

    /** Returns all lines. */
    public List<String> lines() {
        return Stream.concat(used.stream(), skipped.stream()).toList();
    }

    /**
     * Groups the files of a dataset.
     *
     * @param hasImagePaths whether rows may name image files
     */
    public static FileSummary of(
            Storage storage, Dataset settings, DataOrigin train, List<DataOrigin> heldOut, boolean hasImagePaths) {
        DataFiles finder = new DataFiles(storage, settings.format());
        Map<String, DataFile> files = new LinkedHashMap<>();
        finder.list(settings.path()).forEach(file -> files.put(uri(file), file));
        settings.heldOut()
                .paths()
                .forEach(path -> finder.list(path).forEach(file -> files.putIfAbsent(uri(file), file)));
        // A connector decides which files of its table are read.
        Stream.concat(table(train), heldOut.stream().flatMap(FileSummary::table))
                .forEach(table -> files.values()
                        .removeIf(file -> table.contains(file.status().getPath())));
        List<DataFile> evaluated = heldOut.stream()
                .flatMap(origin -> remove(files, origin).stream())
                .toList();
        List<DataFile> trained = remove(files, train);
        List<String> lines = new ArrayList<>(grouped(
                "train files", trained.stream().map(FileSummary::withWarning).toList()));
        table(train).forEach(table -> lines.add("train table: " + table.description()));
        lines.addAll(grouped("held-out files", evaluated));
        heldOut.stream()
                .flatMap(FileSummary::table)
                .forEach(table -> lines.add("held-out table: " + table.description()));
        if (settings.format() != DataFormat.IMAGES && hasImagePaths) {
            lines.addAll(grouped("image files", removeNamed(files, ImageNames::isImage)));
        }
        lines.addAll(grouped(
                "database files",
                removeNamed(files, file -> DATABASE.matcher(file.name()).matches())));
        return new FileSummary(
                lines,
                grouped(
                        "skipped files",
                        files.values().stream().map(FileSummary::withReason).toList()));
    }

    private static Stream<ConnectedTable> table(DataOrigin origin) {
        return origin instanceof DataOrigin.Rows rows ? rows.folder().stream() : Stream.empty();
    }

    /**
     * Adds a warning to a training file that is named like a held-out split. An explicit file or pattern is used as
     * given, even if it matches a test split.
     */
    private static DataFile withWarning(DataFile file) {
        return SplitName.of(file.name().replaceAll("[^/]*=[^/]*/", "")).isHeldOut()
                        && file.note().isEmpty()
                ? file.as(file.use(), "named like a held-out split, but task.path selects it")
                : file;
    }

    private static DataFile withReason(DataFile file) {
        if (file.use() == DataFile.Use.TRAIN) {
            return file.as(file.use(), "not selected for this run");
        }
        return file.note().isEmpty() ? file.as(file.use(), "not in the train split") : file;
    }

    private static List<DataFile> remove(Map<String, DataFile> files, DataOrigin origin) {
        return origin.files().stream()
                .map(file -> files.remove(file.path()))
                .filter(Objects::nonNull)
                .toList();
    }

    /**
     * Removes the files that match {@code kind} from the map, and returns them. Such files hold no dataset rows, but a
     * row or the recipe may refer to them.
     */
    private static List<DataFile> removeNamed(Map<String, DataFile> files, Predicate<DataFile> kind) {
        List<DataFile> named = files.values().stream()
                .filter(kind)
                .map(file -> file.as(file.use(), "read only where a row or the recipe names them"))
                .toList();
        named.forEach(file -> files.remove(uri(file)));
        return named;
    }

    private static String uri(DataFile file) {
        return file.status().getPath().toString();
    }

    private static List<String> grouped(String title, List<DataFile> files) {
        Map<String, List<String>> groups = new TreeMap<>();
        files.forEach(file ->
                groups.computeIfAbsent(file.note(), note -> new ArrayList<>()).add(file.name()));
        List<String> lines = new ArrayList<>();
        groups.forEach((note, names) -> lines.add("%s: %s%s"
                .formatted(title, ShortList.of(names, NAMES_SHOWN), note.isEmpty() ? "" : " (" + note + ")")));
        return lines;
    }
}
