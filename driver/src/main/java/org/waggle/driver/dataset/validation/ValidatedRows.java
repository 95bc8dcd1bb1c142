package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** The schema and factory methods of validated dataset rows, as Spark shuffles them. */
public final class ValidatedRows {
    /** The name of the row's {@link RowStatus}, which overlap with the held-out set may still change. */
    public static final String STATUS = "fate";

    /** The column with the row's hash partition in the dataset snapshot, which selects its output file. */
    public static final String BUCKET = "bucket";

    /** The question's {@link Fingerprint}; sorting by it makes equal questions adjacent. */
    public static final String QUESTION = "question";

    /** Whether the row is held out from training. */
    public static final String HELD_OUT = "held_out";

    /** The {@link Fingerprint} of the problem's id, answer and extra values. */
    public static final String CONTENT = "content";

    /** The names of the row's missing columns, one per line. */
    public static final String ABSENT = "absent";

    /** Why the row is invalid. */
    public static final String REASON = "reason";

    /** An invalid row's location, as returned by {@link RowLocation#kept}; null for most rows. */
    public static final String EXAMPLE = "example";

    /** The problem's id, which hashes all that it asks. */
    public static final String ID = "id";

    private static final String PROMPT = "prompt";
    private static final String CHAT = "chat";
    private static final String ANSWER = "answer";
    private static final String EXTRA = "extra";

    /** The keys of a message that make up a question. */
    private static final Set<String> SAID = Set.of(
            Chats.ROLE,
            Chats.CONTENT,
            "name",
            "tool_calls",
            "function_call",
            "function_calls",
            "functions",
            Chats.TOOLS);

    public static final StructType SCHEMA = new StructType()
            .add(STATUS, DataTypes.StringType)
            .add(BUCKET, DataTypes.IntegerType)
            .add(QUESTION, DataTypes.BinaryType)
            .add(HELD_OUT, DataTypes.BooleanType)
            .add(CONTENT, DataTypes.BinaryType)
            .add(ID, DataTypes.StringType)
            .add(PROMPT, DataTypes.StringType)
            .add(CHAT, DataTypes.StringType)
            .add(ANSWER, DataTypes.StringType)
            .add(EXTRA, DataTypes.StringType)
            .add(ABSENT, DataTypes.StringType)
            .add(REASON, DataTypes.StringType)
            .add(EXAMPLE, RowLocation.KEPT);

    private ValidatedRows() {}

    /** Returns the row for a problem, with its split as the provisional status. */
    public static Row problem(Problem problem, boolean heldOut, int buckets) {
        return problem(
                problem, question(problem), new TreeSet<>(), heldOut ? RowStatus.HELD_OUT : RowStatus.TRAIN, buckets);
    }

    /** Returns the row for a problem with the given sort key, missing columns and status. */
    public static Row problem(
            Problem problem, Fingerprint question, SortedSet<String> absent, RowStatus status, int buckets) {
        String extra = ExtraText.of(problem.extra());
        Fingerprint content = content(problem, extra);
        return new GenericRowWithSchema(
                new Object[] {
                    status.name(),
                    question.bucket(buckets),
                    question.bits(),
                    status == RowStatus.HELD_OUT,
                    content.bits(),
                    problem.id(),
                    problem.prompt(),
                    problem.chat().json(),
                    problem.answer(),
                    extra,
                    String.join("\n", absent),
                    "",
                    null
                },
                SCHEMA);
    }

    /** Returns a problem's {@link #CONTENT}. */
    public static Fingerprint content(Problem problem) {
        return content(problem, ExtraText.of(problem.extra()));
    }

    private static Fingerprint content(Problem problem, String extra) {
        return Fingerprint.of(problem.id() + '\n' + problem.answer() + '\n' + extra);
    }

    /** Returns a placeholder for a dropped row, which is only counted. */
    public static Row counted(RowStatus status) {
        return dropped(status, "", null, 0);
    }

    /** Returns a placeholder for a test row, which is only counted, but keeps its question out of training. */
    static Row test(Fingerprint question, int buckets) {
        return new GenericRowWithSchema(
                new Object[] {
                    RowStatus.TEST.name(),
                    question.bucket(buckets),
                    question.bits(),
                    true,
                    new byte[0],
                    "",
                    "",
                    "",
                    "",
                    "",
                    "",
                    "",
                    null
                },
                SCHEMA);
    }

    /** Returns a placeholder for an invalid row, which carries only the reason. */
    static Row invalid(String reason) {
        return dropped(RowStatus.INVALID, reason, null, Integer.MAX_VALUE);
    }

    /**
     * Returns a placeholder for a partition's first invalid row with this reason.
     *
     * @param example the row's location, as returned by {@link RowLocation#kept}
     * @param partition the partition index; examples sort by it, ahead of rows without an example
     */
    static Row invalid(String reason, Row example, int partition) {
        return dropped(RowStatus.INVALID, reason, example, partition);
    }

    private static Row dropped(RowStatus status, String reason, @Nullable Row example, int order) {
        byte[] content = ByteBuffer.allocate(Integer.BYTES).putInt(order).array();
        return new GenericRowWithSchema(
                new Object[] {status.name(), 0, new byte[0], false, content, "", "", "", "", "", "", reason, example},
                SCHEMA);
    }

    /**
     * Returns the question's fingerprint. The same text about other images or another database is a different question.
     */
    public static Fingerprint question(Problem problem) {
        Fingerprint words =
                Fingerprint.question(problem.chat().isEmpty() ? problem.prompt() : withoutRecords(problem.chat()));
        String subject = database(problem) + problem.extra().getOrDefault(ReservedExtra.IMAGES, "");
        return subject.isEmpty() ? words : Fingerprint.of(words.name() + subject);
    }

    /**
     * The ids and times in a log's messages would tell equal conversations apart. Without any, the text is unchanged.
     */
    private static String withoutRecords(Chat chat) {
        ObjectNode whole = Chats.tree(chat);
        ObjectNode said = whole.deepCopy();
        for (JsonNode message : said.path(Chats.MESSAGES)) {
            if (message instanceof ObjectNode keys) {
                keys.retain(SAID).path("tool_calls").forEach(call -> {
                    if (call instanceof ObjectNode own) {
                        own.remove(ID);
                    }
                });
            }
        }
        return said.equals(whole) ? chat.json() : said.toString();
    }

    /**
     * Returns the problem with a new id that hashes both its question and its {@code db_id}. A problem that names no
     * database is returned unchanged.
     */
    static Problem identified(Problem problem) {
        return database(problem).isEmpty()
                ? problem
                : new Problem(
                        question(problem).name(), problem.prompt(), problem.chat(), problem.answer(), problem.extra());
    }

    private static String database(Problem problem) {
        return problem.extra().getOrDefault("db_id", "").strip();
    }

    /** Returns the status of a validated row. */
    public static RowStatus status(Row row) {
        return RowStatus.valueOf(row.getAs(STATUS));
    }

    /** Returns the problem of a validated row. */
    public static Problem problem(Row row) {
        return problemOf(row::getAs);
    }

    /** Returns a problem, given the text of each column by name. A snapshot's files have the same columns. */
    public static Problem problemOf(UnaryOperator<String> row) {
        Map<String, String> extra = ExtraText.parse(row.apply(EXTRA));
        return new Problem(row.apply(ID), row.apply(PROMPT), new Chat(row.apply(CHAT)), row.apply(ANSWER), extra);
    }
}
