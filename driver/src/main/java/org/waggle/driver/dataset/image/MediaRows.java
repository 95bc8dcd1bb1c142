package org.waggle.driver.dataset.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.imagefolder.ImageColumns;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Reads rows whose completion is an image or other media. Their prompt is a class or a caption and not a question: it
 * may be empty, and rows that share it are different examples.
 *
 * @param decoder reads the columns
 * @param references turns the completion's column into text
 * @param classNames the prompts that the prompt column's indices stand for; empty if it holds the prompts
 */
public record MediaRows(RowDecoder decoder, RowTask settings, MediaReferences references, List<String> classNames)
        implements RowDecoder.Wrapper {
    @Override
    public JsonNode decode(Row row) throws BadRow {
        ObjectNode columns = (ObjectNode) decoder.decode(row);
        Optional<String> media = column(columns, RowTask.COMPLETION);
        if (media.isPresent()) {
            columns.set(media.get(), references.of(columns.get(media.get()), row.getAs(RowColumns.FILE)));
        }
        if (ImageColumns.NO_PROMPT.equals(settings.columns().get(RowTask.PROMPT))) {
            columns.put(ImageColumns.NO_PROMPT, "");
        }
        Optional<String> prompt = column(columns, RowTask.PROMPT);
        if (prompt.isPresent()) {
            columns.set(prompt.get(), text(columns.get(prompt.get()), prompt.get()));
        }
        return columns;
    }

    /** Converts a prompt value to text, replacing a class index by the class name if names are known. */
    private JsonNode text(JsonNode prompt, String column) throws BadRow {
        if (prompt.isNumber() && !classNames.isEmpty()) {
            int index = prompt.asInt();
            if (index >= classNames.size()) {
                throw new BadRow("column '%s' has class %d (must be below %d)", column, index, classNames.size());
            }
            // Unlabeled rows have -1.
            return LineDecoder.JSON.getNodeFactory().textNode(index < 0 ? "" : classNames.get(index));
        }
        if (prompt.path(0).isTextual()) {
            throw new BadRow("column '%s' is a list (for its first caption, name %s.0 as the prompt)", column, column);
        }
        return prompt.isNumber() || prompt.isBoolean()
                ? LineDecoder.JSON.getNodeFactory().textNode(prompt.asText())
                : prompt;
    }

    /** Returns the top-level column that has a role, as the row spells it. */
    private Optional<String> column(JsonNode row, String role) throws BadRow {
        return ColumnPath.step(RowValues.names(row), settings.columns().getOrDefault(role, ""))
                .filter(step -> step.rest().isEmpty())
                .map(ColumnPath.Step::column);
    }

    /** In an image folder, names a problem after its file, and gives rewards the other columns as text. */
    @Override
    public Problem problem(JsonNode row, Problem problem) {
        if (!isFolder()) {
            return problem;
        }
        Map<String, String> extra = new TreeMap<>();
        row.properties().stream()
                .filter(column -> !column.getValue().isNull())
                .forEach(column -> extra.put(column.getKey(), RowValues.shown(column.getValue())));
        extra.remove(settings.columns().getOrDefault(RowTask.PROMPT, ""));
        extra.remove(ImageColumns.IMAGE);
        extra.keySet().removeAll(ReservedExtra.KEYS);
        String answer = Optional.ofNullable(extra.remove(RowTask.ANSWER)).orElse("");
        extra.putAll(problem.extra());
        extra.remove(ReservedExtra.COLUMNS);
        extra.remove(ReservedExtra.ROW);
        return new Problem(
                references.name(row.path(ImageColumns.IMAGE).asText()),
                problem.prompt(),
                problem.chat(),
                problem.answer().isEmpty() ? answer : problem.answer(),
                extra);
    }

    @Override
    public boolean allowsEmptyPrompts() {
        return true;
    }

    /** Identifies a problem by its media, which are what is learned, or else by its prompt. */
    @Override
    public Fingerprint question(Problem problem, Fingerprint ofText) {
        String media = references.content(problem.extra().getOrDefault(RowTask.COMPLETION, ""));
        return Fingerprint.of(
                media.isEmpty() ? Fingerprint.question(problem.prompt()).name() : media);
    }

    private boolean isFolder() {
        return settings instanceof Dataset files && files.format() == DataFormat.IMAGES;
    }
}
