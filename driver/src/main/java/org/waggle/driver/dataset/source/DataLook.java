package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.hadoop.fs.FileStatus;
import org.apache.parquet.hadoop.ParquetFileReader;
import org.apache.parquet.hadoop.util.HadoopInputFile;
import org.apache.parquet.schema.Type;
import org.apache.spark.util.SerializableConfiguration;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.executor.task.DataFormat;
import org.waggle.executor.task.RowTask;

/**
 * What a dataset's files say of themselves, for a recipe that names no more than their path.
 *
 * @param storage where they lie
 * @param path as the recipe has it
 */
public record DataLook(Storage storage, String path) {
    /** What is in a column by its name, in small letters; the first that is there counts. */
    private static final Map<String, List<String>> NAMES = Map.of(
            RowTask.MESSAGES, List.of("messages", "conversations", "conversation"),
            RowTask.PROMPT, List.of("prompt", "question", "problem", "instruction", "text"),
            RowTask.TOOLS, List.of("tools"),
            RowTask.ANSWER, List.of("answer", "ground_truth", "target", "solution"),
            RowTask.COMPLETION, List.of("completion", "response", "output"),
            RowTask.CHOSEN, List.of("chosen"),
            RowTask.REJECTED, List.of("rejected"));

    /**
     * How the files are written, by the endings of their names.
     *
     * @throws RunException if there is none, or their names don't tell
     */
    public DataFormat format() {
        for (DataFormat format : DataFormat.values()) {
            if (new DataFiles(storage, format).areThere(path)) {
                return format;
            }
        }
        throw RunException.input(
                "Cannot tell how data %s are written: no name ends in %s (say task.format: jsonl, parquet, csv or text)",
                path,
                String.join(
                        ", ",
                        Arrays.stream(DataFormat.values())
                                .flatMap(format -> format.endings().stream())
                                .toList()));
    }

    /**
     * What is in which column, by the names in the first record: role to column.
     *
     * @throws RunException if no column can be the question
     */
    public SortedMap<String, String> columns(DataFormat format) {
        return columns(first(format), path);
    }

    /**
     * What is in which column of records like this one.
     *
     * @param first has the names, lists as lists and groups as objects
     */
    static SortedMap<String, String> columns(ObjectNode first, String path) {
        SortedMap<String, String> columns = new TreeMap<>();
        NAMES.forEach((role, names) -> column(first, names).ifPresent(column -> columns.put(role, column)));
        String question = columns.get(RowTask.PROMPT);
        if (question != null && first.get(question).isArray()) {
            // A chat under the name of a prompt, as TRL and verl have it.
            columns.remove(RowTask.PROMPT);
            columns.put(RowTask.MESSAGES, question);
        }
        if (columns.containsKey(RowTask.MESSAGES)) {
            columns.remove(RowTask.PROMPT);
        } else {
            columns.remove(RowTask.TOOLS);
        }
        if (first.path("reward_model").has("ground_truth")) {
            columns.put(RowTask.ANSWER, "reward_model.ground_truth");
        }
        // Alpaca's questions go on in another column.
        boolean isAmbiguous = "instruction".equals(question) && first.has("input");
        boolean isPair = columns.containsKey(RowTask.CHOSEN) && columns.containsKey(RowTask.REJECTED);
        if (isAmbiguous
                || (!columns.containsKey(RowTask.PROMPT) && !columns.containsKey(RowTask.MESSAGES) && !isPair)) {
            throw RunException.input(
                    "Cannot tell which column of data %s is the question: it has %s (say task.columns, such as {prompt: question, answer: answer}; in a table the names stand in the first line)",
                    path, String.join(", ", names(first)));
        }
        return columns;
    }

    private static Optional<String> column(ObjectNode first, List<String> names) {
        return names.stream()
                .flatMap(name -> names(first).stream()
                        .filter(column ->
                                column.strip().toLowerCase(Locale.ROOT).equals(name)))
                .findFirst();
    }

    private static List<String> names(ObjectNode record) {
        return record.properties().stream().map(Map.Entry::getKey).toList();
    }

    private ObjectNode first(DataFormat format) {
        for (FileStatus file : new DataFiles(storage, format).of(path)) {
            try {
                Optional<ObjectNode> first = format == DataFormat.PARQUET ? schema(file) : record(format, file);
                if (first.isPresent()) {
                    return first.get();
                }
            } catch (IOException e) {
                throw new RunException(
                        FailureKind.INPUT,
                        "Cannot read data %s: %s".formatted(Storage.shown(file.getPath()), e.getMessage()),
                        e);
            }
        }
        throw RunException.input(
                "Cannot tell the columns of data %s: no record follows a first line with their names (delete what is above the names)",
                path);
    }

    /** The columns of a Parquet file, lists as lists and groups as objects. */
    private Optional<ObjectNode> schema(FileStatus file) throws IOException {
        try (ParquetFileReader reader =
                ParquetFileReader.open(HadoopInputFile.fromStatus(file, storage.configuration()))) {
            return Optional.of(object(reader.getFileMetaData().getSchema().getFields()));
        }
    }

    private static ObjectNode object(List<Type> fields) {
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        for (Type field : fields) {
            boolean isList = !field.isPrimitive()
                    && field.getLogicalTypeAnnotation() != null
                    && field.getLogicalTypeAnnotation().toString().equals("LIST");
            if (isList || field.isRepetition(Type.Repetition.REPEATED)) {
                object.putArray(field.getName());
            } else if (field.isPrimitive()) {
                object.put(field.getName(), "");
            } else {
                object.set(field.getName(), object(field.asGroupType().getFields()));
            }
        }
        return object;
    }

    private Optional<ObjectNode> record(DataFormat format, FileStatus file) throws IOException {
        FileRecords records =
                new FileRecords(format, Set.of(), new SerializableConfiguration(storage.configuration()), List.of());
        FilePart whole = new FilePart(file.getPath().toUri().toString(), 0, file.getLen(), file.getLen());
        try (DataRecord.Reader reader = records.open(storage, whole)) {
            DataRecord record = reader == null ? null : reader.next();
            while (reader != null && record != null) {
                if (format == DataFormat.TEXT) {
                    return Optional.of(JsonNodeFactory.instance.objectNode().put(LineDecoder.TEXT, ""));
                }
                if (record.text().length > 0 && LineDecoder.JSON.readTree(record.text()) instanceof ObjectNode object) {
                    return Optional.of(object);
                }
                record = reader.next();
            }
        }
        return Optional.empty();
    }
}
