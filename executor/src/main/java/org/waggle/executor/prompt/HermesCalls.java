package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.waggle.common.data.Action;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.executor.text.toolcall.TurnParser;

/**
 * Rewrites the tool calls of a single turn in the syntax of Hermes, so that a reward reads every model alike. Its text
 * may not show them, since markers such as {@code [TOOL_CALLS]} are special tokens.
 */
public final class HermesCalls {
    private HermesCalls() {}

    /** Returns a problem's sampled completions with {@link Completion#WITH_CALLS}, if it has tools. */
    public static List<Completion> noted(Prompts prompts, Problem problem, List<Completion> completions) {
        Predicate<Completion> isTurn = each -> !each.extra().containsKey(Completion.EPISODE);
        if (completions.stream().noneMatch(isTurn) || tools(problem).isEmpty()) {
            return completions;
        }
        EpisodeFormat format = new EpisodeFormat(prompts, problem.chat(), problem);
        return completions.stream()
                .map(each ->
                        isTurn.test(each) ? each.with(Completion.WITH_CALLS, written(format.singleTurn(each))) : each)
                .toList();
    }

    /**
     * Returns a completion with its calls rewritten, or unchanged if it has none. One that is only a text, as in a
     * table, may have any model's syntax.
     */
    public static Completion in(Problem problem, Completion completion) {
        JsonNode tools = tools(problem);
        String opened = completion.extra().getOrDefault(Completion.OPENED, "");
        String text = Optional.ofNullable(completion.extra().get(Completion.WITH_CALLS))
                .orElseGet(
                        () -> tools.isEmpty() ? "" : written(TurnParser.inAnySyntax(tools, opened, completion.text())));
        return text.isEmpty() ? completion : completion.withText(text);
    }

    private static JsonNode tools(Problem problem) {
        return problem.chat().json().contains(Chats.TOOLS)
                ? Chats.tree(problem.chat()).path(Chats.TOOLS)
                : MissingNode.getInstance();
    }

    private static String written(Action turn) {
        if (turn.calls().isEmpty()
                || turn.calls().stream().anyMatch(call -> !call.error().isEmpty())) {
            return "";
        }
        return turn.calls().stream()
                .map(call -> "{\"name\": %s, \"arguments\": %s}".formatted(new TextNode(call.name()), call.arguments()))
                .collect(Collectors.joining("\n", turn.text() + "<tool_call>", "</tool_call>"));
    }
}
