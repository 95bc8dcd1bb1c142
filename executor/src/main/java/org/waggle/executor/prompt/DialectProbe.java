package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.executor.prompt.ToolDialect.Source;
import org.waggle.executor.text.toolcall.BareJson;
import org.waggle.executor.text.toolcall.CallSyntax;
import org.waggle.executor.text.toolcall.MarkedJson;
import org.waggle.executor.text.toolcall.PythonicCalls;
import org.waggle.executor.text.toolcall.TaggedJson;
import org.waggle.executor.text.toolcall.WrittenCall;

/**
 * Detects a chat template's tool calling format (its dialect) by rendering a conversation with a tool, a call and a
 * result. The model's family is not used, because fine-tunes often change the template.
 */
record DialectProbe(Function<ObjectNode, String> template) {
    private static final String TOOL = "probe_tool";
    private static final String SYSTEM = "probe_system";
    private static final String RESULT = "probe_result";
    private static final ToolCall CALL = new ToolCall("probe_call", "{\"x\":1}");

    private static final List<UnaryOperator<ObjectNode>> DEFINITIONS =
            List.of(UnaryOperator.identity(), ToolInputs::asXmlTools, ToolInputs::inSystemMessage);
    private static final List<UnaryOperator<ObjectNode>> RESULTS =
            List.of(UnaryOperator.identity(), ToolInputs::withCallIds, ToolInputs::asToolResponses);

    /**
     * The tool call formats of Phi-4-mini, Granite 3, LFM2 and SmolLM3, whose templates expect calls as part of the
     * assistant's text.
     */
    private static final List<TextCalls> TEXT_CALLS = List.of(
            new TextCalls("<|/tool|>", new MarkedJson(), InlineTools.listed("<|tool_call|>[", "]<|/tool_call|>")),
            new TextCalls("<|start_of_role|>", new MarkedJson(), InlineTools.listed("<|tool_call|>[", "]")),
            new TextCalls("List of tools: ", PythonicCalls.LIST, InlineTools.pythonic(PythonicCalls.LIST)),
            new TextCalls("<tool_call>", TaggedJson.ONE_CALL, InlineTools.HERMES));

    private static final Pattern HERMES = Pattern.compile("<tool_call>\\s*\\{\"name\": \"probe_call\"");
    private static final String LLAMA = "{\"name\": \"probe_call\", \"parameters\"";

    /**
     * How to parse and write tool calls for a template that is recognized by the text {@code cue} in a prompt with
     * tools.
     */
    private record TextCalls(String cue, CallSyntax syntax, InlineTools writer) {}

    /**
     * Returns the chat template's own tool calling format; empty if the template omits tools, or writes calls in a
     * syntax that Waggle cannot parse.
     */
    Optional<ToolDialect> any() {
        return DEFINITIONS.stream()
                .flatMap(definitions ->
                        RESULTS.stream().map(results -> dialect(chat -> results.apply(definitions.apply(chat)))))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /**
     * Returns the chat template's tool calling format if the template writes calls as Hermes or Llama 3 JSON without
     * any rewriting of its input; otherwise empty.
     */
    Optional<ToolDialect> json() {
        return rendered(UnaryOperator.identity())
                .filter(text -> HERMES.matcher(text).find() || text.contains(LLAMA))
                .map(text -> new ToolDialect(
                        HERMES.matcher(text).find() ? TaggedJson.ONE_CALL : new BareJson(),
                        Source.TEMPLATE,
                        UnaryOperator.identity()));
    }

    private Optional<ToolDialect> dialect(UnaryOperator<ObjectNode> rewrite) {
        return rendered(rewrite).flatMap(text -> {
            UnaryOperator<ObjectNode> whole =
                    dropsSystem(rewrite) ? chat -> ToolInputs.systemInLastQuestion(rewrite.apply(chat)) : rewrite;
            return text.contains(CALL.name()) ? readBack(text, whole) : byCue(text, whole);
        });
    }

    /** Returns whether the template supports a system message, but omits it once the assistant has replied. */
    private boolean dropsSystem(UnaryOperator<ObjectNode> rewrite) {
        return hasSystemRole()
                && rendered(chat -> rewrite.apply(withSystem(chat)))
                        .filter(text -> !text.contains(SYSTEM))
                        .isPresent();
    }

    private static Optional<ToolDialect> readBack(String text, UnaryOperator<ObjectNode> rewrite) {
        return CallSyntax.all().stream()
                .filter(syntax -> syntax.blockBefore(text, text.indexOf(CALL.name())).stream()
                        .flatMap(block -> block.calls().stream())
                        .map(WrittenCall::call)
                        .anyMatch(call -> call.name().equals(CALL.name())
                                && call.arguments().startsWith("{\"x\":")))
                .findFirst()
                .map(syntax -> new ToolDialect(syntax, Source.TEMPLATE, rewrite));
    }

    private static Optional<ToolDialect> byCue(String text, UnaryOperator<ObjectNode> rewrite) {
        return TEXT_CALLS.stream()
                .filter(calls -> text.contains(calls.cue()))
                .findFirst()
                .map(calls -> new ToolDialect(
                        calls.syntax(),
                        Source.TEMPLATE_WITHOUT_CALLS,
                        chat -> calls.writer().rewriteCalls(rewrite.apply(chat))));
    }

    /**
     * Renders the probe conversation; empty unless the text contains the tool's definition and its result. The result
     * uses another tool name, so that it cannot be mistaken for the call.
     */
    private Optional<String> rendered(UnaryOperator<ObjectNode> rewrite) {
        String schema = Chats.toolSchema(TOOL, "x", "{\"type\": \"object\", \"properties\": {}}");
        ObjectNode chat = Chats.tree(Chats.withTools(question(), List.of(schema)));
        chat.withArray(Chats.MESSAGES)
                .add(Chats.message(new Action("", List.of(CALL))))
                .add(Chats.message(Observation.result("f", RESULT)));
        return text(rewrite.apply(chat)).filter(text -> text.contains(TOOL) && text.contains(RESULT));
    }

    /** Returns whether the template renders a system message. Some templates, such as Gemma 2's, reject it. */
    boolean hasSystemRole() {
        return text(withSystem(Chats.tree(question())))
                .filter(text -> text.contains(SYSTEM))
                .isPresent();
    }

    private static ObjectNode withSystem(ObjectNode chat) {
        InlineTools.system(chat.withArray(Chats.MESSAGES), SYSTEM);
        return chat;
    }

    private static Chat question() {
        return Chats.of(new Problem("probe", "x", "", Map.of()));
    }

    private Optional<String> text(ObjectNode chat) {
        return TemplateProbe.unlessRefused(() -> template.apply(chat.put("add_generation_prompt", true)));
    }
}
