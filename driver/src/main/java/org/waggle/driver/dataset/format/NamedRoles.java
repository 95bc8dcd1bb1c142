package org.waggle.driver.dataset.format;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AutoMap;
import org.waggle.common.recipe.resolve.NamedColumns;
import org.waggle.common.recipe.resolve.NamedColumns.Label;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Gives the columns that a user has named their roles. The others get those that they would have if the named ones were
 * called {@code prompt} and {@code answer}.
 */
public final class NamedRoles {
    private static final Set<String> OTHER_REPLIES = Set.of(RowTask.COMPLETION, RowTask.LABEL, RowTask.TEXT);

    private final Schema schema;
    private final boolean expectsLabel;

    /** The named columns, as the data spells them, by the names under which detection sees them. */
    private final Map<String, String> aliases = new HashMap<>();

    /**
     * Finds the named columns.
     *
     * @throws RunException if one does not exist, or the two are the same
     */
    public NamedRoles(Schema schema, NamedColumns named) {
        this.schema = schema;
        this.expectsLabel = !named.label().isEmpty();
        Label meaning = named.meaning();
        if (!named.input().isEmpty()) {
            aliases.put(RowTask.PROMPT, find(named.input()).orElseThrow(() -> unknown(named.input())));
        }
        if (meaning == Label.USUAL_TARGET) {
            find(named.label()).filter(this::isOnlyReply).ifPresent(label -> aliases.put(RowTask.ANSWER, label));
        } else if (!named.label().isEmpty()) {
            String label = find(named.label()).orElseThrow(() -> unknown(named.label()));
            if (aliases.containsValue(label)) {
                throw RunException.input("Invalid label: %s (it is the input too; name another column)", label);
            }
            aliases.put(meaning == Label.RATING ? RowTask.LABEL : RowTask.ANSWER, label);
        }
    }

    private Optional<String> find(String name) {
        if (schema.names().contains(name) || ColumnTemplate.is(name)) {
            return Optional.of(name);
        }
        try {
            Optional<String> found = ColumnPath.step(schema.names(), name)
                    .map(step -> step.rest().isEmpty() ? step.column() : step.column() + "." + step.rest());
            // As in Spark SQL, backticks may quote a name.
            return found.isEmpty() && name.contains("`") ? find(name.replace("`", "")) : found;
        } catch (BadRow e) {
            throw RunException.input("Invalid column: %s", e.reason());
        }
    }

    private RunException unknown(String name) {
        return RunException.input("Unknown column: %s (the table has %s)", name, ColumnPath.listed(schema.names()));
    }

    private boolean isOnlyReply(String label) {
        Map<String, String> roles = DatasetFormats.inferred(view());
        return !aliases.containsValue(label)
                && List.of(RowTask.MESSAGES, RowTask.ANSWER, RowTask.COMPLETION, RowTask.CHOSEN).stream()
                        .noneMatch(roles::containsKey);
    }

    /** Returns the schema to detect roles in, as it is now. */
    public Schema view() {
        Schema view = schema.withAliases(aliases);
        if (aliases.containsKey(RowTask.PROMPT)) {
            // Some formats prefer another column, such as one of conversations.
            Optional<String> other = otherPrompt(view);
            while (other.isPresent()) {
                view = view.without(other.get());
                other = otherPrompt(view);
            }
        }
        return view;
    }

    private static Optional<String> otherPrompt(Schema view) {
        return TrainedRoles.prompt(DatasetFormats.inferred(view))
                .filter(column -> !column.equals(RowTask.PROMPT))
                .map(column -> view.names().contains(column) ? column : ColumnPath.root(column))
                .filter(column -> !column.equals(RowTask.PROMPT) && view.names().contains(column));
    }

    /**
     * Returns the roles of a model's earlier training that still count, with their columns as the {@link #view} has
     * them.
     */
    public Map<String, String> inView(Map<String, String> trained) {
        Map<String, String> roles = new TreeMap<>(aliases.containsKey(RowTask.PROMPT) ? Map.of() : trained);
        if (aliases.containsKey(RowTask.ANSWER)) {
            roles.keySet().removeAll(OTHER_REPLIES);
            roles.replace(RowTask.ANSWER, RowTask.ANSWER);
        }
        return roles;
    }

    /** Returns the data's name for a column of the {@link #view}. */
    public String original(String column) {
        return aliases.getOrDefault(column, column);
    }

    /**
     * Returns the data's roles, given those that were detected in the {@link #view}. A named input counts as chosen,
     * unless SFT would then learn to write it: another column may be the label.
     */
    public SortedMap<String, String> of(SortedMap<String, String> detected) {
        SortedMap<String, String> roles = new TreeMap<>();
        detected.forEach((role, column) -> roles.put(role, original(column)));
        if (aliases.containsKey(RowTask.PROMPT)) {
            assignInput(roles, original(RowTask.PROMPT));
        }
        if (aliases.containsKey(RowTask.ANSWER)) {
            roles.keySet().removeAll(OTHER_REPLIES);
            roles.put(RowTask.ANSWER, original(RowTask.ANSWER));
        } else if (aliases.containsKey(RowTask.LABEL)) {
            roles.put(RowTask.LABEL, original(RowTask.LABEL));
        }
        Set<String> chosen = new HashSet<>(roles.keySet());
        if (aliases.containsKey(RowTask.PROMPT) && !(expectsLabel && RowTask.isPlainText(roles))) {
            chosen.removeIf(role -> !aliases.containsKey(role) && !role.equals(RowTask.MESSAGES));
        } else {
            chosen.removeIf(role -> !(detected instanceof AutoMap<String> inherited && inherited.isChosen(role)));
        }
        SortedMap<String, String> found = new AutoMap<>(chosen);
        found.putAll(roles);
        return found;
    }

    private void assignInput(SortedMap<String, String> roles, String input) {
        SortedMap<String, String> usual = DatasetFormats.inferred(schema);
        boolean isNested = !schema.names().contains(input);
        // A format finds its other parts beside a nested prompt.
        if (isNested
                && TrainedRoles.prompt(usual).filter(input::equalsIgnoreCase).isPresent()) {
            roles.clear();
            roles.putAll(usual);
            return;
        }
        boolean isChat = roles.containsKey(RowTask.MESSAGES);
        roles.keySet().removeAll(List.of(RowTask.PROMPT, RowTask.MESSAGES));
        roles.keySet().removeIf(role -> (isChat || ColumnTemplate.is(input)) && RowTask.extendsText(role));
        roles.put(isChat ? RowTask.MESSAGES : RowTask.PROMPT, input);
    }
}
