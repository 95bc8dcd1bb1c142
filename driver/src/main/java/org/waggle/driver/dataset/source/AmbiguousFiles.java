package org.waggle.driver.dataset.source;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.layout.DataFile.Use;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.prompt.task.Dataset;

/**
 * Stops a run if the names of a dataset's files do not tell which of them are to be trained on.
 *
 * @param files all of the dataset's files
 * @param trained those that would be trained on
 */
record AmbiguousFiles(Storage storage, Dataset settings, List<DataFile> files, List<DataFile> trained) {
    /** Keywords of held-out splits that also end the names of topics, as in web-dev and unit-testing. */
    private static final Pattern TOPIC = Pattern.compile("(?i)(?:.*/)?([^/]*\\p{L})[-_ ](?:dev|testing)[./].*");

    /** A file or folder that is named only for the train split, or a shard of that split. */
    private static final Pattern TRAIN_SPLIT =
            Pattern.compile("(?is)(.*[/=])?train(ing)?([-_ ]?[0-9]|[./]|_\\w+-[0-9]{5}-of-).*");

    /** Marks a file that Hugging Face datasets has converted from others. */
    private static final Pattern SHARD = Pattern.compile("-[0-9]{5}-of-[0-9]{5}");

    private static final Pattern OPAQUE_TABLE = Pattern.compile("(?is).*\\.(xls[xmb]?|ods|orc|avro)");

    private static final Pattern EXTENSION =
            Pattern.compile("(?is)\\.(jsonl?|ndjson|[ct]sv|parquet|arrow|orc|txt|xls[xmb]?|ods|avro)\\b.*");

    /** Whether a file is like train.csv beside test.csv. Other files are then taken for the source of those. */
    private boolean isSurelySplit(DataFile trained) {
        List<String> subject = subject(trained);
        boolean isPlain = TRAIN_SPLIT.matcher(trained.name()).matches();
        return files.stream()
                .anyMatch(file ->
                        file.use() == Use.HELD_OUT && (isPlain || subject(file).equals(subject)));
    }

    private static List<String> subject(DataFile file) {
        return new SplitName(file.name().replace('/', ' ')).otherWords();
    }

    /**
     * Refuses files with prompts that are in no split, or in another format.
     *
     * @param rest the files that are not held out
     */
    void refuseUnsplit(List<DataFile> rest, Predicate<DataFile> hasPrompts) {
        boolean isSplit = trained.stream().anyMatch(this::isSurelySplit);
        List<String> names = rest.stream()
                .filter(file -> file.status().getLen() > 0)
                .filter(file -> isInOtherFormat(file)
                        ? !isCopy(file, trained)
                                && (!isSplit || SplitName.of(file.name()).kind().isPresent())
                        : !isSplit
                                && file.use() == Use.OTHER_SPLIT
                                && file.note().isEmpty())
                .filter(file -> isOpaqueTable(file) || hasPrompts.test(file))
                .map(DataFile::name)
                .toList();
        if (!names.isEmpty() && !trained.isEmpty()) {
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

    /** Whether a file is a table whose columns cannot be looked at here. Iceberg keeps Avro files as metadata. */
    static boolean isOpaqueTable(DataFile file) {
        return OPAQUE_TABLE.matcher(file.name()).matches() && !("/" + file.name()).contains("/metadata/");
    }

    /** Whether a file in another format has the name of one that is read, or either is a published conversion. */
    static boolean isCopy(DataFile file, List<DataFile> read) {
        String stem = stem(file);
        return SHARD.matcher(file.name()).find()
                || read.stream()
                        .anyMatch(one -> stem(one).equals(stem)
                                || SHARD.matcher(one.name()).find());
    }

    /** Returns "sums" for sums.csv.gz, and for the parts that Spark writes into the folder sums.parquet. */
    private static String stem(DataFile file) {
        return EXTENSION.matcher(file.name()).replaceFirst("");
    }

    /** Refuses a file that would be held out for the last word of its topic. */
    void refuseTopics() {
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
