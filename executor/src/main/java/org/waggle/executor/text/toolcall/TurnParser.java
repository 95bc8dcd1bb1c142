package org.waggle.executor.text.toolcall;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.data.Action;
import org.waggle.common.data.Reasoning;
import org.waggle.common.data.ToolCall;

/**
 * Splits a turn into text and tool calls with typed arguments. Reasoning blocks and calls do not nest: a call inside a
 * reasoning block is plain text, and so is a reasoning tag inside a call's argument.
 */
public final class TurnParser {
    private final CallSyntax syntax;
    private final ArgumentTypes types;
    private final Pattern opening;

    /**
     * A parsed turn.
     *
     * @param ids the id that the model gave each of the action's calls; empty strings where it gave none
     */
    public record Parsed(Action action, List<String> ids) {}

    /** Creates a parser; {@code tools} is a JSON list of tool schemas. */
    public TurnParser(CallSyntax syntax, JsonNode tools) {
        this.syntax = syntax;
        this.types = new ArgumentTypes(tools);
        this.opening = Pattern.compile("(%s)|%s".formatted(Reasoning.OPENING, syntax.opening()));
    }

    /**
     * Parses a turn, in time that is linear in its length. It never throws.
     *
     * @param prompt the end of the text before the turn, which may open a reasoning block
     */
    public Parsed parse(String prompt, String text) {
        String opened = Reasoning.openedBy(prompt);
        int done = opened.isEmpty() ? 0 : Reasoning.endOfBlock(text, opened, 0);
        StringBuilder rest = new StringBuilder(text.substring(0, done));
        List<WrittenCall> calls = new ArrayList<>();
        Matcher next = opening.matcher(text);
        while (next.find(done)) {
            CallBlock block = next.group(1) == null
                    ? syntax.read(text, next)
                    : CallBlock.text(Reasoning.endOfBlock(text, next.group(), next.end()));
            rest.append(text, done, block.isWellFormed() ? next.start() : block.end());
            calls.addAll(block.calls());
            done = block.end();
        }
        rest.append(text, done, text.length());
        Action action = new Action(
                calls.isEmpty() ? text : rest.toString().stripTrailing(),
                calls.stream().map(this::typed).toList());
        return new Parsed(action, calls.stream().map(WrittenCall::id).toList());
    }

    /**
     * Parses a turn whose model is unknown. It tries every family's syntax, and takes the first that leaves the least
     * text outside the calls.
     */
    public static Action inAnySyntax(JsonNode tools, String prompt, String text) {
        return CallSyntax.all().stream()
                .map(syntax -> new TurnParser(syntax, tools).parse(prompt, text).action())
                .filter(action -> !action.calls().isEmpty())
                .min(Comparator.comparingInt(action -> action.text().length()))
                .orElse(new Action(text));
    }

    private ToolCall typed(WrittenCall written) {
        return syntax.quotesStrings() ? types.ofQuoted(written.call()) : types.ofUnquoted(written.call());
    }
}
