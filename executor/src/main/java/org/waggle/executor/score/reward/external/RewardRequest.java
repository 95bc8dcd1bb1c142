package org.waggle.executor.score.reward.external;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Encodes a group as JSON for external rewards: {@code prompts}, {@code completions}, and a list for each column. */
public final class RewardRequest {
    private static final String PROMPTS = "prompts";
    private static final String COMPLETIONS = "completions";
    private static final String OUTPUTS = "outputs";
    private static final String ANSWER = "answer";

    private RewardRequest() {}

    /**
     * Returns a list per column, with an entry per completion. The problem's values are repeated, and a column that it
     * lacks has nulls.
     *
     * @param names of columns that another problem may have
     */
    static ObjectNode of(Group group, Set<String> names) {
        ObjectNode columns = JsonNodeFactory.instance.objectNode();
        names.forEach(name -> fill(columns, name, group, completion -> null));
        group.problem().extra().forEach((name, value) -> {
            if (!ReservedExtra.KEYS.contains(name)) {
                fill(columns, name, group, completion -> value);
            }
        });
        String answer = group.problem().answer();
        if (!answer.isEmpty() || !names.contains(ANSWER)) {
            fill(columns, ANSWER, group, completion -> answer);
        }
        fill(columns, PROMPTS, group, completion -> group.problem().prompt());
        fill(columns, COMPLETIONS, group, Completion::text);
        if (hasOutputs(group)) {
            fill(
                    columns,
                    OUTPUTS,
                    group,
                    completion -> completion.output().map(Attachment::uri).orElse(null));
        }
        return columns;
    }

    /**
     * As {@link #of}, with the messages that precede each completion if it continues a conversation or ends an episode.
     * A column of that name keeps its values.
     */
    static ObjectNode withMessages(Group group) {
        ObjectNode columns = of(group, Set.of());
        boolean isConversation = !group.problem().chat().isEmpty()
                || group.completions().stream().anyMatch(each -> each.extra().containsKey(Completion.EPISODE));
        if (isConversation && !columns.has(Chats.MESSAGES)) {
            ArrayNode messages = columns.putArray(Chats.MESSAGES);
            group.completions().forEach(completion -> messages.add(before(completion, group.problem())));
        }
        return columns;
    }

    private static ArrayNode before(Completion completion, Problem problem) {
        Optional<Trajectory> episode = Trajectory.of(completion);
        ArrayNode messages = episode.map(Trajectory::opening)
                .orElseGet(() -> Chats.tree(Chats.of(problem)))
                .withArray(Chats.MESSAGES);
        // The last turn is the completion.
        episode.map(Trajectory::messages)
                .filter(turns -> !turns.isEmpty())
                .ifPresent(turns -> messages.addAll(turns).remove(messages.size() - 1));
        return messages;
    }

    /**
     * Returns whether any completion has a media output, such as an image. The request's {@code outputs} column then
     * holds these outputs rather than a dataset column.
     */
    static boolean hasOutputs(Group group) {
        return group.completions().stream()
                .anyMatch(completion -> completion.output().isPresent());
    }

    /** Returns the dataset's own columns with their JSON types, each repeated for {@code size} completions. */
    static ObjectNode typed(Problem problem, int size) {
        ObjectNode columns = JsonNodeFactory.instance.objectNode();
        ReservedExtra.json(problem, ReservedExtra.COLUMNS)
                .properties()
                .forEach(column ->
                        columns.putArray(column.getKey()).addAll(Collections.nCopies(size, column.getValue())));
        return columns;
    }

    /** Returns a problem's columns in the layout of a reward request, as single-element lists. */
    public static ObjectNode row(Problem problem) {
        ObjectNode row = JsonNodeFactory.instance.objectNode();
        row.put("row", problem.extra().getOrDefault(ReservedExtra.ROW, "{}"));
        ObjectNode text = row.putObject("text");
        problem.extra().entrySet().stream()
                .filter(column -> !ReservedExtra.KEYS.contains(column.getKey()))
                .forEach(column -> text.putArray(column.getKey()).add(column.getValue()));
        if (!problem.answer().isEmpty()) {
            text.putArray(ANSWER).add(problem.answer());
        }
        return withImages(row, problem).set("typed", typed(problem, 1));
    }

    /** Adds a problem's images to a Python worker's request: each file once, with the reference that columns have. */
    static ObjectNode withImages(ObjectNode request, Problem problem) {
        ImageFile.of(problem)
                .forEach(image -> request.withArray("images")
                        .addArray()
                        .add(image.reference())
                        .add(image.bytes()));
        return request;
    }

    private static void fill(
            ObjectNode columns, String name, Group group, Function<Completion, @Nullable String> value) {
        ArrayNode column = columns.putArray(name);
        group.completions().forEach(completion -> column.add(value.apply(completion)));
    }
}
