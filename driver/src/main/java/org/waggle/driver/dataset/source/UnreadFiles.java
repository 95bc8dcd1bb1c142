package org.waggle.driver.dataset.source;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.Preprocessing;

/** Reports the files of a dataset that are not read although they may hold rows, which stops a new run. */
public record UnreadFiles(Storage storage, Dataset settings) {
    /** Keywords of held-out splits that also end the names of topics, as in web-dev and bloodTest. */
    private static final Pattern TOPIC = Pattern.compile(
            "(?:.*/)?([^/]*\\p{L})(?:[-_ ]|(?<=\\p{Ll})(?=\\p{Lu}))(?i:dev|test|testing|evaluation|validation)[./].*");

    /**
     * Returns the warnings, given where the rows come from: the training rows first.
     *
     * @throws RunException if a file would be held out for a word that may be part of its topic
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
        refuseTopics(files, trained);
        // A further held-out split is not needed, except a sole test split, whose questions must stay out of training.
        boolean isSplit = rest.size() < files.size() || files.stream().anyMatch(file -> file.use() == Use.HELD_OUT);
        boolean lacksTests = settings.preprocessing() instanceof Preprocessing.Standard
                && !settings.heldOut().splitsTrainingData()
                && files.stream().noneMatch(file -> file.use() != Use.NO_DATA && new SplitName(file.group()).isTest());
        // A test file without a topic belongs to any train split.
        Set<String> topics = Stream.concat(Stream.of(""), trained.stream().map(file -> SplitName.topic(file.name())))
                .collect(Collectors.toSet());
        Predicate<String> isSpare = name -> isSplit
                && SplitName.of(name).isHeldOut()
                && !(lacksTests && SplitName.of(name).isTest() && topics.contains(SplitName.topic(name)));
        List<DataFile> unread = rest.stream()
                .filter(file -> !isSpare.test(file.name()))
                .filter(new RowFiles(storage, settings.format(), settings.columns()::values).among(files))
                .toList();
        return trained.isEmpty()
                ? List.of()
                : Stream.of(configurations(rest, trained.get(0)), skipped(unread, files))
                        .flatMap(Optional::stream)
                        .toList();
    }

    /**
     * Refuses a folder whose rows are spread over several formats, for inference, which reads all files of one.
     *
     * @throws RunException if a file in another format may hold rows
     */
    public static void requireOneFormat(Storage storage, String path, DataFormat format) {
        List<DataFile> files = new DataFiles(storage, format).list(path);
        DataFile read = files.stream()
                .filter(file -> file.use() != Use.NO_DATA)
                .findFirst()
                .orElseThrow();
        Supplier<Collection<String>> columns = () -> format == DataFormat.ORC || format == DataFormat.TEXT
                ? List.of()
                : new FirstRows(storage, format, read.status()).schema().names();
        Optional<DataFile> other = files.stream()
                .filter(file -> file.use() == Use.NO_DATA)
                .filter(new RowFiles(storage, format, columns).among(files))
                .findFirst();
        if (other.isPresent()) {
            throw RunException.input(
                    "Cannot read data %s: %s and %s may have rows in different formats (give a pattern of files of one format)",
                    path, read.name(), other.get().name());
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
                                        pattern.contains("*/") ? ", such as " + inFolder(pattern) : "")));
    }

    private Optional<Warning> skipped(List<DataFile> unread, List<DataFile> files) {
        if (unread.isEmpty()) {
            return Optional.empty();
        }
        String first = unread.get(0).name();
        List<DataFile> read = Stream.of(Use.TRAIN, Use.HELD_OUT)
                .flatMap(use -> files.stream().filter(file -> file.use() == use))
                .toList();
        String own = read.get(0).name();
        String reading = settings.format().fits(first)
                ? "give a pattern as the data's path, such as " + inFolder(like(first, own))
                : "unpack or convert them into files like " + own;
        return Optional.of(WarningKind.UNREAD_FILES.of(
                "files that may hold rows are not read: %s. To train on them, %s; to leave them out, name only the files to read, as in %s"
                        .formatted(
                                Quote.listed(unread.stream().map(DataFile::name).toList()),
                                reading,
                                inFolder(pattern(read)))));
    }

    /** Returns a pattern for the files with the depth and the extension of either name. */
    private static String like(String one, String other) {
        return alternatives(Stream.of(one, other)
                .map(name -> name.replaceAll("[^/]+/", "*/").replaceFirst("[^/]+(?=\\.[^./]+$)", "*")));
    }

    /** Returns a pattern for files, in which one * stands for the numbers of all parts, shards and partitions. */
    private static String pattern(List<DataFile> files) {
        return alternatives(files.stream()
                .map(file -> file.name().replaceAll("=[^/]*/", "=*/").replaceFirst("-[0-9]{5}[^./]*", "-*")));
    }

    private static String alternatives(Stream<String> patterns) {
        List<String> all = patterns.distinct().toList();
        String shown = all.stream().limit(Quote.ITEMS).collect(Collectors.joining(","));
        return all.size() == 1 ? shown : "{%s%s}".formatted(shown, all.size() > Quote.ITEMS ? ",…" : "");
    }

    private String inFolder(String pattern) {
        return "'%s/%s'".formatted(settings.path().replaceFirst("/$", ""), pattern);
    }

    /** Refuses a file that would be held out for the last word of its topic. */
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
}
