package org.waggle.service.run;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.datasources.HadoopFsRelation;
import org.apache.spark.sql.execution.datasources.LogicalRelation;
import org.jspecify.annotations.Nullable;
import org.waggle.common.message.PythonWording;
import org.waggle.common.message.Term;
import org.waggle.common.warning.Warning;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.observe.status.Labels;
import org.waggle.driver.spark.SessionVariables;
import org.waggle.driver.spark.SparkTypes;
import org.waggle.driver.table.KeywordNames;
import org.waggle.service.store.Uploads;
import scala.Tuple2;

/**
 * The work that a client asks for.
 *
 * @param folder the run folder; for an evaluation, the trained model, or empty for the untrained one
 * @param isNumbered whether a number is appended to a folder that is taken
 * @param table the training data, unless the overrides name them
 * @param views further tables, by the names that the overrides use
 * @param wording the script's names for settings
 * @param warnings those that the script has raised and shown
 * @param channels the reward channels whose functions run in the script
 * @param owner the user who sends the order
 * @param tags null for none, or to keep those of a resumed run
 * @param priority null for 0, or to keep that of a resumed run
 * @param recipe that of a command, whose messages then have the command line's words; null for a script
 */
public record Order(
        Kind kind,
        Attendance attendance,
        String folder,
        boolean isNumbered,
        List<String> overrides,
        @Nullable Dataset<Row> table,
        Map<String, Dataset<Row>> views,
        @Nullable KeywordNames wording,
        List<Warning> warnings,
        List<String> channels,
        @Nullable String owner,
        @Nullable List<String> tags,
        @Nullable Integer priority,
        @Nullable RecipeText recipe) {
    /** What is to be done. */
    public enum Kind {
        TRAIN,
        RESUME,
        /** Resumes a run whose driver has died, perhaps on another machine. */
        RECOVER,
        EVALUATE
    }

    /** What the script does meanwhile. */
    public enum Attendance {
        /** It does not wait for the run. */
        NONE,
        WAITS,
        /** It asks for each step. */
        STEERS
    }

    static Order toRecover(String folder, List<String> overrides) {
        return new Order(
                Kind.RECOVER,
                Attendance.NONE,
                folder,
                false,
                overrides,
                null,
                Map.of(),
                null,
                List.of(),
                List.of(),
                null,
                null,
                null,
                null);
    }

    /** Returns the run's labels, given those that a resumed run has had. Resuming does not change its owner. */
    Labels labels(Optional<Labels> before) {
        Labels kept = before.orElse(new Labels(Objects.toString(owner, ""), List.of(), 0));
        return new Labels(
                kept.owner(), tags == null ? kept.tags() : tags, priority == null ? kept.priority() : priority);
    }

    /** Returns the recipe that the overrides apply to. A script's is empty, and has the name of its run. */
    RecipeText recipeIn(Path run) {
        return recipe == null ? new RecipeText(run.getName(), "{}") : recipe;
    }

    /** Returns how the run's console prints marked text. */
    UnaryOperator<String> words(boolean isRemote) {
        return recipe == null ? python(isRemote)::of : Order::inCommand;
    }

    UnaryOperator<String> errorWords() {
        return recipe == null ? python(false).withoutKeywords()::of : Order::inCommand;
    }

    /** Prints marked text for a command that has {@code --remote}. Like Python's, it hides the names of uploads. */
    public static String inCommand(String marked) {
        return PythonWording.DEFAULT.of(Term.remote(marked));
    }

    private PythonWording python(boolean isRemote) {
        KeywordNames names = wording == null ? new KeywordNames(Set.of(), "settings", null) : wording;
        return new PythonWording(names, names.settings(), isRemote, Objects.toString(names.resuming(), ""));
    }

    /** Returns what only this client can give the run, in words. */
    List<String> needs(SparkSession spark) {
        SparkConf server = spark.sparkContext().getConf();
        Stream<String> settings = SparkTypes.list(spark.conf().getAll()).stream()
                .filter(setting -> !setting._2().equals(server.get(setting._1(), null)))
                .map(Tuple2::_1)
                .filter(key -> key.startsWith(SessionVariables.PREFIX) || !key.startsWith("spark."))
                .sorted()
                .map(key -> "the setting " + key);
        return Stream.concat(needsClient() ? Stream.of("its script") : Stream.empty(), settings)
                .toList();
    }

    /** Returns the names of the uploads that its recipe and its tables read. */
    Stream<String> uploads() {
        Stream<String> files = Stream.concat(Stream.ofNullable(table), views.values().stream())
                .flatMap(
                        rows -> SparkTypes.list(rows.queryExecution().analyzed().collectLeaves()).stream())
                .flatMap(leaf ->
                        leaf instanceof LogicalRelation read && read.relation() instanceof HadoopFsRelation stored
                                ? SparkTypes.list(stored.location().rootPaths()).stream()
                                        .map(Path::toString)
                                : Stream.empty());
        return Uploads.namedIn(Stream.concat(overrides.stream(), files).toList());
    }

    boolean needsClient() {
        return attendance == Attendance.STEERS || !channels.isEmpty() || kind == Kind.EVALUATE;
    }
}
