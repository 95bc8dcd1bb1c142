package org.waggle.driver.dataset.source;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.layout.DataFile.Use;
import org.waggle.driver.dataset.layout.FirstRows;
import org.waggle.driver.dataset.layout.FolderLayout;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/** Reports the files of a text dataset that are passed over though they look like training data. */
public record UnreadFiles(Storage storage, Dataset settings) {
    private static final Pattern OTHER_DATA = Pattern.compile(
            "(?is).*(\\.(xls[xmb]?|ods|zip|tar|tgz|7z|xz|avro|orc|feather|pkl)|\\.tar\\.\\w+|train[^/]*\\.txt)");

    /** What describes or builds a dataset. */
    private static final Pattern ANCILLARY = Pattern.compile(
            "(?is).*\\.(md|rst|html|bib|cff|png|jpe?g|gif|svg|py|pyc|ipynb|sh|ya?ml|toml|cfg|ini|log|lock|crc|md5|sha\\d*|dvc)"
                    + "|(.*/)?(requirements[^/]*\\.txt|(makefile|dockerfile|notice|copying|citation|(md5|sha\\d*)sums?)(\\.txt)?)");

    /** Splits for another stage of training, as UltraChat and UltraFeedback have them. */
    private static final Pattern STAGE = Pattern.compile("train_(sft|prefs|gen)");

    private static final List<String> PROMPT_ROLES =
            List.of(RowTask.PROMPT, RowTask.MESSAGES, RowTask.TEXT, RowTask.CHOSEN);

    /**
     * Returns the warnings, given where the rows come from: the training rows first.
     *
     * @throws RunException if files with the dataset's columns would not be trained on, and may have been meant to be
     */
    public List<Warning> warnings(List<DataOrigin> origins) {
        if (settings.format() == DataFormat.IMAGES || !(origins.get(0) instanceof DataOrigin.Files)) {
            return List.of();
        }
        List<DataFile> files = new DataFiles(storage, settings.format()).list(settings.path());
        Set<String> heldOut = origins.stream()
                .skip(1)
                .flatMap(origin -> origin.files().stream())
                .map(SourceFile::path)
                .collect(Collectors.toSet());
        List<DataFile> rest = files.stream()
                .filter(file -> !heldOut.contains(file.status().getPath().toString()))
                .toList();
        List<DataFile> trained =
                rest.stream().filter(file -> file.use() == Use.TRAIN).toList();
        AmbiguousFiles ambiguous = new AmbiguousFiles(storage, settings, files, trained);
        ambiguous.refuseUnsplit(rest, this::hasPrompts);
        ambiguous.refuseTopics();
        return trained.isEmpty()
                ? List.of()
                : Stream.of(configurations(rest, trained.get(0)), skipped(rest, trained))
                        .flatMap(Optional::stream)
                        .toList();
    }

    /**
     * Refuses a folder whose rows are spread over several formats, for inference, which reads all files of one.
     *
     * @throws RunException if a file in another format may share a column with those that are read, and is no copy
     */
    public static void requireOneFormat(Storage storage, String path, DataFormat format) {
        Map<Boolean, List<DataFile>> byFormat = new DataFiles(storage, format)
                .list(path).stream()
                        .filter(file -> file.status().getLen() > 0
                                && (format(file).isPresent() || AmbiguousFiles.isOpaqueTable(file)))
                        .collect(Collectors.partitioningBy(file -> format.fits(file.name())));
        List<DataFile> read = byFormat.getOrDefault(true, List.of()).stream()
                .filter(file -> file.use() != Use.NO_DATA)
                .toList();
        for (DataFile other : byFormat.getOrDefault(false, List.of())) {
            if (!read.isEmpty()
                    && !AmbiguousFiles.isCopy(other, read)
                    && mayShareColumns(storage, other, read.get(0))) {
                throw RunException.input(
                        "Cannot read data %s: %s and %s have rows in different formats (give a pattern of files of one format)",
                        path, read.get(0).name(), other.name());
            }
        }
    }

    private static boolean mayShareColumns(Storage storage, DataFile one, DataFile other) {
        return AmbiguousFiles.isOpaqueTable(one)
                || AmbiguousFiles.isOpaqueTable(other)
                || !Collections.disjoint(columnNames(storage, one), columnNames(storage, other));
    }

    /** Returns none for a file that has no rows, such as a description in JSON. */
    private static Set<String> columnNames(Storage storage, DataFile file) {
        try {
            return Set.copyOf(new FirstRows(storage, format(file).orElseThrow(), file.status())
                    .schema()
                    .names());
        } catch (RunException e) {
            return Set.of();
        }
    }

    private boolean hasPrompts(DataFile file) {
        Set<String> columns = columnsIn(file).orElse(Set.of());
        return PROMPT_ROLES.stream()
                .anyMatch(role -> columns.contains(settings.columns().getOrDefault(role, "")));
    }

    private Optional<Warning> configurations(List<DataFile> files, DataFile trained) {
        List<String> names = files.stream()
                .filter(file -> file.use() == Use.OTHER_CONFIGURATION)
                .map(file -> Quote.of(file.group()))
                .distinct()
                .toList();
        String pattern = trained.name().replaceFirst("[^/]+/(?=[^/]+$)", "*/").replaceFirst("train[^/]*$", "train*");
        return Optional.of(names)
                .filter(any -> !any.isEmpty())
                .map(any -> WarningKind.UNREAD_CONFIGURATIONS.of(
                        ("configurations that are not read: %s. The dataset has no default, so only its first is read, in %s. To"
                                        + " read all, give a pattern as the data's path%s; to choose one, give its folder or files")
                                .formatted(
                                        Quote.listed(names),
                                        trained.name(),
                                        pattern.contains("*/")
                                                ? ", such as '%s/%s'"
                                                        .formatted(
                                                                settings.path().replaceFirst("/$", ""), pattern)
                                                : "")));
    }

    private Optional<Warning> skipped(List<DataFile> files, List<DataFile> trained) {
        Set<String> folders = trained.stream().map(UnreadFiles::folder).collect(Collectors.toSet());
        List<String> names = files.stream()
                .filter(file -> file.status().getLen() > 0 && looksLikeTrainingData(file, folders))
                .filter(file -> (folders.contains(folder(file)) && !file.name().endsWith(".json")) || hasColumns(file))
                .map(file -> "%s (%,d bytes, %s)"
                        .formatted(
                                file.name(),
                                file.status().getLen(),
                                FileSummary.withReason(file).note()))
                .toList();
        return Optional.of(names)
                .filter(any -> !any.isEmpty())
                .map(any -> WarningKind.UNREAD_FILES.of(
                        ("data files that are not read: %s. To train on them, give a pattern of files of one format as the data's"
                                        + " path, or join them with SQL; otherwise name only the files to read")
                                .formatted(Quote.listed(names))));
    }

    /** Beside the training files, any unknown file may matter. Other folders also hold databases, images and code. */
    private boolean looksLikeTrainingData(DataFile file, Set<String> trainedFolders) {
        return switch (file.use()) {
            case UNLISTED -> true;
            case OTHER_SPLIT ->
                file.note().isEmpty()
                        || (!file.group().isEmpty()
                                && !STAGE.matcher(file.group()).matches()
                                && !SplitName.of(file.group()).isHeldOut());
            // An Iceberg table keeps JSON and Avro files in its metadata folder.
            case NO_DATA ->
                !settings.format().fits(file.name())
                        && !FolderLayout.isMetadata(file)
                        && !("/" + file.name()).contains("/metadata/")
                        && (format(file).isPresent()
                                || OTHER_DATA.matcher(file.name()).matches()
                                || (trainedFolders.contains(folder(file))
                                        && !ANCILLARY.matcher(file.name()).matches()));
            default -> false;
        };
    }

    /** Whether a file may have rows of this dataset. Side tables and descriptions share no column with it. */
    private boolean hasColumns(DataFile file) {
        return columnsIn(file).map(columns -> !columns.isEmpty()).orElse(true);
    }

    /** Returns the columns with a role that a file has; empty if it cannot be read, unless it is any kind of JSON. */
    private Optional<Set<String>> columnsIn(DataFile file) {
        try {
            return format(file)
                    .map(format -> new FirstRows(storage, format, file.status()).schema())
                    .map(schema -> settings.columns().values().stream()
                            .filter(column -> !schema.sample(column).isMissingNode())
                            .collect(Collectors.toSet()));
        } catch (RunException e) {
            return file.name().endsWith(".json") ? Optional.of(Set.of()) : Optional.empty();
        }
    }

    static Optional<DataFormat> format(DataFile file) {
        return Stream.of(DataFormat.JSONL, DataFormat.PARQUET, DataFormat.CSV, DataFormat.ARROW)
                .filter(format -> format.fits(file.name()))
                .findFirst();
    }

    private static String folder(DataFile file) {
        return file.name().substring(0, file.name().lastIndexOf('/') + 1);
    }
}
