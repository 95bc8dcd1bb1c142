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

/** Describes the columns and nested fields that have no role, over some rows. */
public final class ColumnSurvey implements Serializable {
    private static final long serialVersionUID = 1;

    /** An object may be a map whose keys differ in every row, so nested fields are limited more than columns. */
    private static final int MAX_FIELDS = 256;

    private static final int MAX_COLUMNS = 4096;

    private final Set<String> roles;
    private final Set<String> normalized = new HashSet<>();
    private final Map<String, ColumnContent> contents = new LinkedHashMap<>();
    private final SharedPrompts shared = new SharedPrompts();
    private long rows;

    /** Starts a survey, given the paths of the columns that have a role. */
    public ColumnSurvey(Collection<String> roles) {
        this.roles = new HashSet<>(roles);
        roles.forEach(path -> normalized.add(normalized(path)));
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
            shared.add(problem, unread);
        }
    }

    /** Adds a row of inference, which has no reply, or a single message. */
    public void add(JsonNode row) throws BadRow {
        surveyed(row, MissingNode.getInstance());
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
        } else if (normalized.stream().noneMatch(role -> role.startsWith(normalized(path) + "."))
                && ReadTexts.scalars(parsed).findAny().isPresent()) {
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
        shared.addAll(later.shared);
        later.contents.forEach(this::merge);
    }

    /**
     * Returns the columns and fields that the model may be meant to see: text that the prompt lacks, and that neither
     * describes its row nor concerns the reply.
     */
    public List<String> possiblePromptParts() {
        return contents.entrySet().stream()
                .filter(column -> mayBelongToPrompt(column.getKey(), column.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean mayBelongToPrompt(String path, ColumnContent content) {
        ColumnName name = ColumnName.of(ColumnPath.leaf(path));
        if (name.isAboutReply(content.isUsual(content.phrases())) || name.isSourceOfPrompt() || describesColumn(path)) {
            return false;
        }
        boolean mayVary = content.varies() || rows == 1;
        if (name.isPromptPart()) {
            return content.isUsual(mayVary ? content.marks() : content.phrases());
        }
        boolean isMetadata = name.isMetadata() && !name.isHeading();
        long lists = Math.min(content.lists(), content.marks());
        boolean isText = content.isUsual(isMetadata ? content.sentences() : Math.max(content.phrases(), lists));
        boolean isInstruction = name.isInstruction() && content.isUsual(content.sentences());
        return (isText && mayVary) || isInstruction || (shared.areExplainedBy(path) && !name.isOrigin());
    }

    /** Whether a path is a field of metadata or of a reply, or stands beside a field that has a role. */
    private boolean describesColumn(String path) {
        String column = ColumnPath.root(path);
        ColumnName name = ColumnName.of(column);
        return !column.equals(path)
                && (name.isDescription()
                        || name.isAboutReply()
                        || normalized.stream().anyMatch(role -> role.startsWith(normalized(column) + ".")));
    }

    /** Returns the content at each path, in order of first appearance. */
    Map<String, ColumnContent> contents() {
        Map<String, ColumnContent> all = new LinkedHashMap<>(contents);
        all.replaceAll((path, content) -> content.among(rows));
        return all;
    }
}
