package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Reward;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.source.ClassLabels;
import org.waggle.driver.dataset.unread.Trait;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.OwnRowsOnly;
import org.waggle.executor.score.reward.judge.JudgeReward;

/**
 * Replaces the class indices that a model would have to write, or that rate a completion, with the names of their
 * classes.
 *
 * @param names the class names of each such column
 */
public record NamedClasses(RowDecoder decoder, Map<String, List<String>> names) implements RowDecoder.Wrapper {
    private static final Pattern GOOD =
            Pattern.compile("(?i)pos(itive)?|accept|preferred|valid|relevant|grounded|upvoted?");

    private static final Pattern BAD = Pattern.compile("(?i)neg(ative)?|reject|dispreferred|invalid|downvoted?"
            + "|biased|spam|offensive|abusive|hate(ful)?|violent|flagged|ambiguous");

    /**
     * Returns a decoder that names the classes in the completion's, the answer's and the label's column. Indices stay
     * if they point to the choices of a question, or if only the user's code reads them.
     *
     * @throws RunException if the names of such a column differ between files, or those of a label that is trained on
     *     do not say which class is good
     */
    public static RowDecoder of(
            RowDecoder decoder, Map<String, String> roles, RequiredColumns required, ClassLabels classes) {
        Consumers consumers = required.consumers();
        boolean isWritten = consumers.imitate()
                || Stream.of(consumers.train(), consumers.heldOut())
                        .flatMap(split -> split.rewards().values().stream())
                        .anyMatch(NamedClasses::readsAnswer);
        Map<String, List<String>> names = new TreeMap<>();
        if (isWritten || required.label()) {
            classes.ofColumn(roles.getOrDefault(RowTask.LABEL, "")).forEach((column, own) -> {
                ratings(own).ifPresent(words -> names.put(column, words));
                if (!names.containsKey(column) && (required.label() || consumers.imitate())) {
                    requireNumbers(column, own);
                }
            });
        }
        if (isWritten && !DatasetFormats.hasChoices(roles)) {
            Stream.of(RowTask.COMPLETION, RowTask.ANSWER)
                    .forEach(role -> names.putAll(classes.ofColumn(roles.getOrDefault(role, ""))));
        }
        return names.isEmpty() ? decoder : new NamedClasses(decoder, names);
    }

    private static boolean readsAnswer(Reward reward) {
        return Components.all(OwnRowsOnly.unwrapped(reward), Reward.class).stream()
                .anyMatch(part ->
                        Consumers.needsAnswer(part) || (part instanceof JudgeReward judge && judge.showsAnswer()));
    }

    /**
     * Returns the label of each class; empty if the names do not say which is good. Of two classes, one name tells
     * both, as in {@code right} and {@code wrong}.
     */
    private static Optional<List<String>> ratings(List<String> classes) {
        if (classes.equals(List.of("1", "0"))) {
            return Optional.of(classes);
        }
        List<String> known =
                classes.stream().flatMap(name -> rating(name).stream()).toList();
        if (known.isEmpty()
                || (known.size() == classes.size()
                        && known.stream().map(Labels::isNegative).distinct().count() == 1)) {
            return Optional.empty();
        }
        String opposite = Labels.isNegative(known.get(0)) ? "1" : "0";
        return Optional.of(classes.stream()
                .map(name -> rating(name).orElse(classes.size() > 2 ? name : opposite))
                .toList());
    }

    private static Optional<String> rating(String name) {
        if (Labels.isWord(name)) {
            return Optional.of(name);
        }
        if (Trait.REJECTION.hasWord(name) || BAD.matcher(name).matches()) {
            return Optional.of("0");
        }
        return Trait.APPROVAL.hasWord(name) || GOOD.matcher(name).matches() ? Optional.of("1") : Optional.empty();
    }

    /** Numbers rate by their index, which says nothing about other names. */
    private static void requireNumbers(String column, List<String> classes) {
        if (!classes.stream().allMatch(name -> name.matches("(?i)(label_)?[-+]?[0-9.]+"))) {
            throw RunException.input(
                    "Cannot infer which class of column '%s' marks a good completion: its classes are %s (replace the"
                            + " column with true and false; if it rates nothing, leave it out of task.columns)",
                    column, String.join(", ", classes));
        }
    }

    @Override
    public JsonNode decode(Row row) throws BadRow {
        JsonNode values = decoder.decode(row);
        for (Map.Entry<String, List<String>> column : names.entrySet()) {
            // Typed columns are decoded from the text that Spark casts them to.
            Long index = Longs.tryParse(values.path(column.getKey()).asText());
            List<String> classes = column.getValue();
            if (index != null) {
                if (index < 0 || index >= classes.size()) {
                    throw new BadRow(
                            "column '%s' is %s (must be a class from 0 to %d)",
                            column.getKey(), index, classes.size() - 1);
                }
                ((ObjectNode) values).put(column.getKey(), classes.get(index.intValue()));
            }
        }
        return values;
    }
}
