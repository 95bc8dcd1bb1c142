package org.waggle.driver.dataset.tables;

import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.TableReader.OwnSchemas;
import org.waggle.common.spi.TableReader.ReferenceQueries;
import org.waggle.common.spi.TableReader.Snapshot;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.reader.ReadFailure;
import org.waggle.driver.dataset.reader.RowColumns;

/** Runs the reference queries of a recipe's rewards, and compares their results with Spark's. */
public final class ReferenceCheck {
    private static final int MAX_PROBLEMS_PER_SPLIT = 5000;
    private static final int MAX_SECONDS = 60;

    private final SparkSession spark = SparkSession.builder().getOrCreate().newSession();
    private final List<Snapshot> tables;

    /** Opens a Spark session with a view of each table snapshot, named by the table's unqualified name. */
    public ReferenceCheck(TableSnapshots snapshots) {
        tables = snapshots.parquetTables();
        for (Snapshot table : tables) {
            spark.read()
                    .parquet(table.files().stream()
                            .map(Path::new)
                            .map(LiteralPaths::glob)
                            .toArray(String[]::new))
                    .createOrReplaceTempView(view(table));
        }
    }

    private static String view(Snapshot table) {
        return RowColumns.quoted(table.name().get(table.name().size() - 1));
    }

    /** Makes qualified names refer to the views, since the catalog's tables may have changed since their snapshots. */
    private String onViews(String sql) {
        for (Snapshot table : tables) {
            long namesakes = tables.stream()
                    .filter(other -> view(other).equalsIgnoreCase(view(table)))
                    .count();
            for (int from = 0; namesakes == 1 && from < table.name().size() - 1; from++) {
                String name =
                        String.join(".", table.name().subList(from, table.name().size()));
                sql = sql.replaceAll(
                        "(?i)(?<![\\w.'])" + Pattern.quote(name) + "\\b", Matcher.quoteReplacement(view(table)));
            }
        }
        return sql;
    }

    /**
     * Checks that the rewards' references give the same rows as on Spark, for up to {@value #MAX_SECONDS} seconds. The
     * recipe must be as for {@link #report}.
     *
     * @throws RunException with a query whose rows differ
     */
    public void requireAgreement(Recipe recipe, Log log) {
        String tag = "waggle-" + UUID.randomUUID();
        AtomicBoolean isLate = new AtomicBoolean();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Runnable cancel = () -> {
            isLate.set(true);
            spark.sparkContext().cancelJobsWithTag(tag);
        };
        // It repeats, since a query that is being planned has no job yet.
        ScheduledFuture<?> cancelling = timer.scheduleAtFixedRate(cancel, MAX_SECONDS, 1, TimeUnit.SECONDS);
        spark.sparkContext().addJobTag(tag);
        try {
            rewards(recipe)
                    .forEach(reward -> reward.requireAgreement(problems(recipe), request -> {
                        if (isLate.get()) {
                            throw new CancellationException();
                        }
                        return rows(request);
                    }));
        } catch (CancellationException e) {
            log.note("only some reference queries were compared with Spark in %d s; waggle check compares more"
                    .formatted(MAX_SECONDS));
        } finally {
            spark.sparkContext().removeJobTag(tag);
            cancelling.cancel(false);
            timer.shutdown();
        }
    }

    /**
     * Logs a report on the rewards' ground-truth SQL queries. The recipe must be bound to its table snapshots, and its
     * dataset must be open.
     */
    public void report(Recipe recipe, Log log) {
        for (ReferenceQueries reward : rewards(recipe)) {
            reward.report(problems(recipe).toList(), this::rows, log);
        }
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
            return spark.sql(onViews(request.sql())).takeAsList(request.maxRows()).stream()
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
