package org.waggle.driver.table;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Action;
import org.waggle.common.data.Completion;
import org.waggle.common.data.StopReason;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.storage.Json;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.ReasoningHabit;
import org.waggle.executor.rollout.OpenedTags;

/**
 * What a table keeps of a completion besides its text, so that rewards can read it as in training. Stored tables have
 * these words in their column of reasons, so they must not change.
 */
final class Ending {
    private static final String CUT = "cut off at the limit of ";
    private static final String IN_REASONING = " inside its reasoning";
    private static final String OPENED = "waggle.opened";
    private static final String ASKED = "waggle.prompts";
    private static final String OPENING = "opening";

    private Ending() {}

    /** Returns the reason why a completion is unfinished; null if it is finished. */
    static @Nullable String reason(Completion completion) {
        if (completion.stop() == StopReason.LENGTH) {
            return CUT + limit(completion) + (completion.endsInReasoning() ? IN_REASONING : "");
        }
        return completion.endsInReasoning() ? "ended" + IN_REASONING : null;
    }

    /** Returns whether a row's reason is one of {@link #reason}. */
    static boolean isUnfinished(String reason) {
        return reason.startsWith(CUT) || reason.endsWith(IN_REASONING);
    }

    private static String limit(Completion completion) {
        String tokens = completion.length() + " tokens";
        return Trajectory.of(completion)
                .map(episode -> switch (episode.end()) {
                    case MAX_TURNS -> episode.turns().size() + " turns";
                    case TRUNCATED -> "its environment";
                    default -> tokens;
                })
                .orElse(tokens);
    }

    /**
     * Returns the table with the tags that the model's chat template opens, and with any system message that it adds,
     * in the metadata of its completions.
     */
    static Dataset<Row> withFormat(Dataset<Row> table, String output, ModelSpec model) {
        MetadataBuilder noted = new MetadataBuilder();
        ReasoningHabit.of(model)
                .prompt()
                .map(OpenedTags::of)
                .filter(tags -> !tags.isEmpty())
                .ifPresent(tags -> noted.putString(OPENED, tags));
        if (model.prompts().hasSystemMessage()) {
            noted.putString(ASKED, StoredPrompts.write(model.prompts()));
        }
        return noted.build().equals(Metadata.empty())
                ? table
                : table.withColumn(output, TableColumns.column(output).as(output, noted.build()));
    }

    /** Returns the format that added a system message to the prompts of a column of {@link #withFormat}, if any. */
    static List<PromptRecipe> asked(StructField column) {
        return column.metadata().contains(ASKED)
                ? List.of(StoredPrompts.read(ASKED, column.metadata().getString(ASKED)))
                : List.of();
    }

    /** Returns the tags that precede the completions in a column of {@link #withFormat}; empty if there are none. */
    static String opened(StructField column) {
        return column.metadata().contains(OPENED) ? column.metadata().getString(OPENED) : "";
    }

    /**
     * Returns a completion that was made from a text, as it was when it was generated.
     *
     * @param reason what {@link #reason} has returned
     * @param opened what {@link #opened} returns. A row may have turned reasoning off, so only its reason tells whether
     *     those tags are still open.
     */
    static Completion restored(Completion text, @Nullable String reason, String opened) {
        String why = Optional.ofNullable(reason).orElse("");
        StopReason stop = why.startsWith(CUT) ? StopReason.LENGTH : text.stop();
        Completion ended = new Completion(
                text.sample(), text.tokens(), text.text(), text.trace(), stop, text.origin(), text.extra());
        boolean isUnfinished = why.endsWith(IN_REASONING) || text.endsInReasoning();
        Completion noted = opened.isEmpty() ? ended : ended.with(Completion.OPENED, opened);
        return noted.endsInReasoning() == isUnfinished
                ? noted
                : noted.with(Completion.ENDS_IN_REASONING, String.valueOf(isUnfinished));
    }

    /** Returns the transcripts beside a column of completions as JSON; null where a completion ends no episode. */
    static Column episodes(Dataset<Row> table, String output) {
        return TableColumns.of(table)
                .find(output + TableModel.EPISODE)
                .filter(column -> column.type() instanceof StructType struct
                        && struct.getFieldIndex(OPENING).isDefined())
                .map(any -> functions.to_json(TableColumns.column(output + TableModel.EPISODE)))
                .orElseGet(() -> functions.lit(null).cast("string"));
    }

    /** Returns the text of a last turn as the completion of its whole episode, given a value of {@link #episodes}. */
    static Completion inEpisode(Completion text, @Nullable String transcript) {
        if (transcript == null) {
            return text;
        }
        ObjectNode episode = (ObjectNode) Json.tryParse(transcript).orElseThrow();
        // A table keeps the opening as a text, because its messages and tools have no fixed type.
        Json.tryParse(episode.path(OPENING).asText()).ifPresent(opening -> episode.set(OPENING, opening));
        if (episode.path("turns").isEmpty()) {
            // Training never scores an episode that failed this early, so rewards rely on a last turn.
            episode.putArray("turns").add(Json.tree(new Trajectory.Turn(new Action(""), List.of(), Map.of())));
        }
        boolean isOver = episode.path("end").asText().equals(Trajectory.End.TERMINATED.toString());
        StopReason stop = isOver ? text.stop() : StopReason.LENGTH;
        return new Completion(
                        text.sample(), text.tokens(), text.text(), text.trace(), stop, text.origin(), text.extra())
                .with(Completion.EPISODE, episode.toString());
    }
}
