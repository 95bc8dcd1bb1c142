package org.waggle.executor.prompt.task;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.NamedSets;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Resource;

/** Defines a dataset's held-out split, which is evaluated but never trained on. */
public sealed interface HeldOut extends Component {
    /** Returns the sets that this split consists of. */
    default List<HeldOut> parts() {
        return List.of(this);
    }

    /** Returns the paths of the sets that are files. */
    default List<String> paths() {
        return parts().stream()
                .flatMap(set -> set instanceof Files files ? Stream.of(files.path()) : Stream.empty())
                .toList();
    }

    /** Returns whether the split is taken from the training data, rather than read from data of its own. */
    default boolean splitsTrainingData() {
        return splitsByHash() || this instanceof Marked;
    }

    /** Returns whether hashes alone choose the held-out rows, whatever the data says about its splits. */
    default boolean splitsByHash() {
        return this instanceof Share || this instanceof Count;
    }

    /** Returns whether a column of the training data says which of its rows are held out. */
    default boolean readsColumn(String name) {
        return false;
    }

    @Doc(
            "Holds out the rows that a column named split, set, subset, partition or fold, or a flag such as is_test, marks as validation rows, or else as test rows. Test rows are never"
                    + " trained on. Without such rows, it is the share " + Split.HELD_OUT_SHARE + ".")
    record Marked() implements HeldOut {
        /** What is held out of rows without marks. */
        public static final Share OTHERWISE = new Share(Split.HELD_OUT_SHARE);

        private static final Set<String> SPLITS = Stream.of("data", "dataset")
                .flatMap(word -> Stream.of("", word, word + "-", word + "_", word + " "))
                .map(prefix -> prefix + "split")
                .collect(Collectors.toUnmodifiableSet());

        private static final Pattern FLAG = Pattern.compile(
                "(?i)(?:i[sn][-_ ]?(?!training$|dev$)|(?:used?[-_ ]?)?for[-_ ]?|(?=h|.+set$))"
                        + "((?:train|test)(?:ing)?|val(?:idation)?|eval(?:uation)?|dev|h[eo]ld[-_ ]?out)(?:[-_ ]?set)?");

        /** Returns the split whose rows a flag of this name marks, as is_test does; empty for any other name. */
        public static Optional<String> flaggedSplit(String name) {
            return Optional.of(FLAG.matcher(name)).filter(Matcher::matches).map(flag -> flag.group(1));
        }

        /** Returns whether a column of this name holds nothing but splits. A subset may also be a topic. */
        public static boolean namesSplits(String name) {
            return SPLITS.contains(name.toLowerCase(Locale.ROOT));
        }

        @Override
        public boolean readsColumn(String name) {
            return namesSplits(name)
                    || flaggedSplit(name).isPresent()
                    || Stream.of("set", "subset", "partition", "fold").anyMatch(name::equalsIgnoreCase);
        }
    }

    @Doc(
            "Holds out this many prompts, each with all of its examples. They are chosen by hash, which takes one more pass"
                    + " over the data. A series keeps those of its first run.")
    record Count(
            @Shorthand("[1-9][0-9]*") @Doc("Number of prompts to hold out, >= 1.")
            int count) implements HeldOut {
        public Count {
            Check.that(count >= 1, "count", count, "must be >= 1");
        }
    }

    @Doc("Holds out a fraction of the examples by prompt hash, so added data does not move examples between splits. If"
            + " that selects none of a small dataset, a run outside a series takes the fraction as a count.")
    record Share(
            @Shorthand @Doc("Fraction to hold out, in [0, 1).")
            double share) implements HeldOut {
        public Share {
            Check.that(
                    share >= 0 && share < 1,
                    "share",
                    share,
                    "must be in [0, 1); for a number of prompts, write an integer, as in held-out: 50");
        }
    }

    @Doc("Reads the held-out set from separate files with the same format and columns. Overlapping training"
            + " examples are dropped.")
    record Files(
            @Shorthand
            @Resource(Resource.Kind.DATA)
            @Doc("File, folder or glob, as a local path or Hadoop URI. For a folder with a train split, uses its"
                    + " validation split, else its test split.")
            String path)
            implements HeldOut {
        public Files {
            Check.that(!path.isBlank(), "path", "''", "must name files");
        }
    }

    @Doc("Reads the held-out set from another table or query with the same columns. Overlapping training"
            + " examples are dropped.")
    record Rows(
            @Default("''") @Doc("Table or view name, such as sales.test; empty if sql is set.")
            String name,

            @Default("''") @Doc("Spark SQL query; empty if name is set.")
            String sql,

            @Default("[]")
            @Doc("Tables or views of test rows, which are not evaluated. Overlapping training examples are dropped.")
            List<String> tests)
            implements HeldOut {
        /** Checks that exactly one of {@code name} and {@code sql} is set. */
        public Rows {
            Table.query(name, sql);
            Check.that(tests.stream().noneMatch(String::isBlank), "tests", "''", "must name tables or views");
            tests = List.copyOf(tests);
        }

        /** Returns the SQL query that selects the rows. */
        public String query() {
            return Table.query(name, sql);
        }
    }

    @Doc("Holds out several sets with the same format and columns. Each gets metrics of its own, with set/NAME/ before"
            + " the metric's name; the plain metric is their mean. Overlapping training examples are dropped.")
    record Named(
            @Doc("The sets by name, each of type files or table.")
            Map<String, HeldOut> sets) implements HeldOut, NamedSets {
        /** Checks that each set has data of its own, and a name that suits metrics and folders. */
        public Named {
            Check.that(!sets.isEmpty(), "sets", "{}", "must name at least one set");
            sets.forEach((name, set) -> {
                Check.that(
                        name.matches("[A-Za-z0-9][A-Za-z0-9_-]*"), "sets", name, "must be letters, digits, '_' or '-'");
                Check.that(set instanceof Files || set instanceof Rows, "sets", name, "must be files or a table");
            });
            sets = Collections.unmodifiableMap(new TreeMap<>(sets));
        }

        @Override
        public SortedSet<String> names() {
            return new TreeSet<>(sets.keySet());
        }

        @Override
        public List<HeldOut> parts() {
            return List.copyOf(sets.values());
        }
    }
}
