package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.executor.text.toolcall.BareJson;
import org.waggle.executor.text.toolcall.CallSyntax;
import org.waggle.executor.text.toolcall.TaggedJson;

/**
 * The format of a model's tool definitions and tool calls.
 *
 * @param rewrite returns a chat as the template must receive it, without modifying its argument
 */
record ToolDialect(CallSyntax syntax, Source source, UnaryOperator<ObjectNode> rewrite) {
    /** Whether the chat template or Waggle writes tool definitions, calls and results into the prompt. */
    enum Source {
        /** The template writes definitions, calls and results. */
        TEMPLATE,
        /** The template writes definitions and results, and expects calls in the assistant's text. */
        TEMPLATE_WITHOUT_CALLS,
        /** Waggle writes definitions, calls and results, in the format that the recipe names. */
        RECIPE,
        /** Waggle writes definitions, calls and results, because the template has no format that can be parsed. */
        FALLBACK
    }

    /** Returns the dialect of a chat template under the recipe's tool format. */
    static ToolDialect of(ToolFormat format, Function<ObjectNode, String> template) {
        DialectProbe probe = new DialectProbe(template);
        return switch (format) {
            case TEMPLATE ->
                probe.any().orElseGet(() -> inline(new TaggedJson(true), Source.FALLBACK, InlineTools.HERMES, probe));
            case TEMPLATE_JSON ->
                probe.json().orElseGet(() -> inline(TaggedJson.ONE_CALL, Source.FALLBACK, InlineTools.HERMES, probe));
            case HERMES -> inline(TaggedJson.ONE_CALL, Source.RECIPE, InlineTools.HERMES, probe);
            case LLAMA3_JSON -> inline(new BareJson(), Source.RECIPE, InlineTools.LLAMA3_JSON, probe);
        };
    }

    private static ToolDialect inline(CallSyntax syntax, Source source, InlineTools tools, DialectProbe probe) {
        UnaryOperator<ObjectNode> rewrite = probe.hasSystemRole() ? tools::rewrite : tools::rewriteWithoutSystemRole;
        return new ToolDialect(syntax, source, rewrite);
    }

    /**
     * Returns whether a chat is rewritten for the template's dialect: in an episode, if the recipe selects the Hermes
     * or Llama 3 format, or if the chat has tools and the template expects calls in the assistant's text. Otherwise the
     * template gets the chat as transformers would pass it.
     */
    static boolean appliesTo(ObjectNode chat, ToolFormat format, ChatTemplate template) {
        return chat.has(EpisodeFormat.PARSES_CALLS)
                || format == ToolFormat.HERMES
                || format == ToolFormat.LLAMA3_JSON
                || (hasTools(chat) && template.dialect(format).source() == Source.TEMPLATE_WITHOUT_CALLS);
    }

    private static boolean hasTools(ObjectNode chat) {
        return !chat.path(OpenAiToolCalls.TOOLS).isEmpty()
                || !OpenAiToolCalls.functions(chat).isEmpty();
    }
}
