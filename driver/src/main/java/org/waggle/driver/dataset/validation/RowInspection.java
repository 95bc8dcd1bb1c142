package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.CellJson;
import org.waggle.driver.dataset.format.RenderedChat;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.unread.ColumnName;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.PromptInspection;
import org.waggle.executor.prompt.TurnInspection;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.score.reward.answer.Characters;
import org.waggle.executor.score.reward.answer.FinalAnswer;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Finds the {@link RowHint}s of a text model's training row.
 *
 * @param hasStructArguments whether the table stores tool call arguments as a struct
 */
record RowInspection(RowTask settings, RequiredColumns required, ModelSpec model, boolean hasStructArguments) {
    private static final Set<String> LOGGED = Set.of("response", "output");
    private static final Pattern SHORT = Pattern.compile("[0-9]+|[a-z]{1,3}");
    private static final List<String> COMPLETIONS = List.of(
            RowTask.COMPLETION,
            RowTask.CHOSEN,
            RowTask.REJECTED,
            ReservedExtra.REPLY,
            ReservedExtra.CHOSEN,
            ReservedExtra.REJECTED);

    /** Returns the warnings that apply to a problem, each mapped to the row-specific text for its message. */
    Map<RowHint, String> of(Problem read) {
        PromptInspection prompts = new PromptInspection(TokenizerCache.prompts(model));
        // An episode always starts from messages.
        Problem problem = required.consumers().openEpisodes()
                ? new Problem(read.id(), read.prompt(), ImageMessages.conversation(read), read.answer(), read.extra())
                : read;
        Map<RowHint, String> found = new EnumMap<>(RowHint.class);
        Optional<String> control =
                prompts.controlToken(problem, Stream.concat(Stream.of(system()), trainedTexts(problem)));
        control.filter(any -> problem.extra().containsKey(ReservedExtra.UNESCAPED))
                .ifPresent(token -> found.put(RowHint.CONTROL_TOKEN, token));
        wrongReply(problem).ifPresent(columns -> found.put(RowHint.WRONG_REPLY, columns));
        if (prompts.isRendered(problem)) {
            unusedSetting().ifPresent(setting -> found.put(RowHint.SETTINGS_UNUSED, setting));
        } else if (prompts.usesTemplate(problem)) {
            RenderedChat.marker(problem.prompt())
                    .filter(any -> control.isEmpty())
                    .ifPresent(marker -> found.put(RowHint.OTHER_TEMPLATE, marker));
            inspectPrompt(problem, found);
            inspectArguments(prompts, problem, found);
            // The environment decides what an episode's template gets.
            if (!required.consumers().openEpisodes()) {
                prompts.omitted(problem, required.reply() || required.pair())
                        .forEach(part -> found.putIfAbsent(RowHint.OMITTED, part));
                inspectTurns(problem, found);
            }
            flaw(problem).ifPresent(flaw -> found.put(RowHint.TRAINED_ANYWAY, flaw));
        }
        return found;
    }

    /**
     * A {@code response} or {@code output} beside an answer may be what some model said, as in a log. So may a
     * conversation's last turn, if the answer is named like a ground truth.
     */
    private Optional<String> wrongReply(Problem problem) {
        String column = settings.columns()
                .getOrDefault(RowTask.COMPLETION, settings.columns().getOrDefault(RowTask.MESSAGES, ""));
        String truth = settings.columns().getOrDefault(RowTask.ANSWER, "");
        String reply = problem.extra().getOrDefault(RowTask.COMPLETION, "");
        boolean isLogged = settings.columns().containsKey(RowTask.COMPLETION)
                ? LOGGED.contains(column.toLowerCase(Locale.ROOT))
                : !reply.isEmpty()
                        && !column.isEmpty()
                        && ColumnName.of(ColumnPath.leaf(truth)).isTruth();
        if (!required.reply() || !settings.isDetected(RowTask.COMPLETION) || settings.hasLabels() || !isLogged) {
            return Optional.empty();
        }
        String answer = FinalAnswer.ofGroundTruth(problem.answer());
        boolean isRight = Stream.concat(Stream.of(answer), AcceptedAnswers.listed(answer).stream())
                .anyMatch(accepted -> mentions(reply, accepted));
        return isRight ? Optional.empty() : Optional.of("column '%s' beside column '%s'".formatted(column, truth));
    }

    /** Nearly any text has a short answer within some word or number, and the letter of a choice as an article. */
    private static boolean mentions(String reply, String answer) {
        String folded = Characters.folded(answer);
        if (!SHORT.matcher(folded).matches()) {
            return Characters.folded(reply).contains(folded);
        }
        String same = Character.isDigit(folded.charAt(0)) ? "[0-9]" : "[A-Za-z]";
        boolean isChoice = answer.length() == 1 && Character.isUpperCase(answer.charAt(0));
        return Pattern.compile("(?<!%1$s)%2$s(?!%1$s)".formatted(same, isChoice ? answer : folded))
                .matcher(isChoice ? reply : Characters.folded(reply))
                .find();
    }

    private void inspectTurns(Problem problem, Map<RowHint, String> found) {
        TurnInspection turns =
                new TurnInspection(TokenizerCache.prompts(model), settings.preprocessing(), model.name());
        List<TrainedCompletions.Side> sides =
                required.reply() || required.pair() ? TrainedCompletions.of(settings, problem) : List.of();
        sides.stream()
                .filter(any -> required.reply())
                .forEach(side -> turns.lostReasoning(side.problem(), side.text())
                        .ifPresent(part -> found.putIfAbsent(RowHint.OMITTED, part)));
        sides.stream()
                .flatMap(side -> turns.disagreement(side.problem(), side.text()).stream())
                .findFirst()
                .ifPresent(text ->
                        found.put(turns.isPromptChosen(problem) ? RowHint.LAST_TURN : RowHint.REASONING_OFF, text));
    }

    /**
     * Returns why standard preprocessing would reject a row that TRL preprocessing has tokenized; empty if it would
     * not.
     */
    private Optional<String> flaw(Problem problem) {
        try {
            if (problem.extra().containsKey(ReservedExtra.TOKENS)) {
                TokenizerCache.prompts(model).validate(problem);
            }
            return Optional.empty();
        } catch (RunException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    private void inspectPrompt(Problem problem, Map<RowHint, String> found) {
        if (isTrlPrompt(settings, RowTask.MESSAGES)
                && required.consumers().train().sampledTokens() > 0
                && !required.reply()
                && !settings.columns().containsKey(RowTask.COMPLETION)
                && problem.extra().containsKey(RowTask.COMPLETION)) {
            found.put(RowHint.FINAL_TURN, RowTask.PROMPT);
        }
    }

    /**
     * Returns whether a role's column is named {@code prompt}, the only column that TRL reads prompts from. Queries are
     * excluded, because they may read the run's own rollouts.
     */
    static boolean isTrlPrompt(RowTask settings, String role) {
        return RowTask.PROMPT.equals(settings.columns().get(role))
                && !(settings instanceof Table table && table.name().isBlank());
    }

    private void inspectArguments(PromptInspection prompts, Problem problem, Map<RowHint, String> found) {
        Stream.concat(Stream.of(problem.chat().json()), trainedTexts(problem))
                .filter(json -> json.contains("\"tool_calls\""))
                .flatMap(json -> CellJson.parsed(new TextNode(json)).findValues("arguments").stream())
                .forEach(arguments -> {
                    if (arguments.properties().stream()
                            .anyMatch(argument -> argument.getValue().isNull())) {
                        prompts.nullArgument(problem).ifPresent(name -> found.putIfAbsent(ofNull(problem), name));
                    }
                    if (hasStructArguments && arguments.size() > 1) {
                        found.putIfAbsent(RowHint.STRUCT_ARGUMENTS, "%.80s".formatted(arguments));
                    }
                });
    }

    /**
     * A null is known to be meant by a schema, or by the user's messages in the same list, which Arrow would fill too.
     */
    private RowHint ofNull(Problem problem) {
        boolean isKnown = settings.columns().containsKey(RowTask.MESSAGES)
                && !settings.columns().containsKey(RowTask.COMPLETION)
                && !settings.columns().containsKey(RowTask.CHOSEN);
        return isKnown
                        || problem.extra().containsKey(ReservedExtra.UNESCAPED)
                        || Chats.tree(Chats.of(problem)).has(Chats.TOOLS)
                ? RowHint.NULL_ARGUMENT
                : RowHint.UNEXPLAINED_NULL;
    }

    private Stream<String> trainedTexts(Problem problem) {
        return Stream.concat(
                        Stream.of(settings.demonstration(problem, new Seed(0))).filter(text -> required.reply()),
                        COMPLETIONS.stream()
                                .flatMap(
                                        key -> Stream.ofNullable(problem.extra().get(key))))
                .filter(text -> required.reply() || required.pair());
    }

    private String system() {
        return model.prompts() instanceof PromptRecipe.Chat chat ? chat.system() : "";
    }

    private Optional<String> unusedSetting() {
        if (!system().isEmpty()) {
            return Optional.of("the recipe's system message");
        }
        return settings.columns().entrySet().stream()
                .filter(role -> RowTask.isPromptPart(role.getKey())
                        && !Set.of(RowTask.CHAT, RowTask.IMAGES).contains(role.getKey()))
                .map(role -> "column '%s'".formatted(role.getValue()))
                .findFirst();
    }
}
