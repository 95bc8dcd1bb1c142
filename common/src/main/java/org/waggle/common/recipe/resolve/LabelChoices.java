package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.recipe.resolve.DefaultKeys.Undecided;
import org.waggle.common.recipe.resolve.NamedColumns.Label;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/**
 * Decides which column of a task is its label, and that label's type.
 *
 * @param key an {@code auto} key of the task
 */
record LabelChoices(AutoValues recipe, Undecided key) {
    private static final String ANSWER = "answer";
    private static final String COMPLETION = "completion";
    private static final List<String> PROMPTS = List.of("prompt", "messages");

    NamedColumns named() {
        String input = stated("input-col");
        String label = statedLabel(key.record());
        if (!label.isEmpty() || input.isEmpty()) {
            return new NamedColumns(input, label, hasPhase("labelled") ? Label.RATING : Label.TARGET);
        }
        return new NamedColumns(
                input,
                trainedLabel().orElseGet(() -> imitatesText() ? NamedColumns.USUAL_LABEL : ""),
                Label.USUAL_TARGET);
    }

    /** Beside RL a label may as well describe the prompt, as a review's sentiment does. */
    private boolean imitatesText() {
        return hasPhase("sft") && !recipe.dataContext().generatesImages();
    }

    /** Returns the columns of the model's earlier training. Its label is not the rating that KTO needs. */
    Map<String, String> trainedColumns() {
        Map<String, String> columns =
                new TreeMap<>(trained().map(TrainedFormat::columns).orElse(Map.of()));
        if (hasPhase("labelled") && trainedLabel().isPresent()) {
            columns.remove(ANSWER);
        }
        return columns;
    }

    /**
     * Returns whether a task's stated columns only add to those that are detected around its {@code input-col}. A
     * prompt from {@code --set} is more specific than that key, but one in a recipe's file is not.
     */
    static boolean leavesColumnsOpen(YamlNode task) {
        String input = YamlPath.text(task, "input-col");
        return !input.isEmpty()
                && PROMPTS.stream()
                        .map(role -> "columns." + role)
                        .allMatch(path -> YamlPath.at(task, path)
                                .filter(prompt ->
                                        prompt.origin() != YamlNode.Origin.WRITTEN || SettingValues.is(prompt, input))
                                .isEmpty());
    }

    /** Returns the stated roles that {@link #leavesColumnsOpen} adds. */
    Map<String, String> addedRoles() {
        Map<String, String> roles = columns();
        roles.keySet().removeAll(PROMPTS);
        return roles;
    }

    /**
     * Gives a task's {@code label-col} a role in its columns, unless it has one. Beside a completion, it rates that.
     */
    static YamlNode withLabel(YamlNode columns, YamlNode task) {
        String label = statedLabel(task);
        if (!label.isEmpty()
                && columns instanceof YamlNode.Mapping roles
                && StoredPrompts.columns(Optional.of(roles)).values().stream().noneMatch(label::equalsIgnoreCase)) {
            String place = YamlPath.nearest(task, "label-col").place();
            roles.values()
                    .put(
                            roles.values().containsKey(COMPLETION) ? "label" : ANSWER,
                            new YamlNode.Scalar(label, true, place));
        }
        return columns;
    }

    /**
     * Returns inferred columns with the label, and gives the task the model's expressions for those that keep their
     * roles. A column in which no value matches holds the extracted parts already, and TRL extracts nothing.
     */
    YamlNode completed(YamlNode inferred) {
        Map<String, String> columns = StoredPrompts.columns(Optional.of(withLabel(inferred, key.record())));
        if (key.record().values().get("extract") instanceof YamlNode.Mapping extract
                && !extract.origin().isStated()
                && stated("preprocessing.type").equals("standard")) {
            Map<String, YamlNode> kept = new TreeMap<>();
            trained()
                    .ifPresent(format -> format.extract().forEach((role, expression) -> {
                        String column = columns.get(role);
                        if (column != null
                                && column.equalsIgnoreCase(format.columns().get(role))
                                && recipe.context().matchesAny(data(column), expression)) {
                            kept.put(role, new YamlNode.Scalar(expression, true, extract.place()));
                        }
                    }));
            key.record().values().put("extract", new YamlNode.Mapping(kept, extract.place()));
        }
        return inferred;
    }

    private ResolutionContext.LabelData data(String column) {
        return new ResolutionContext.LabelData(stated("path"), stated("format"), stated("name"), stated("sql"), column);
    }

    /** As in Spark SQL, backticks may quote the name. */
    private static String statedLabel(YamlNode task) {
        return YamlPath.text(task, "label-col").replace("`", "");
    }

    /** Returns the type in Spark's DDL, once the columns are resolved; empty if the model writes plain text. */
    String type() {
        Map<String, String> columns = columns();
        String trained = trained().map(TrainedFormat::labelType).orElse("");
        Optional<String> label = label(columns);
        if (label.isEmpty()) {
            // Pairs and rewards that need no label refine a model's replies, but other replies to imitate replace them.
            boolean hasReplies = columns.containsKey(ANSWER) || hasPhase("sft");
            return hasReplies ? "" : trained;
        }
        return recipe.context().labelType(data(label.get()), trained);
    }

    /** Returns the maps in the label of the run's task. The key may be anywhere in the recipe. */
    List<String> maps() {
        return recipe.at("task.label-type")
                .filter(type -> !type.isEmpty())
                .map(recipe.context()::mapsIn)
                .orElse(List.of());
    }

    /** Returns whether the run is SFT that has labels, and no reward with which to report its accuracy. */
    boolean lacksReward() {
        return !recipe.at("task.label-type").orElse("").isEmpty()
                && recipe.node("task.columns.answer").isPresent()
                && recipe.at(recipe.lastPhase() + ".type").equals(Optional.of("sft"))
                && recipe.names("rewards").isEmpty();
    }

    private Optional<String> label(Map<String, String> columns) {
        String answer = columns.getOrDefault(ANSWER, "");
        // The label of a multiple-choice question becomes a letter.
        boolean isWritten = columns.keySet().stream()
                .noneMatch(role -> role.equals(COMPLETION) || role.startsWith("prompt_choice"));
        return Optional.of(named().label())
                .filter(label -> !label.isEmpty())
                .or(this::trainedLabel)
                .filter(label -> isWritten && label.equalsIgnoreCase(answer.strip()))
                .map(any -> answer);
    }

    private Map<String, String> columns() {
        return StoredPrompts.columns(YamlPath.child(key.record(), "columns"));
    }

    private Optional<TrainedFormat> trained() {
        return new InheritedFormat(recipe).ofTask(key);
    }

    private Optional<String> trainedLabel() {
        return trained()
                .filter(format -> !format.labelType().isEmpty())
                .map(format -> format.columns().get(ANSWER));
    }

    private boolean hasPhase(String type) {
        return YamlPath.items(recipe.recipe(), "phases").stream()
                .anyMatch(phase -> YamlPath.text(phase, "type").equals(type));
    }

    private String stated(String name) {
        return YamlPath.text(key.record(), name);
    }
}
