package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * Translates a model's prompt settings into a {@link Preamble}, and checks the result.
 *
 * @param prompts the model's, with those settings
 * @param recipe those settings
 * @param use what the model was trained on
 */
public record ServedPrompts(Prompts prompts, PromptRecipe recipe, Use use) {
    /** The template variable with which a caller turns plain prompts off. */
    private static final String PLAIN = "plain_prompts";

    private static final String HEADER =
            "{#- Added by Waggle: the prompt format of training. A caller's own system message and variables win. #}\n";

    /** It has no loop over the parts, which would make vLLM pass parts to a template that needs text. */
    private static final String TEXT = """
            {%- macro waggle_text(message) %}
                {%- if message.content is string %}{{- message.content }}
                {%- elif message.content is defined and message.content %}{{- message.content | map(attribute='text') | join }}
                {%- endif %}
            {%- endmacro %}
            """;

    private static final String SYSTEM = """
            {%%- if messages and messages[0].role not in ['system', 'developer'] %%}
                {%%- set waggle_system = %s %%}
                {%%- set messages = [{'role': 'system', 'content': %s}] + messages %%}
            {%%- endif %%}
            """;

    private static final String JOINED_SYSTEM = """
            {%%- if messages and messages[0].role == 'system' %%}
                {%%- set waggle_system = %s %%}
                {%%- set waggle_own = messages[0].content or '' %%}
                {%%- if waggle_own is string and waggle_system not in waggle_own %%}
                    {%%- set messages = [{'role': 'system', 'content': waggle_system + ('\\n\\n' if waggle_own else '') + waggle_own}] + messages[1:] %%}
                {%%- elif waggle_own is not string and waggle_system not in (waggle_own | map(attribute='text') | join) %%}
                    {%%- set messages = [{'role': 'system', 'content': [{'type': 'text', 'text': waggle_system + '\\n\\n'}] + waggle_own}] + messages[1:] %%}
                {%%- endif %%}
            {%%- endif %%}
            """;

    private static final String SYSTEM_AS_PARTS =
            "waggle_system if messages[0].content is string else [{'type': 'text', 'text': waggle_system}]";

    private static final String IF_PLAIN = """
            {%%- set waggle = namespace(questions=0, is_plain=not (tools is defined and tools)) %%}
            {%%- for waggle_message in messages %%}
                {%%- set waggle.questions = waggle.questions + (1 if waggle_message.role == 'user' else 0) %%}
                {%%- if waggle_message.role not in ['system', 'user', 'assistant'] %%}{%%- set waggle.is_plain = false %%}{%%- endif %%}
            %s\
            {%%- endfor %%}
            {%%- if waggle.is_plain and waggle.questions == 1 and (%2$s is not defined or %2$s) %%}
            """;

    private static final String UNLESS_IMAGES = """
                {%- if waggle_message.content is not string and waggle_message.content and waggle_message.content | rejectattr('type', 'equalto', 'text') | list %}
                    {%- set waggle.is_plain = false %}
                {%- endif %}
            """;

    private static final String JOINED = """
                {{- %s }}
                {%%- for waggle_message in messages %%}
                    {%%- if not loop.first and waggle_message.role != 'assistant' %%}{{- '\\n\\n' }}{%%- endif %%}
                    {{- waggle_text(waggle_message) }}
                    {%%- if waggle_message.role == 'assistant' %%}{{- eos_token }}{%%- endif %%}
                {%%- endfor %%}
            """;

    /** transformers passes these as none if the caller gives none. */
    private static final Set<String> ALWAYS_DEFINED = Set.of("tools", "documents");

    private static final Set<String> KEYWORDS =
            Set.of("true false none True False None and or not in is if else loop self".split(" ", -1));

    /** The later ones are for the small vocabularies of toy models. */
    private static final List<String> QUESTIONS = List.of("What is 2 + 3?", "1", "a");

    /** The form of a model's training data, as far as it decides how a user's message is rendered. */
    public enum Use {
        /** Text prompts, which follow the prompt settings. */
        TEXTS,
        /** Conversations, which always use the chat template. */
        CONVERSATIONS,
        /** Conversations with an environment, whose tools may be in a format that the chat template lacks. */
        EPISODES
    }

    /** Returns whether a user's message reaches the model as plain text. */
    public boolean isPlain() {
        return !(recipe instanceof PromptRecipe.Chat) && use == Use.TEXTS;
    }

    /** Returns the Jinja that applies the settings. */
    public Preamble preamble() {
        if (isPlain()) {
            return plain();
        }
        String statements = recipe instanceof PromptRecipe.Chat chat ? variables(chat) + system(chat) : "";
        statements += inlineTools()
                .map(format -> TEXT + ToolPreamble.of(format, new DialectProbe(prompts.template()::text)))
                .orElse("");
        return statements.isEmpty() ? Preamble.NONE : new Preamble(HEADER + statements, "");
    }

    private Preamble plain() {
        String joined = JOINED.formatted(JinjaLiteral.of(opening()));
        if (!prompts.hasTemplate()) {
            return new Preamble(HEADER + TEXT + joined, "");
        }
        String condition = IF_PLAIN.formatted(prompts.readsImages() ? UNLESS_IMAGES : "", PLAIN);
        // The empty expression keeps Jinja from trimming the template's end.
        return new Preamble(HEADER + TEXT + condition + joined + "{%- else %}\n", "{{ '' }}{% endif %}");
    }

    /** Returns what the tokenizer puts before a plain text, such as BOS. It adds nothing to a rendered chat. */
    private String opening() {
        Tokenizer tokenizer = prompts.tokenizer();
        return TemplateProbe.unlessRefused(() -> {
                    String text = question().prompt();
                    int[] own = tokenizer.encode(text);
                    return tokenizer.decodeVerbatim(Arrays.stream(tokenizer.encodeSequence(text))
                            .takeWhile(token -> own.length > 0 && token != own[0])
                            .toArray());
                })
                .orElse("");
    }

    private Problem question() {
        String text = QUESTIONS.stream()
                .filter(each -> TemplateProbe.unlessRefused(
                                () -> prompts.tokenizer().encode(each))
                        .isPresent())
                .findFirst()
                .orElse("");
        return new Problem("probe", text, "", Map.of());
    }

    private static String variables(PromptRecipe.Chat chat) {
        return chat.variables().entrySet().stream()
                // No template can read any other name.
                .filter(variable -> variable.getKey().matches("[A-Za-z_]\\w*") && !KEYWORDS.contains(variable.getKey()))
                .map(variable -> variable(variable.getKey(), variable.getValue()))
                .collect(Collectors.joining());
    }

    private static String variable(String name, String json) {
        String isUnset = name + " is not defined" + (ALWAYS_DEFINED.contains(name) ? " or " + name + " is none" : "");
        return "{%- if " + isUnset + " %}{%- set " + name + " = "
                + JinjaLiteral.of(UntrustedJson.tree(json, "variable " + name)) + " %}{%- endif %}\n";
    }

    private String system(PromptRecipe.Chat chat) {
        if (chat.system().isEmpty()) {
            return "";
        }
        String text = JinjaLiteral.of(chat.system());
        return (chat.joinsSystem() ? JOINED_SYSTEM.formatted(text) : "")
                + SYSTEM.formatted(text, prompts.readsImages() ? SYSTEM_AS_PARTS : "waggle_system");
    }

    /** Returns the format in which Waggle itself writes tools into the messages, if it does. */
    private Optional<InlineTools> inlineTools() {
        ToolFormat format = recipe instanceof PromptRecipe.Chat chat ? chat.toolFormat() : ToolFormat.TEMPLATE;
        if (!prompts.hasTemplate()) {
            return Optional.empty();
        }
        if (format == ToolFormat.LLAMA3_JSON) {
            return Optional.of(InlineTools.LLAMA3_JSON);
        }
        return Optional.of(InlineTools.HERMES)
                .filter(any -> format == ToolFormat.HERMES
                        || (use == Use.EPISODES
                                && prompts.template().dialect(format).source() == ToolDialect.Source.FALLBACK));
    }

    /** Returns whether a template alone gives a user's message the tokens that the settings give it. */
    public boolean agreesOnMessage(ChatTemplate served) {
        Chat chat = Chats.of(question());
        return agrees(served, isPlain() ? question() : asProblem(chat), chat);
    }

    /** As {@link #agreesOnMessage}, for a conversation with a tool, a call and its result. */
    public boolean agreesOnTools(ChatTemplate served) {
        String schema = Chats.toolSchema("add", "Adds.", "{\"type\": \"object\", \"properties\": {}}");
        ObjectNode chat = Chats.tree(Chats.withTools(Chats.of(question()), List.of(schema)));
        chat.withArray(Chats.MESSAGES)
                .add(Chats.message(new Action("", List.of(new ToolCall("add", "{\"a\":2}")))))
                .add(Chats.message(Observation.result("add", "5")));
        Chat request = new Chat(chat.toString());
        if (use == Use.EPISODES) {
            chat.put(EpisodeFormat.PARSES_CALLS, true);
        }
        return agrees(served, asProblem(new Chat(chat.toString())), request);
    }

    private static Problem asProblem(Chat chat) {
        return new Problem("probe", "", chat, "", Map.of());
    }

    /** A problem that Waggle cannot render was not trained on either. */
    private boolean agrees(ChatTemplate served, Problem problem, Chat request) {
        Optional<int[]> own = TemplateProbe.unlessRefused(() -> prompts.tokens(problem));
        ObjectNode chat = Chats.tree(request).put("add_generation_prompt", true);
        return own.isEmpty()
                || TemplateProbe.unlessRefused(() -> prompts.tokenizer().encode(served.text(chat, Prompts.DAY)))
                        .filter(tokens -> Arrays.equals(tokens, own.get()))
                        .isPresent();
    }
}
