package org.waggle.driver.dataset.source;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.struct;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoder;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.parser.ParseException;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.execution.CommandExecutionMode;
import org.apache.spark.sql.execution.QueryExecution;
import org.apache.spark.sql.execution.datasources.HadoopFsRelation;
import org.apache.spark.sql.execution.datasources.LogicalRelation;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.reader.ParquetFiles;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SparkTypes;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.RolloutPairs;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/**
 * Guards the training on a table that Spark computes from the rollouts of any run. Its plan shows that, whether it was
 * given as SQL, a view, a DataFrame or files. Training ends each completion with an end-of-turn token, so one that was
 * cut off would teach the policy to stop mid-sentence.
 *
 * @param rows the table
 * @param stored all rows of the rollouts that it reads
 */
public record QueriedRollouts(RowTask task, Dataset<Row> rows, Dataset<Row> stored) {
    private static final String STOP_REASON = "stop_reason";
    private static final Set<String> COLUMNS =
            Set.of(RowTask.PROMPT, RowTask.CHAT, RowTask.COMPLETION, STOP_REASON, "trained", "extra");

    private static final String IS_CUT = "stop_reason <=> 'length'";
    private static final String IS_WHOLE = "NOT " + IS_CUT;

    /** The untrained tokens of an episode are the observations between its turns. */
    private static final String HAS_TURNS = "map_contains_key(extra, 'episode') AND array_contains(trained, false)";

    /** A single user message says no more than the column {@code prompt}. */
    private static final String HAS_CONVERSATION = "chat <> '' AND chat <> to_json(named_struct('messages',"
            + " array(named_struct('role', 'user', 'content', prompt))))";

    /** Returns the rows that the phases may train on, with warnings about what they lack; other data as they are. */
    public static DataOrigin guarded(DataOrigin origin, RowTask task, List<PhaseRecipe> phases) {
        if (phases.isEmpty() || !(task.preprocessing() instanceof Preprocessing.Standard)) {
            return origin;
        }
        return table(origin, task)
                .flatMap(rows -> SparkTypes.list(
                                rows.queryExecution().analyzed().collectLeaves())
                        .stream()
                        .flatMap(leaf -> rollouts(leaf).stream())
                        .distinct()
                        .map(files -> rows.sparkSession()
                                .baseRelationToDataFrame(files)
                                .selectExpr(COLUMNS.stream().sorted().toArray(String[]::new)))
                        .reduce(Dataset::union)
                        .map(stored -> new QueriedRollouts(task, rows, stored).guarded(origin, phases)))
                .orElse(origin);
    }

    /** Files are opened only if the first has the columns of rollouts. */
    private static Optional<Dataset<Row>> table(DataOrigin origin, RowTask task) {
        if (origin instanceof DataOrigin.Rows table) {
            return Optional.of(table.rows());
        }
        SparkSession spark = SparkSession.builder().getOrCreate();
        List<FileStatus> files = ((DataOrigin.Files) origin).found();
        return files.stream()
                .findFirst()
                .filter(any -> task instanceof org.waggle.executor.prompt.task.Dataset own
                        && own.format() == DataFormat.PARQUET)
                .filter(first -> areRollouts(ParquetFiles.types(HadoopSettings.storage(spark), first.getPath())))
                .map(any -> ParquetRows.open(spark, task.path(), files).located());
    }

    private static boolean areRollouts(StructType columns) {
        return List.of(columns.fieldNames()).containsAll(COLUMNS);
    }

    /** Returns the stop for a query that loses conversations, given what to call it. */
    public static Warning withoutChat(String query) {
        return WarningKind.QUERY_WITHOUT_CHAT.of(
                "%s selects prompt without chat, so only the last user message of each conversation is trained on; select chat too, and add it to any GROUP BY and task.columns"
                        .formatted(query));
    }

    /** Returns the stop for a query that imitates the last turns of episodes, given what to call it. */
    public static Warning ofLastTurns(String query) {
        return WarningKind.QUERY_WITHOUT_CHAT.of(
                "%s gives only the last turn of each episode, so the policy would learn to answer without its earlier turns and tool calls; train on whole episodes with the method raft instead"
                        .formatted(query));
    }

    private static Optional<HadoopFsRelation> rollouts(LogicalPlan leaf) {
        return leaf instanceof LogicalRelation read
                        && read.relation() instanceof HadoopFsRelation files
                        && areRollouts(files.schema())
                ? Optional.of(files)
                : Optional.empty();
    }

    private DataOrigin guarded(DataOrigin origin, List<PhaseRecipe> phases) {
        String name = task instanceof Table ? "the query over rollouts" : Table.described(task.path());
        boolean imitates = phases.stream()
                .filter(phase -> !(DerivedTask.source(phase.task()) instanceof Query own) || own.wholeOnly())
                .anyMatch(Query::imitates);
        Set<Warning> warnings = new LinkedHashSet<>(origin.warnings());
        if (losesConversations()) {
            warnings.add(withoutChat(name));
        }
        List<Attribute> whole = new ArrayList<>();
        // A phase of preferences may reject a completion that is not whole.
        for (String role : List.of(RowTask.COMPLETION, RowTask.CHOSEN)) {
            Optional<Column> imitated = parts(role).filter(any -> imitates);
            Set<String> sources = imitated.map(this::sources).orElse(Set.of());
            if (!sources.contains(RowTask.COMPLETION)) {
                continue;
            }
            if (selectsAny(HAS_TURNS)) {
                warnings.add(ofLastTurns(name));
            }
            if (!sources.contains(STOP_REASON)) {
                read(imitated.orElseThrow())
                        .filter(used -> used.name().equals(RowTask.COMPLETION))
                        .forEach(whole::add);
            }
        }
        return origin instanceof DataOrigin.Files files
                ? new DataOrigin.Files(
                        files.found(), List.copyOf(warnings), whole.isEmpty() ? "true" : IS_WHOLE, RowChoice.ALL)
                : new DataOrigin.Rows(withoutCut(whole), ((DataOrigin.Rows) origin).folder(), List.copyOf(warnings));
    }

    /**
     * Returns the table as it is computed without the rollouts that a limit cut off. The other side of a join keeps
     * them, as the rejected completions of pairs.
     *
     * @param imitated the columns of completions that must be whole
     */
    private Dataset<Row> withoutCut(List<Attribute> imitated) {
        if (imitated.isEmpty() || stored.where(IS_CUT).isEmpty()) {
            return rows;
        }
        // A column that comes from a subquery, or from a copy of a WITH table, may belong to any of the rollouts.
        boolean areTraced = imitated.stream().allMatch(column -> isOf(leaves(), column));
        return narrowed(plan -> {
            if (plan instanceof SubqueryAlias table && table.alias().equals(RolloutPairs.SOURCE)) {
                return plan;
            }
            if (plan instanceof SubqueryAlias
                    && plan.schema().getFieldIndex("chosen_" + STOP_REASON).isDefined()) {
                return where("NOT chosen_" + IS_CUT, plan);
            }
            boolean isImitated = !areTraced || imitated.stream().anyMatch(plan.outputSet()::contains);
            return rollouts(plan).isPresent() && isImitated ? where(IS_WHOLE, plan) : null;
        });
    }

    /** A query drops the conversations on purpose with {@code '' AS chat}. */
    private boolean losesConversations() {
        return !task.columns().containsKey(RowTask.CHAT)
                && text(RowTask.PROMPT).map(this::sources).orElse(Set.of()).contains(RowTask.PROMPT)
                && (!List.of(rows.columns()).contains(RowTask.CHAT)
                        || sources(col(RowTask.CHAT)).contains(RowTask.CHAT))
                && selectsAny(HAS_CONVERSATION);
    }

    /** Returns whether the table still has a row if it is computed from only the rollouts that meet a condition. */
    private boolean selectsAny(String condition) {
        return !stored.where(condition).isEmpty()
                && !narrowed(plan ->
                                rollouts(plan).isPresent() && leaves().contains(plan) ? where(condition, plan) : null)
                        .isEmpty();
    }

    private List<LogicalPlan> leaves() {
        return SparkTypes.list(rows.queryExecution().analyzed().collectLeaves());
    }

    private static boolean isOf(List<LogicalPlan> leaves, Attribute column) {
        return leaves.stream().anyMatch(leaf -> leaf.outputSet().contains(column));
    }

    private LogicalPlan where(String condition, LogicalPlan plan) {
        try {
            return new Filter(rows.sparkSession().sessionState().sqlParser().parseExpression(condition), plan);
        } catch (ParseException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the table as it is computed if parts of its plan are replaced. For the others, the rule gives null. */
    @SuppressWarnings("unchecked")
    private Dataset<Row> narrowed(Function<LogicalPlan, @Nullable LogicalPlan> rule) {
        QueryExecution query = rows.sparkSession()
                .sessionState()
                .executePlan(narrowed(rows.queryExecution().analyzed(), rule), CommandExecutionMode.ALL());
        try {
            // Spark 3.5 and 4 have this constructor in different classes.
            return rows.getClass()
                    .getConstructor(QueryExecution.class, Encoder.class)
                    .newInstance(query, rows.encoder());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static LogicalPlan narrowed(LogicalPlan plan, Function<LogicalPlan, @Nullable LogicalPlan> rule) {
        return Optional.ofNullable(rule.apply(plan))
                .orElseGet(() -> plan.mapChildren(child -> narrowed(child, rule))
                        .mapExpressions(value -> narrowed(value, rule)));
    }

    private static Expression narrowed(Expression value, Function<LogicalPlan, @Nullable LogicalPlan> rule) {
        return value instanceof SubqueryExpression inner
                ? inner.withNewPlan(narrowed(inner.plan(), rule))
                : value.mapChildren(child -> narrowed(child, rule));
    }

    private Optional<Column> text(String role) {
        return Stream.of(rows.schema().fields())
                .filter(field ->
                        field.name().equals(task.columns().get(role)) && field.dataType() instanceof StringType)
                .findFirst()
                .map(field -> col(RowColumns.quoted(field.name())));
    }

    /** Returns all columns that a role is read from, be it as messages, by a path or in a template. */
    private Optional<Column> parts(String role) {
        List<String> paths = ColumnTemplate.paths(task.columns().getOrDefault(role, ""));
        return Stream.of(rows.columns())
                .filter(name -> paths.stream().anyMatch(path -> (path + ".").startsWith(name + ".")))
                .map(name -> col(RowColumns.quoted(name)))
                .reduce((one, other) -> struct(one, other));
    }

    private Set<String> sources(Column column) {
        return read(column).map(Attribute::name).collect(Collectors.toSet());
    }

    /** Returns the columns of the rollouts that decide a column's values, or which rows there are. */
    private Stream<Attribute> read(Column column) {
        // A DataFrame's own optimized plan would end at a cache.
        LogicalPlan pruned = rows.sparkSession()
                .sessionState()
                .optimizer()
                .execute(rows.select(column.as("waggle_text")).queryExecution().analyzed());
        List<LogicalPlan> leaves = SparkTypes.list(pruned.collectLeaves()).stream()
                .filter(leaf -> rollouts(leaf).isPresent())
                .toList();
        return references(pruned).filter(used -> isOf(leaves, used));
    }

    private static Stream<Attribute> references(LogicalPlan plan) {
        return Stream.concat(
                SparkTypes.list(plan.references()).stream(),
                SparkTypes.list(plan.children()).stream().flatMap(QueriedRollouts::references));
    }
}
