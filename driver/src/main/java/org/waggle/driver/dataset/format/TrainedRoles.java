package org.waggle.driver.dataset.format;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.recipe.AutoMap;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Gives a dataset's columns the roles that they had in a model's earlier training.
 *
 * @param trained the columns of that training by role
 */
public record TrainedRoles(Schema schema, Map<String, String> trained) {
    private static final List<String> PROMPTS = List.of(RowTask.PROMPT, RowTask.MESSAGES);

    /**
     * Returns the roles, or empty if detection decides: the data lacks the model's prompts, or is read as before
     * anyway.
     *
     * @param detected the roles that the data's names and types imply, which may lack a prompt
     */
    public Optional<SortedMap<String, String>> over(SortedMap<String, String> detected) {
        SortedMap<String, String> kept = present(detected);
        boolean hasPrompts = prompt(trained).filter(this::has).isPresent() && !kept.isEmpty();
        if (!hasPrompts || detected.entrySet().containsAll(kept.entrySet()) || hasOwnPrompt(detected)) {
            return Optional.empty();
        }
        SortedMap<String, String> roles = new TreeMap<>(kept);
        if (!RowTask.isPlainText(trained)) {
            detected.forEach((role, column) -> {
                if (isAdded(role, column, kept)) {
                    roles.put(role, column);
                }
            });
        }
        if (!roles.containsKey(RowTask.CHOSEN) || !roles.containsKey(RowTask.REJECTED)) {
            roles.keySet().removeAll(List.of(RowTask.CHOSEN, RowTask.REJECTED));
        }
        roles.keySet().removeIf(role -> !suits(role, roles));
        // Only a user can have given a role that detection would not.
        Set<String> chosen = new HashSet<>(roles.keySet());
        chosen.removeIf(role -> detected.containsKey(role) && detected.get(role).equals(roles.get(role)));
        SortedMap<String, String> same = new AutoMap<>(chosen);
        same.putAll(roles);
        return Optional.of(roles.equals(trained) ? same : roles)
                .filter(found -> prompt(found).isPresent());
    }

    /** Returns the trained roles that the data has columns for. */
    private SortedMap<String, String> present(SortedMap<String, String> detected) {
        SortedMap<String, String> kept = new TreeMap<>(trained);
        kept.values().removeIf(value -> !has(value));
        // These values decide their own role: a column of texts may now hold conversations, or count from another
        // number.
        String column = kept.getOrDefault(RowTask.PROMPT, kept.getOrDefault(RowTask.MESSAGES, ""));
        for (String role : PROMPTS) {
            if (column.equals(detected.get(role))) {
                kept.keySet().removeAll(PROMPTS);
                kept.put(role, column);
            }
        }
        if (DatasetFormats.hasChoices(detected)) {
            kept.keySet().removeIf(TrainedRoles::isNumbering);
        }
        // Token ids can be read only by TRL's preprocessing, which is no part of a model's format.
        return trained.containsKey(RowTask.INPUT_IDS) ? new TreeMap<>() : kept;
    }

    /**
     * Whether the data has a prompt of another kind, beside which a column of the trained name means something else.
     */
    private boolean hasOwnPrompt(SortedMap<String, String> detected) {
        String usual = prompt(trained).orElseThrow();
        Optional<String> other = prompt(detected).filter(column -> !reads(usual, column));
        boolean bringsReplies = detected.containsKey(RowTask.MESSAGES)
                && DatasetFormats.namesPrompt(usual)
                && !trained.containsKey(RowTask.COMPLETION);
        return RowTask.isPlainText(trained)
                ? prompt(detected).isPresent() && !RowTask.isPlainText(detected)
                : other.filter(column -> !column.equals(detected.get(RowTask.CHOSEN)))
                                .isPresent()
                        && (bringsReplies || !hasAll());
    }

    /** Data with all of the trained columns may be the same, so only a column that is named for its role joins them. */
    private boolean isAdded(String role, String column, Map<String, String> kept) {
        if (isNumbering(role)) {
            return column.equals(kept.get(RowTask.ANSWER)) || !kept.containsKey(RowTask.ANSWER);
        }
        boolean isFree = !kept.containsKey(role)
                && !PROMPTS.contains(role)
                && !role.equals(RowTask.TEXT)
                && kept.entrySet().stream()
                        // What SFT has imitated is still the ground truth of a later reward.
                        .filter(known ->
                                !role.equals(RowTask.ANSWER) || !known.getKey().equals(RowTask.COMPLETION))
                        .noneMatch(known -> reads(known.getValue(), column));
        boolean extendsTemplate = RowTask.extendsText(role) && ColumnTemplate.is(kept.getOrDefault(RowTask.PROMPT, ""));
        return isFree && !extendsTemplate && (!hasAll() || column.strip().equalsIgnoreCase(role));
    }

    private static boolean suits(String role, Map<String, String> roles) {
        if (RowTask.extendsText(role)) {
            return roles.containsKey(RowTask.PROMPT);
        }
        if (isNumbering(role)) {
            return DatasetFormats.hasChoices(roles);
        }
        return !role.equals(RowTask.TOOLS) || roles.containsKey(RowTask.MESSAGES) || roles.containsKey(RowTask.CHOSEN);
    }

    private boolean hasAll() {
        return trained.values().stream().allMatch(this::has);
    }

    private boolean has(String column) {
        return schema.find(column).isPresent()
                || ColumnTemplate.paths(column).stream()
                        .allMatch(path -> schema.find(path).isPresent() || schema.hasValues(path));
    }

    private static boolean reads(String value, String column) {
        return ColumnTemplate.paths(value).stream()
                .anyMatch(path -> path.strip().equalsIgnoreCase(column.strip()));
    }

    /** Returns whether a role says how the answers in its column name the choices. */
    public static boolean isNumbering(String role) {
        return role.startsWith(AnswerChoices.NUMBERED_FROM);
    }

    /** Returns the prompt column of a role mapping; for pairs with an implicit prompt, that of {@code chosen}. */
    public static Optional<String> prompt(Map<String, String> roles) {
        return Stream.of(RowTask.PROMPT, RowTask.MESSAGES, RowTask.CHOSEN)
                .flatMap(role -> Stream.ofNullable(roles.get(role)))
                .findFirst();
    }
}
