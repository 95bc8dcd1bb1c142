package org.waggle.driver.run.evaluation;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Reasoning;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.format.RowMessages;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.OwnRowsOnly;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.score.reward.external.FunctionReward;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Scores given texts the same way that training scores completions.
 *
 * @param rewards runs the reward channels and combines their scores
 * @param tokens tokenizes a text for rewards that count tokens; returns no tokens if no model was given
 */
public record TextScorer(ScoreWorker rewards, Function<String, int[]> tokens) {
    /** The name of an input line's prompt field. */
    static final String PROMPT = "prompt";

    private static final String ANSWER = "answer";
    private static final SamplingSettings UNKNOWN = new SamplingSettings(1, 0, 1, 0, 1);

    /** Creates a scorer. {@code whenFailed} sets whether a failing reward throws or leaves the text unscored. */
    public static TextScorer of(
            RewardRecipe recipe,
            int timeoutSeconds,
            FailedReward whenFailed,
            Seed seed,
            Function<String, int[]> tokens) {
        return new TextScorer(ScoreWorker.of(recipe, timeoutSeconds, whenFailed, seed), tokens);
    }

    /** Returns a copy that allows problems to lack the given columns. */
    public TextScorer with(Set<String> optionalColumns) {
        return new TextScorer(new ScoreWorker(rewards.channels().with(optionalColumns), rewards.composer()), tokens);
    }

    /**
     * Scores texts as completions of the problem in an input line.
     *
     * @param others fields that are not part of the problem; the remaining fields are passed to the rewards by name
     */
    public ScoredGroup scoreTexts(JsonLine line, Set<String> others, List<String> texts) {
        Set<String> known = new HashSet<>(others);
        known.addAll(List.of(PROMPT, ANSWER, Completion.OPENED));
        Map<String, String> extra = new TreeMap<>();
        line.fields().properties().forEach(field -> {
            if (!known.contains(field.getKey()) && !field.getValue().isNull()) {
                extra.put(field.getKey(), line.shown(field.getKey()));
            }
        });
        if (!Components.find(rewards.channels().rewards(), FunctionReward.class).isEmpty()) {
            extra.put(ReservedExtra.ROW, typedRow(line, others));
        }
        Problem prompt = prompt(line);
        Problem problem = new Problem("line " + line.number(), prompt.prompt(), prompt.chat(), answer(line), extra);
        OwnRowsOnly.objection(rewards.channels().rewards(), problem).ifPresent(reason -> {
            throw RunException.input("Cannot score %s: %s", line.place(), reason);
        });
        String opened = line.text(Completion.OPENED, "");
        Set<String> absent = line.nulls();
        absent.remove(PROMPT);
        Map<String, String> tags = opened.isEmpty() ? Map.of() : Map.of(Completion.OPENED, opened);
        return line.worked(() -> with(absent).rewards().score(group(line.number(), problem, texts, tags)));
    }

    /**
     * Scores texts as the completions of one group.
     *
     * @param ordinal the problem's index among those scored, from which its seeds are derived
     */
    public ScoredGroup scoreTexts(int ordinal, Problem problem, List<String> texts) {
        return rewards.score(group(ordinal, problem, texts, Map.of()));
    }

    /**
     * Wraps texts as a group of completions that {@link #rewards} can score.
     *
     * @param extra additional named values to attach to every completion
     */
    public Group group(int ordinal, Problem problem, List<String> texts, Map<String, String> extra) {
        String opened = extra.getOrDefault(
                Completion.OPENED, problem.chat().isEmpty() ? Reasoning.openedBy(problem.prompt()) : "");
        List<Completion> completions = IntStream.range(0, texts.size())
                .mapToObj(sample -> completion(sample, texts.get(sample), extra))
                .map(completion -> completion.withReasoningOf(opened + completion.text()))
                .toList();
        return new Group(new GroupId(1, 0, ordinal), problem, new int[0], 0, UNKNOWN, completions);
    }

    /** A line without the field {@code answer} may be a dataset's row, with the answer where training finds it. */
    private static String answer(JsonLine line) {
        try {
            return line.fields().has(ANSWER)
                    ? line.shown(ANSWER)
                    : JsonLine.shown(DatasetFormats.usualAnswer(line.fields()));
        } catch (BadRow e) {
            throw RunException.input("Cannot read %s: %s", line.place(), e.reason());
        }
    }

    private static String typedRow(JsonLine line, Set<String> others) {
        ObjectNode row = JsonNodeFactory.instance.objectNode();
        ObjectNode values = line.fields().deepCopy();
        row.set("values", values.remove(others).remove(List.of(Completion.OPENED, ReservedExtra.COLUMNS)));
        if (values.path(PROMPT).isTextual() && !values.has(RowTask.MESSAGES)) {
            row.put("conversational", RowMessages.isConversation(values.path(PROMPT)));
        }
        return row.toString();
    }

    /**
     * Returns the problem of an input line. A line with a conversation, a system message or template variables is read
     * like a dataset row.
     */
    private static Problem prompt(JsonLine line) {
        Map<String, String> parts = InferenceRows.standardParts(line.fields());
        boolean hasParts = Stream.of(RowTask.SYSTEM, RowTask.TEMPLATE_VARIABLES)
                .map(parts::get)
                .anyMatch(line.fields()::hasNonNull);
        Optional<String> column = Stream.of(PROMPT, RowTask.MESSAGES)
                .filter(name -> RowMessages.isConversation(line.fields().path(name)))
                .findFirst()
                .or(() -> Optional.of(PROMPT)
                        .filter(name -> line.fields().path(name).isTextual() && hasParts));
        try {
            return column.isEmpty()
                    ? new Problem("", line.shown(PROMPT), "", Map.of())
                    : new InferenceRows(column.get(), parts, true, new PromptRecipe.Plain()).problem(line.fields());
        } catch (BadRow e) {
            throw RunException.input("Cannot read %s: %s", line.place(), e.reason());
        }
    }

    private Completion completion(int sample, String text, Map<String, String> extra) {
        int[] ids = tokens.apply(text);
        TokenTrace unknown = TokenTrace.sampled(new float[ids.length], new float[ids.length], new float[ids.length]);
        return new Completion(sample, ids, text, unknown, StopReason.END_OF_SEQUENCE, Origin.PROMPT, extra);
    }
}
