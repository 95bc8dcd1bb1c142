package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.Serializable;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.CellJson;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;

/** Describes the columns and nested fields that have no role, over some rows. */
public final class ColumnSurvey implements Serializable {
    private static final long serialVersionUID = 1;

    /** An object may be a map whose keys differ in every row, so nested fields are limited more than columns. */
    private static final int MAX_FIELDS = 256;

    private static final int MAX_COLUMNS = 4096;

    private final Set<String> roles;
    private final Set<String> normalized = new HashSet<>();
    private final Map<String, ColumnContent> contents = new LinkedHashMap<>();
    private final SampledRows sample = new SampledRows();
    private long rows;

    /** Starts a survey, given the paths or templates of the columns that have a role. */
    public ColumnSurvey(Collection<String> roles) {
        this.roles = new HashSet<>(roles);
        roles.forEach(role -> this.roles.addAll(ColumnTemplate.paths(role)));
        this.roles.forEach(path -> normalized.add(normalized(path)));
    }

    private static String normalized(String path) {
        return path.strip().toLowerCase(Locale.ROOT);
    }

    /**
     * Adds a valid row.
     *
     * @param preview the row's columns that were not decoded
     */
    public void add(JsonNode row, JsonNode preview, Problem problem) throws BadRow {
        Map<String, JsonNode> unread = surveyed(row, preview);
        if (!unread.isEmpty()) {
            sample.add(problem, unread);
        }
    }

    /** Adds a row of inference, which has no reply. */
    public void add(JsonNode row) throws BadRow {
        String prompt = String.join("\n", ReadTexts.of(row, roles).texts());
        add(row, MissingNode.getInstance(), new Problem("", prompt, "", Map.of()));
    }

    /** Adds a message, whose keys are not compared between rows. */
    void addMessage(JsonNode message) throws BadRow {
        surveyed(message, MissingNode.getInstance());
    }

    /** Counts a row, and returns its unread values by path. */
    private Map<String, JsonNode> surveyed(JsonNode row, JsonNode preview) throws BadRow {
        rows++;
        Map<String, JsonNode> unread = new LinkedHashMap<>();
        for (JsonNode columns : List.of(row, preview)) {
            columns.properties().stream()
                    .filter(column -> !ColumnPath.isInternal(column.getKey()))
                    .forEach(column -> collect(column.getKey(), column.getValue(), row, unread));
        }
        if (!unread.isEmpty()) {
            ReadTexts read = ReadTexts.of(row, roles);
            unread.forEach((path, value) -> merge(path, ColumnContent.of(path, value, read)));
        }
        return unread;
    }

    private void collect(String path, JsonNode value, JsonNode row, Map<String, JsonNode> unread) {
        if (hasRole(path, row)) {
            return;
        }
        JsonNode parsed = CellJson.parsed(value);
        if (parsed.isObject()) {
            parsed.properties().forEach(field -> collect(path + "." + field.getKey(), field.getValue(), row, unread));
        } else if (!hasRoleWithin(path) && ReadTexts.scalars(parsed).findAny().isPresent()) {
            unread.put(path, parsed);
        }
    }

    /** A role finds its column regardless of case, unless the row also has the exact name. */
    private boolean hasRole(String path, JsonNode row) {
        return roles.contains(path)
                || (normalized.contains(normalized(path))
                        && roles.stream().noneMatch(role -> role.equalsIgnoreCase(path) && row.has(role)));
    }

    private void merge(String path, ColumnContent content) {
        if (contents.containsKey(path) || contents.size() < (path.contains(".") ? MAX_FIELDS : MAX_COLUMNS)) {
            contents.merge(path, content, ColumnContent::and);
        }
    }

    /** Adds the survey of later rows. */
    public void addAll(ColumnSurvey later) {
        rows += later.rows;
        sample.addAll(later.sample);
        later.contents.forEach(this::merge);
    }

    /** Returns the paths of the columns and fields that the prompts of inference may be meant to include. */
    public List<String> possiblePromptParts() {
        return new PromptParts(this, sample.haveOnePrompt())
                .all().stream().map(ColumnContent::path).toList();
    }

    boolean hasRoleWithin(String path) {
        return normalized.stream().anyMatch(role -> role.startsWith(normalized(path) + "."));
    }

    /** Whether most rows have a text of their own in a column, and not a name or a category. */
    boolean hasOwnTexts(ColumnContent column) {
        return (column.isUsual(Trait.SENTENCE) || (column.isUsual(Trait.PHRASE) && column.isUsual(Trait.PLAIN)))
                && (column.isUsual(Trait.PASSAGE) || !sample.recurs(column.path()));
    }

    /** Returns the number of surveyed rows. */
    public long rows() {
        return rows;
    }

    SampledRows sample() {
        return sample;
    }

    /** Returns the content at each path, in order of first appearance. */
    List<ColumnContent> contents() {
        return contents.values().stream().map(content -> content.among(rows)).toList();
    }
}
