package org.waggle.executor.prompt;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Records;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.text.tokenizer.Passage;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Imitates the habits of published templates. In the texts, {@code ~} is a line break and {@code $} ends a turn. */
class LastTurnTest {
    private static final Tokenizer TOKENIZER = Tokenizer.open(Path.of("src/test/resources/golden/models/qwen3"));
    private static final Problem ASKED = new Problem("id", "Q", "", Map.of());
    private static final String CUT = "{{ m.content.split('</think>')[-1] }}";
    private static final Map<String, String> TEMPLATES = Map.of(
            "opens", template(CUT, "<think>~"),
            "cuts", template(CUT, ""),
            "closes", template("{{ m.content }}", "{{ '' if enable_thinking else '<think></think>' }}"),
            "adds",
                    template(
                            "{{ '<think>' ~ m.reasoning_content ~ '</think>' if m.role[0] == 'a' }}{{ m.content }}",
                            "<think>"),
            "plain", template("{{ m.content }}", ""));

    private static String template(String message, String cue) {
        return "{% for m in messages %}<{{ m.role[0] }}>" + message + "<|im_end|>{% endfor %}"
                + "{% if add_generation_prompt %}<a>" + cue.replace("~", "{{ '\\n' }}") + "{% endif %}";
    }

    private static Prompts prompts(String name, Map<String, String> variables) {
        return new Prompts(
                TOKENIZER,
                ChatTemplate.of(Map.of(ChatTemplate.FILE, TEMPLATES.getOrDefault(name, name))),
                new PromptRecipe.Chat("", variables));
    }

    private static Prompts prompts(String name) {
        return prompts(name, Map.of());
    }

    private static Problem reasoning(String content, String reasoning) {
        ObjectNode reply = ChatJson.message("assistant", content).put("reasoning_content", reasoning);
        return ReservedExtra.with(ASKED, ReservedExtra.REPLY, reply.toString());
    }

    private static String shown(List<Passage> passages) {
        return passages.stream()
                .map(passage -> (passage.said() ? "[%s]" : "%s").formatted(TOKENIZER.decodeVerbatim(passage.tokens())))
                .collect(Collectors.joining())
                .replace("<|im_end|>", "$")
                .replace('\n', '~');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            opens  | A                      |   | <think>~[~</think>~~A$]
            opens  | <think>~R~</think>~~A  |   | <think>~[R~</think>~~A$]
            opens  | <think>R</think>A      |   | <think>~[R</think>A$]
            opens  | R</think>A             |   | <think>~[R</think>A$]
            opens  | <think>R               |   | <think>~[R$]
            opens  | A                      | t | <think>~[t~</think>~~A$]
            cuts   | <think>A</think>A      |   | [<think>A</think>A$]
            cuts   | A                      | R | [<think>~R~</think>~~A$]
            closes | A                      |   | <think></think>[A$]
            closes | <think>~~</think>~~A   |   | <think></think>[A$]
            closes | <think>R</think>A      |   | <think></think>[<think>R</think>A$]
            adds   | A                      | R | <think>[R</think>A$]
            adds   | <think>R</think>A      |   | <think>[R</think>A$]
            plain  | <think>R</think>A      |   | [<think>R</think>A$]
            """)
    void theTurnFollowsTheGenerationPromptAndHasTheContent(String name, String content, String field, String expected) {
        String text = content.replace('~', '\n');
        Problem problem = field == null ? ASKED : reasoning(text, field);

        assertThat(shown(prompts(name).conversation(problem, text))).isEqualTo("<u>Q$<a>" + expected);
        assertThat(shown(prompts(name).reply(problem, text))).isEqualTo("<u>Q$<a>" + expected);
        assertThat(prompts(name).omitted(problem)).isEmpty();
    }

    @Test
    void earlierTurnsAreTrainedAsThePromptHasThem() {
        String messages = "{'messages': [{'role': 'user', 'content': 'P'}, {'role': 'assistant', 'content':"
                + " '<think>S</think>B'}, {'role': 'user', 'content': 'Q'}]}";
        Problem problem = new Problem("id", "Q", new Chat(messages.replace('\'', '"')), "", Map.of());

        assertThat(shown(prompts("opens").conversation(problem, "R</think>A")))
                .isEqualTo("<u>P$<a>[B$]<u>Q$<a><think>~[R</think>A$]");
    }

    @Test
    void aModelWithoutReasoningTagsIsGivenNone() {
        assertThat(shown(prompts("plain").reply(reasoning("A", "R"), "A"))).isEqualTo("<u>Q$<a>[A$]");
        assertThat(prompts("plain").omitted(reasoning("A", "R")))
                .containsExactly("the completion's reasoning (move it into the content to train on it)");
    }

    @Test
    void contentThatATemplateEscapesIsNotLost() {
        assertThat(shown(prompts(template("{{ m.content | tojson }}", "")).reply(ASKED, "a\n\"b\"")))
                .endsWith("<a>[\"a\\n\\\"b\\\"\"$]");
    }

    @Test
    void anEarlierSnapshotAndARewardModelKeepTheTemplatesTurn() {
        Problem earlier = ReservedExtra.with(ASKED, ReservedExtra.AS_RENDERED, "true");

        assertThat(shown(prompts("opens").conversation(earlier, "A"))).isEqualTo("<u>Q$<a>[A$]");
        assertThat(shown(prompts("opens").scoring().reply(ASKED, "A"))).isEqualTo("<u>Q$<a>[A$]");
    }

    @Test
    void aSwitchIsNeededOnlyForReasoningAfterAPromptThatTurnsItOff() {
        ThinkingSwitch thinking = ThinkingSwitch.of(prompts("closes")).orElseThrow();
        Chat own = new Chat(ChatJson.userChat("Q").put("enable_thinking", false).toString());

        assertThat(thinking.name()).isEqualTo("enable_thinking");
        assertThat(thinking.isNeededBy(ASKED, "<think>R</think>A")).isTrue();
        assertThat(thinking.isNeededBy(reasoning("A", "R"), "A")).isTrue();
        assertThat(thinking.isNeededBy(ASKED, "<think>\n</think>A")).isFalse();
        assertThat(thinking.isNeededBy(Records.with(ASKED, "chat", own), "<think>R</think>A"))
                .isFalse();
        assertThat(ThinkingSwitch.of(prompts("closes", Map.of("enable_thinking", "true"))))
                .isEmpty();
        assertThat(ThinkingSwitch.of(prompts("opens"))).isEmpty();
    }

    private static Optional<String> warning(String name, Preprocessing preprocessing, String text) {
        Problem problem = preprocessing instanceof Preprocessing.Trl
                ? ReservedExtra.with(ASKED, ReservedExtra.TOKENS, "[]")
                : ASKED;
        return new TurnInspection(prompts(name), preprocessing, "policy")
                .disagreement(problem, text)
                .map(Term::plain);
    }

    @Test
    void reasoningAfterAPromptThatTurnsItOffGetsAWarning() {
        assertThat(warning("closes", new Preprocessing.Standard(), "<think>R</think>A"))
                .hasValue("completions have reasoning, but the generation prompt turns it off by ending in"
                        + " \"<think></think>\" (set models.policy.prompts.variables.enable_thinking to the string"
                        + " \"true\", or remove the reasoning)");
        assertThat(warning("closes", new Preprocessing.Standard(), "A")).isEmpty();
        assertThat(warning("opens", new Preprocessing.Standard(), "<think>R</think>A"))
                .isEmpty();
    }

    @Test
    void trlsTokensGetAWarningWhereTheyBreakTheRule() {
        Preprocessing.Trl whole = new Preprocessing.Trl(false, false, true, Packing.NONE, Packing.NONE, 0, 0);
        Preprocessing.Trl assistantOnly = Records.with(whole, "assistant-only-loss", true);

        assertThat(warning("cuts", whole, "<think>R</think>A"))
                .hasValue(
                        "as in TRL, the reasoning of completions is lost, because the model's chat template cuts it (use"
                                + " TRL's training template for this model, or --set task.preprocessing=standard)");
        assertThat(warning("opens", whole, "A"))
                .hasValue("as in TRL, completions are trained after \"<a>\", but sampled after \"<a><think>\\n\" (use"
                        + " --set task.preprocessing=standard)");
        assertThat(warning("closes", whole, "A")).isPresent();
        assertThat(warning("closes", assistantOnly, "A")).isEmpty();
        assertThat(warning("opens", assistantOnly, "<think>\nR</think>A")).isEmpty();
        assertThat(warning("plain", whole, "<think>R</think>A")).isEmpty();
    }
}
