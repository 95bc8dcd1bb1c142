package org.waggle.executor.prompt;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.executor.text.tokenizer.Tokenizer;

class EpisodeFormatTest {
    private static final Tokenizer TOKENIZER = Tokenizer.open(Path.of("src/test/resources/golden/models/llama-tied"));
    private static final PromptRecipe DEFAULT = new PromptRecipe.Chat("", Map.of());
    private static final Chat OPENING = new Chat("""
        {"messages": [{"role": "system", "content": "/no_think"}, {"role": "user", "content": "Find it."}],
         "tools": [{"name": "find", "parameters": {"properties": {"n": {"type": "integer"}}}}]}\
        """);
    private static final ToolCall FIND = new ToolCall("find", "{\"n\":3}");
    private static final List<Observation> RESULT = List.of(Observation.result("find", "5"));

    private static final String XML = """
        {% if tools %}Functions: {{ tools | tojson }}{% endif %}{% for m in messages %}<|im_start|>{{ m.role }} \
        {{ m.content }}{% for c in m.tool_calls %}<tool_call><function={{ c.function.name }}>\
        {% for key, value in c.function.arguments | items %}<parameter={{ key }}>{{ value }}</parameter>{% endfor %}\
        </function></tool_call>{% endfor %}<|im_end|>{% endfor %}<|im_start|>assistant\
        """;
    private static final String XML_CALL =
            "<tool_call>\n<function=find>\n<parameter=n>\n3\n</parameter>\n</function>\n</tool_call>";

    private static Prompts prompts(String template, PromptRecipe recipe) {
        return new Prompts(TOKENIZER, ChatTemplate.of(Map.of(ChatTemplate.FILE, template)), recipe);
    }

    private static Problem withCalls() {
        ObjectNode chat = Chats.tree(OPENING);
        chat.withArray(Chats.MESSAGES).add(Chats.message(new Action("", List.of(FIND, FIND))));
        return new Problem("", "", EpisodeFormat.asOpening(new Chat(chat.toString())), "", Map.of());
    }

    private static String bridge(EpisodeFormat format, List<Observation> observations) {
        return TOKENIZER.decodeVerbatim(format.bridge(observations, true));
    }

    @Test
    void aTemplateWithXmlCallsKeepsItsOwnPrompt() {
        EpisodeFormat format = new EpisodeFormat(prompts(XML, DEFAULT), OPENING);
        assertThat(format.bypassesTemplateTools()).isFalse();
        assertThat(TOKENIZER.decodeVerbatim(format.prompt())).startsWith("Functions: [");
        assertThat(format.action(XML_CALL)).isEqualTo(new Action("", List.of(FIND)));
        assertThat(bridge(format, RESULT)).isEqualTo("<|im_start|>tool 5<|im_end|><|im_start|>assistant");
        assertThat(TOKENIZER.decodeVerbatim(format.bridge(RESULT, false))).startsWith("<|im_end|><|im_start|>tool 5");
    }

    @Test
    void settingsStoredWithoutAToolFormatKeepTheJsonInstruction() {
        PromptRecipe stored = StoredPrompts.read("0.1.0", "prompts: {type: chat, system: '', variables: {}}");
        EpisodeFormat format = new EpisodeFormat(prompts(XML, stored), OPENING);
        assertThat(TOKENIZER.decodeVerbatim(format.prompt())).contains("These tools are available:");
        assertThat(format.action("<tool_call>{\"name\": \"find\", \"arguments\": {\"n\": 3}}</tool_call>")
                        .calls())
                .containsExactly(FIND);
        assertThat(StoredPrompts.read("today", StoredPrompts.write(DEFAULT))).isEqualTo(DEFAULT);
    }

    @Test
    void laterTurnsFollowTheSystemMessageAndEarlierObservations() {
        String template = """
            {% for m in messages %}<|im_start|>{{ m.role }} {{ m.content }}<|im_end|>{% endfor %}<|im_start|>assistant\
            {{ '<think></think>' if '/no_think' in messages[0].content }}\
            {{ '<think>' if messages | selectattr('content', 'equalto', 'Think.') | list }}\
            """;
        EpisodeFormat format = new EpisodeFormat(prompts(template, DEFAULT), OPENING);
        String call = "<tool_call>{\"name\": \"find\"}</tool_call>";
        assertThat(bridge(format, RESULT)).endsWith("assistant<think></think>");
        assertThat(format.action(call).calls()).hasSize(1);
        bridge(format, List.of(Observation.user("Think.")));
        assertThat(bridge(format, RESULT)).endsWith("</think><think>");
        assertThat(format.action(call).calls()).isEmpty();
    }

    @Test
    void aPrefillCanBeginACall() {
        ObjectNode chat = Chats.tree(OPENING).put(Prefill.KEY, true);
        chat.withArray(Chats.MESSAGES).add(Chats.message(new Action("<tool_call>")));
        EpisodeFormat format = new EpisodeFormat(prompts(XML, DEFAULT), new Chat(chat.toString()));
        assertThat(TOKENIZER.decodeVerbatim(format.prompt())).endsWith("assistant <tool_call>");
        assertThat(format.action(XML_CALL.replace("<tool_call>", "")).calls()).containsExactly(FIND);
        bridge(format, RESULT);
        assertThat(format.action("Five.")).isEqualTo(new Action("Five."));
    }

    @Test
    void aSingleTurnIsReadInItsModelsSyntaxForRewards() {
        Problem problem = new Problem("p", "", OPENING, "", Map.of());
        String hermes = "<tool_call>{\"name\": \"find\", \"arguments\": {\"n\":3}}</tool_call>";
        String llama = "{\"name\": \"find\", \"parameters\": {\"n\": 3}}";

        assertThat(forRewards(problem, XML_CALL)).isEqualTo(hermes);
        assertThat(forRewards(problem, llama)).isEqualTo(llama);
        assertThat(forRewards(new Problem("p", "Find it.", "", Map.of()), XML_CALL))
                .isEqualTo(XML_CALL);
    }

    private static String forRewards(Problem problem, String turn) {
        int[] tokens = TOKENIZER.encode(turn + "<|im_end|>");
        Completion sampled = new Completion(
                0,
                tokens,
                turn,
                TokenTrace.untrained(tokens.length),
                StopReason.END_OF_SEQUENCE,
                Origin.PROMPT,
                Map.of());
        return HermesCalls.in(
                        problem,
                        HermesCalls.noted(prompts(XML, DEFAULT), problem, List.of(sampled, sampled))
                                .get(1))
                .text();
    }

    @Test
    void resultsCarryTheIdsOfTheirCalls() {
        String template = """
            {{ tools | tojson }}{% for m in messages %}{% for c in m.tool_calls %}[TOOL_CALLS]{{ c.function.name }}\
            [CALL_ID]{{ c.id + '' }}[ARGS]{{ c.function.arguments | tojson }}{% endfor %}\
            {{ m.tool_call_id + '=' if m.role == 'tool' }}{{ m.content }}<|im_end|>{% endfor %}\
            """;
        EpisodeFormat format = new EpisodeFormat(prompts(template, DEFAULT), OPENING);
        assertThat(format.action("[TOOL_CALLS]find[CALL_ID]abc123XYZ[ARGS]{\"n\": 3}[TOOL_CALLS]find[ARGS]{\"n\": 3}")
                        .calls())
                .containsExactly(FIND, FIND);
        assertThat(bridge(format, List.of(RESULT.get(0), RESULT.get(0))))
                .isEqualTo("abc123XYZ=5<|im_end|>call00001=5<|im_end|>");
    }

    @Test
    void anExpertsCallsAreWrittenInTheModelsSyntax() {
        String granite = "{{ tools | tojson }}{% for m in messages %}<|start_of_role|>{{ m.content }}{% endfor %}";
        String call = "{\"name\": \"find\", \"arguments\": {\"n\": 3}}";
        assertThat(prompts(granite, DEFAULT).text(withCalls())).endsWith("<|tool_call|>[%s, %s]".formatted(call, call));
    }

    @Test
    void aSystemMessageThatOnlyThePromptHasStaysInAnExpertsEpisode() {
        String mistral = """
            {{ tools | tojson }}{% for m in messages if m.role != 'system' %}\
            {{ messages[0].content + '\\n\\n' if loop.last and m.role == 'user' and messages[0].role == 'system' }}\
            {{ m.content }}{% for c in m.tool_calls %}[TOOL_CALLS][{{ c.function | tojson }}]{% endfor %}{% endfor %}\
            """;
        Prompts prompts = prompts(mistral, DEFAULT);
        String prompt = TOKENIZER.decodeVerbatim(new EpisodeFormat(prompts, OPENING).prompt());
        assertThat(prompt).endsWith("]/no_think\n\nFind it.");
        assertThat(prompts.text(withCalls())).startsWith(prompt + "[TOOL_CALLS]");
    }

    @Test
    void withoutASystemRoleTheDefinitionsBeginTheFirstMessage() {
        String gemma =
                "{% for m in messages %}{{ raise_exception('no') if m.role == 'system' }}{{ m.content }}{% endfor %}";
        Chat opening =
                Chats.withTools(Chats.of(new Problem("", "Find it.", "", Map.of())), List.of("{\"name\": \"f\"}"));
        assertThat(TOKENIZER.decodeVerbatim(new EpisodeFormat(prompts(gemma, DEFAULT), opening).prompt()))
                .startsWith("These tools are available:")
                .endsWith("\n\nFind it.");
    }
}
