package org.waggle.driver.dataset.layout;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.executor.prompt.task.HeldOut;

/**
 * The split that a file belongs to, by the naming conventions of Hugging Face datasets.
 *
 * @param name such as {@code train} or {@code test_prefs}; empty if the file names none
 */
public record SplitName(String name) {
    private static final Pattern SHARD = Pattern.compile("(?:^|/)(\\w+)-[0-9]{5}-of-[0-9]{5}[^/]*$");
    /** A name such as HumanEval is that of a dataset. */
    private static final Pattern SEPARATORS = Pattern.compile("[-._ =0-9]+|(?<=\\p{Ll})(?=\\p{Lu})(?!Eval)");

    private static final Pattern PARTITION = Pattern.compile("(?<![^/])([^/=]+)=([^/]*)/");
    private static final Pattern HOLD_OUT = Pattern.compile("(?i)h[eo]ld[-_ ]?out");

    /** With an object, as in validate_address, the word names a task. */
    private static final Pattern VERB = Pattern.compile("(?i)validate(?=[-_ ]?+(?!set|data)\\p{L})");

    /** The standard splits, each with its keywords. */
    public enum Kind {
        TRAIN("train|training|trn|restval"),
        VALIDATION("validation|validate|valid|dev|val"),
        TEST("test|testing|tst|devtest|eval|evaluation|holdout");

        private final Pattern keywords;

        Kind(String keywords) {
            this.keywords = Pattern.compile("(?:" + keywords + ")(?:data)?(?:set)?", Pattern.CASE_INSENSITIVE);
        }

        /** Returns the name that Hugging Face datasets gives such a split. */
        public String standardName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Returns the reader of splits for the relative paths of a dataset. A folder {@code key=value} names a split only
     * if its key is a name for splits, or all values of that key name one: {@code domain=train} may be about railways.
     * A held-out file beside its train file, as reviews_test.csv beside reviews_train.csv, is held out in any folder.
     */
    static Function<String, SplitName> among(List<String> paths) {
        Set<String> otherKeys = paths.stream()
                .flatMap(path -> PARTITION.matcher(path).results())
                .filter(folder -> !HeldOut.Marked.namesSplits(folder.group(1))
                        && kind(folder.group(2)).isEmpty())
                .map(folder -> folder.group(1))
                .collect(Collectors.toSet());
        Set<String> trained = paths.stream()
                .filter(path -> kind(fileName(path)).equals(Optional.of(Kind.TRAIN)))
                .map(SplitName::subject)
                .collect(Collectors.toSet());
        return path -> {
            SplitName split =
                    of(PARTITION.matcher(path).replaceAll(folder -> otherKeys.contains(folder.group(1)) ? "" : "$0"));
            SplitName own = of(fileName(path));
            return own.isHeldOut() && !split.isHeldOut() && trained.contains(subject(path)) ? own : split;
        };
    }

    private static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns what the files of one table's splits share: the folder, and the topic. */
    private static String subject(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1) + topic(path);
    }

    /** Returns the other words of a file's name, before any dot or the number of a shard. Spark's parts have none. */
    public static String topic(String path) {
        List<String> words = stem(SHARD.matcher(fileName(path))
                        .replaceFirst("$1")
                        .replaceFirst("^part-[0-9]{5}.*", ""))
                .otherWords();
        return String.join(" ", words).toLowerCase(Locale.ROOT);
    }

    private static SplitName stem(String file) {
        return new SplitName(file.replaceFirst("\\..*", ""));
    }

    /**
     * Reads the split from a relative path: a shard's prefix, else a file named only as a held-out split, else the
     * innermost folder, else the file name.
     */
    public static SplitName of(String path) {
        Matcher shard = SHARD.matcher(path);
        boolean isShard = shard.find();
        if (isShard && kind(shard.group(1)).isPresent()) {
            return new SplitName(shard.group(1));
        }
        List<String> parts = new ArrayList<>(List.of(path.split("/", -1)));
        Collections.reverse(parts);
        // A folder such as training_data may hold the files of all splits.
        if (!namesOnlyHeldOutSplit(parts.get(0))) {
            Collections.rotate(parts, -1);
        }
        for (String part : parts) {
            Optional<Kind> kind = kind(part);
            if (kind.isPresent()) {
                // Only the library's own layouts name a split exactly: train-a.jsonl and train-b.jsonl are one split.
                return new SplitName(
                        isShard && !part.contains(".") ? part : kind.get().standardName());
            }
        }
        return new SplitName("");
    }

    private static boolean namesOnlyHeldOutSplit(String file) {
        SplitName stem = stem(file);
        return stem.name.matches("\\D+")
                && stem.isHeldOut()
                && stem.otherWords().isEmpty();
    }

    /** Returns the kind of this split; empty if its name is not a conventional one. */
    public Optional<Kind> kind() {
        return kind(name);
    }

    /** Returns the words of the name that are no keywords: {@code web} for {@code web-dev}. */
    public List<String> otherWords() {
        return words(name)
                .filter(word -> !word.isEmpty() && kind(word).isEmpty())
                .toList();
    }

    private static Stream<String> words(String text) {
        return SEPARATORS.splitAsStream(
                VERB.matcher(HOLD_OUT.matcher(text).replaceAll("holdout")).replaceAll("check"));
    }

    /** Returns whether this is a validation or test split. */
    public boolean isHeldOut() {
        return kind().filter(kind -> kind != Kind.TRAIN).isPresent();
    }

    /** Returns whether this is a test split. */
    public boolean isTest() {
        return kind().equals(Optional.of(Kind.TEST));
    }

    /**
     * Returns the kind of split that a name indicates. The last keyword decides, so unit_test_train.jsonl is a train
     * split.
     */
    private static Optional<Kind> kind(String text) {
        return words(text)
                .flatMap(word -> Stream.of(Kind.values())
                        .filter(kind -> kind.keywords.matcher(word).matches()))
                .reduce((earlier, later) -> later);
    }
}
