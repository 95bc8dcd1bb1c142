package org.waggle.driver.dataset.tables;

import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.TableReader.OwnSchemas;
import org.waggle.common.spi.TableReader.ReferenceQueries;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.RowColumns;

/** Runs the reference queries of a recipe's rewards, and compares their results with Spark's. */
public final class ReferenceCheck {
    private static final int MAX_PROBLEMS_PER_SPLIT = 5000;
    private static final String WARNINGS_FILE = "reference-hints.txt";

    private final SparkSession spark = SparkSession.builder().getOrCreate().newSession();

    /** Opens a Spark session with a view of each table snapshot, named by the table's unqualified name. */
    public ReferenceCheck(TableSnapshots tables) {
        for (Snapshot table : tables.parquetTables()) {
            spark.read()
                    .parquet(table.files().stream()
                            .map(Path::new)
                            .map(LiteralPaths::glob)
                            .toArray(String[]::new))
                    .createOrReplaceTempView(
                            RowColumns.quoted(table.name().get(table.name().size() - 1)));
        }
    }

    /**
     * Logs a report on the rewards' ground-truth SQL queries. The recipe must be bound to its table snapshots, and its
     * dataset must be open.
     */
    public void report(Recipe recipe, Log log) {
        for (ReferenceQueries reward : rewards(recipe)) {
            reward.report(
                    problems(recipe).toList(),
                    this::rows,
                    log,
                    warning -> log.warn(WarningKind.REFERENCE_QUERIES.of(warning)));
        }
    }

    /**
     * Returns the warnings about reference queries that the run stored at its start, or computes them if no file was
     * stored. The recipe must be bound to its tables, and its task opened.
     */
    public static List<String> warnings(Recipe recipe, Storage storage, RunFolder run) {
        Path file = new Path(run.tables(), WARNINGS_FILE);
        return storage.exists(file)
                ? new String(storage.read(file), StandardCharsets.UTF_8).lines().toList()
                : ask(
                        recipe,
                        (reward, problems) -> reward.tried(List.of(), problems).warnings());
    }

    /**
     * Tries the reference queries for a new run, and stores the {@link #warnings}. The recipe must be bound to its
     * tables, and its task opened.
     *
     * @throws RunException if the query fails for a problem on which a failed reward would stop the run
     */
    public static void prepare(Recipe recipe, Storage storage, RunFolder run) {
        if (rewards(recipe).isEmpty()) {
            return;
        }
        Map<ReferenceQueries, Set<Problem>> required = required(recipe);
        List<String> warnings = ask(recipe, (reward, problems) -> {
            ReferenceQueries.Findings found =
                    reward.tried(List.copyOf(required.getOrDefault(reward, Set.of())), problems);
            found.failures().ifPresent(failures -> {
                throw RunException.input(
                        "Cannot start the run: %s. Fix or remove those problems (waggle check lists them), or set"
                                + " failed-rewards: drop in each RL phase to train without them",
                        failures);
            });
            return found.warnings().stream()
                    .map(warning -> warning.replaceAll("\\R", " "))
                    .toList();
        });
        storage.makeFolder(run.tables());
        storage.replace(
                new Path(run.tables(), WARNINGS_FILE),
                String.join("\n", warnings).getBytes(StandardCharsets.UTF_8));
    }

    private static Map<ReferenceQueries, Set<Problem>> required(Recipe recipe) {
        Map<ReferenceQueries, Set<Problem>> scored = new LinkedHashMap<>();
        BiConsumer<Object, List<Problem>> add = (rewards, problems) -> Components.find(rewards, ReferenceQueries.class)
                .forEach(reward -> scored.computeIfAbsent(reward, any -> new LinkedHashSet<>())
                        .addAll(problems));
        if (recipe.failedRewards() == FailedReward.STOP) {
            int evaluated = recipe.evaluators().values().stream()
                    .mapToInt(recipe::problems)
                    .max()
                    .orElse(0);
            add.accept(
                    recipe.rewards(),
                    problems(recipe, Split.HELD_OUT).limit(evaluated).toList());
        }
        for (PhaseRecipe phase : recipe.phases()) {
            if (!phase.hasOwnTask() && phase.failedReward().equals(Optional.of(FailedReward.STOP))) {
                add.accept(
                        phase.rewards().isEmpty() ? recipe.rewards() : phase.rewards(),
                        problems(recipe, Split.TRAIN).toList());
            }
        }
        return scored;
    }

    private static List<String> ask(Recipe recipe, BiFunction<ReferenceQueries, List<Problem>, List<String>> question) {
        return rewards(recipe).stream()
                .flatMap(reward -> question.apply(reward, problems(recipe).toList()).stream())
                .toList();
    }

    private static List<ReferenceQueries> rewards(Recipe recipe) {
        // A phase with its own task does not score these problems.
        List<Object> scoring = List.of(
                recipe.rewards(),
                recipe.nodes(),
                recipe.phases().stream().filter(phase -> !phase.hasOwnTask()).toList());
        return Components.find(scoring, ReferenceQueries.class).stream()
                .distinct()
                .toList();
    }

    /**
     * Returns the problem with the longest table schemas, if the bound environment shows different schemas for each
     * problem.
     */
    public static Optional<Problem> withLongestSchemas(Recipe recipe, Environment environment) {
        return Components.find(environment, OwnSchemas.class).stream()
                .findFirst()
                .flatMap(own -> own.withLongestSchemas(problems(recipe)));
    }

    private static Stream<Problem> problems(Recipe recipe) {
        return Stream.of(Split.values()).flatMap(split -> problems(recipe, split));
    }

    private static Stream<Problem> problems(Recipe recipe, Split split) {
        Task task = recipe.task();
        Seed seed = new Seed(recipe.seed());
        return LongStream.range(0, Math.min(task.size(split), MAX_PROBLEMS_PER_SPLIT))
                .mapToObj(index -> task.problem(seed, split, index));
    }

    private List<List<Object>> rows(ReferenceQueries.Request request) {
        try {
            return spark.sql(request.sql()).takeAsList(request.maxRows()).stream()
                    .map(this::values)
                    .toList();
        } catch (Exception e) {
            // Scala does not declare its checked exceptions.
            throw new RunException(FailureKind.INPUT, ReadFailure.errorMessage(e), e);
        }
    }

    private List<Object> values(Row row) {
        List<Object> values = new ArrayList<>();
        for (int i = 0; i < row.size(); i++) {
            values.add(value(row.get(i), row.schema().fields()[i].dataType()));
        }
        return values;
    }

    /**
     * Converts a Spark value to Java types. Collections go through a row's getters, because their Scala types differ
     * between Spark versions.
     */
    private @Nullable Object value(@Nullable Object value, DataType type) {
        if (value instanceof Row struct) {
            return values(struct);
        }
        if (value != null && type instanceof ArrayType array) {
            return RowFactory.create(value).getList(0).stream()
                    .map(item -> value(item, array.elementType()))
                    .toList();
        }
        if (value != null && type instanceof MapType map) {
            Map<Object, Object> entries = new LinkedHashMap<>();
            RowFactory.create(value)
                    .getJavaMap(0)
                    .forEach((key, each) -> entries.put(value(key, map.keyType()), value(each, map.valueType())));
            return entries;
        }
        if (value instanceof Timestamp time) {
            return local(time.toInstant());
        }
        return value instanceof Instant time ? local(time) : value;
    }

    private LocalDateTime local(Instant time) {
        return LocalDateTime.ofInstant(
                time, ZoneId.of(spark.conf().get("spark.sql.session.timeZone"), ZoneId.SHORT_IDS));
    }
}
