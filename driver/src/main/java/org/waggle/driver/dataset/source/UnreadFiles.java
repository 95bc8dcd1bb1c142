package org.waggle.driver.dataset.source;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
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

    /** Keywords of held-out splits that also end the names of topics, as in web-dev and unit-testing. */
    private static final Pattern TOPIC = Pattern.compile("(?i)(?:.*/)?([^/]*\\p{L})[-_ ](?:dev|testing)[./].*");

    /** A file or folder that is named only for the train split, or a shard of that split. */
    private static final Pattern TRAIN_SPLIT =
            Pattern.compile("(?is)(.*[/=])?train(ing)?([-_ ]?[0-9]|[./]|_\\w+-[0-9]{5}-of-).*");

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
        refuseUnsplit(files, rest, trained);
        refuseTopics(files, trained);
        return trained.isEmpty()
                ? List.of()
                : Stream.of(configurations(rest, trained.get(0)), skipped(rest, trained))
                        .flatMap(Optional::stream)
                        .toList();
    }

    /** Whether a file is like train.csv beside test.csv. Other files are then taken for the source of those. */
    private static boolean isSurelySplit(DataFile trained, List<DataFile> files) {
        List<String> subject = subject(trained);
        boolean isPlain = TRAIN_SPLIT.matcher(trained.name()).matches();
        return files.stream()
                .anyMatch(file ->
                        file.use() == Use.HELD_OUT && (isPlain || subject(file).equals(subject)));
    }

    private static List<String> subject(DataFile file) {
        return new SplitName(file.name().replace('/', ' ')).otherWords();
    }

    private void refuseUnsplit(List<DataFile> files, List<DataFile> rest, List<DataFile> trained) {
        Set<String> stems = trained.stream().map(UnreadFiles::stem).collect(Collectors.toSet());
        // A file in another format is probably a copy if it has the same stem, or if the files name their split.
        boolean areNamed = trained.stream().anyMatch(file -> !file.group().isEmpty());
        List<String> names = rest.stream()
                .filter(file -> isInOtherFormat(file)
                        ? !areNamed && !stems.contains(stem(file))
                        : file.use() == Use.OTHER_SPLIT && file.note().isEmpty())
                .filter(file -> file.status().getLen() > 0 && hasPrompts(file))
                .map(DataFile::name)
                .toList();
        if (!names.isEmpty() && !trained.isEmpty() && trained.stream().noneMatch(file -> isSurelySplit(file, files))) {
            throw RunException.input(
                    "Cannot infer which files of data %s to train on: to read %s would leave"
                            + " out %s (to read all, give a pattern of files of one format as the data's path, such as '%s/%s';"
                            + " otherwise name only the files to read)",
                    settings.path(),
                    trained.get(0).name(),
                    Quote.listed(names),
                    settings.path().replaceFirst("/$", ""),
                    names.get(0).replaceAll("[^/]+/", "*/").replaceFirst("[^/]+(?=\\.[^./]+$)", "*"));
        }
    }

    private boolean isInOtherFormat(DataFile file) {
        return file.use() == Use.NO_DATA
                && !settings.format().fits(file.name())
                && !SplitName.of(file.name()).isHeldOut();
    }

    private boolean hasPrompts(DataFile file) {
        Set<String> columns = columnsIn(file).orElse(Set.of());
        return PROMPT_ROLES.stream()
                .anyMatch(role -> columns.contains(settings.columns().getOrDefault(role, "")));
    }

    /** Returns "sums" for sums.csv, and for the parts that Spark writes into the folder sums.parquet. */
    private static String stem(DataFile file) {
        String path = file.name().split("\\.", 2)[0];
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private void refuseTopics(List<DataFile> files, List<DataFile> trained) {
        if (!settings.heldOut().paths().contains(settings.path())
                || trained.stream().anyMatch(file -> !file.group().isEmpty())) {
            return;
        }
        Path root = new DataFiles(storage, settings.format()).root(settings.path());
        for (DataFile file : files) {
            String name = DataFiles.name(root, file.status());
            Matcher topic = TOPIC.matcher(name);
            if (topic.matches()
                    && !file.group().isEmpty()
                    && trained.stream()
                            .noneMatch(other ->
                                    DataFiles.name(root, other.status()).contains(topic.group(1)))) {
                throw RunException.input(
                        "Cannot infer which files of data %s to train on: %s is named like a held-out split, but no file"
                                + " like its train split (to train on it, rename it; to hold it out, %s)",
                        settings.path(),
                        name,
                        Term.SET_ADVICE.of(
                                "task.held-out=" + Storage.shown(file.status().getPath())));
            }
        }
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

    private static Optional<DataFormat> format(DataFile file) {
        return Stream.of(DataFormat.JSONL, DataFormat.PARQUET, DataFormat.CSV, DataFormat.ARROW)
                .filter(format -> format.fits(file.name()))
                .findFirst();
    }

    private static String folder(DataFile file) {
        return file.name().substring(0, file.name().lastIndexOf('/') + 1);
    }
}
