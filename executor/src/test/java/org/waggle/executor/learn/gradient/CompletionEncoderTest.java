package org.waggle.executor.learn.gradient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.text.tokenizer.CharacterTokenizer;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

class CompletionEncoderTest {
    private static final CharacterTokenizer CHARACTERS = new CharacterTokenizer("[]auhiox?.;<pd");
    private static final Tokenizer TOKENIZER = Tokenizer.of(CHARACTERS.rules(), CHARACTERS.config(100));
    private static final int END = TOKENIZER.endOfSequence();

    private static final String TURNS =
            "{% for m in messages %}[{{ m.role[0] }}]{{ m.content }}<eos>;{% endfor %}{% if add_generation_prompt %}[a]{% endif %}";

    /** Two turns of the user, with a reply between. */
    private static final Problem TWO_TURNS = new Problem(
            "id",
            "o?",
            new Chat("{\"messages\": [{\"role\": \"user\", \"content\": \"hi\"},"
                    + "{\"role\": \"assistant\", \"content\": \"ho\"}, {\"role\": \"user\", \"content\": \"o?\"}]}"),
            "",
            Map.of());

    private static Problem twoTurns(String reply) {
        return new Problem(
                "id", "o?", new Chat(TWO_TURNS.chat().json().replace("\"ho\"", "\"" + reply + "\"")), "", Map.of());
    }

    private static CompletionEncoder replies(String template) {
        return new CompletionEncoder(
                new Prompts(TOKENIZER, ChatTemplate.of(Map.of(ChatTemplate.FILE, template)), new PromptRecipe.Plain()));
    }

    /** The tokens as text, with {@code $} for the end of a sequence. */
    private static String text(int[] tokens) {
        StringBuilder text = new StringBuilder();
        for (int token : tokens) {
            text.append(token == END ? "$" : TOKENIZER.decode(new int[] {token}));
        }
        return text.toString();
    }

    /** Which tokens count, each with a letter of its own. */
    private static String trained(TrainingSequence sequence) {
        StringBuilder text = new StringBuilder(text(sequence.tokens()));
        for (int i = 0; i < text.length(); i++) {
            if (!sequence.trained()[i]) {
                text.setCharAt(i, '_');
            }
        }
        return text.toString();
    }

    @Test
    void everyTurnOfTheAssistantCountsUpToItsEnd() {
        TrainingSequence sequence = replies(TURNS).conversation(TWO_TURNS, "i.");

        assertThat(text(sequence.promptTokens())).isEqualTo("[u]hi$;[a]");
        assertThat(text(sequence.tokens())).isEqualTo("ho$;[u]o?$;[a]i.$");
        assertThat(trained(sequence)).isEqualTo("ho$___________i.$");
        assertThat(sequence.advantage()).containsOnly(1f).hasSize(17);
    }

    @Test
    void aReplyAloneCountsByItself() {
        TrainingSequence sequence = replies(TURNS).completion(TWO_TURNS, "i.");

        assertThat(text(sequence.promptTokens())).isEqualTo("[u]hi$;[a]ho$;[u]o?$;[a]");
        assertThat(trained(sequence)).isEqualTo("i.$");
    }

    @Test
    void thePromptIsWhatTheModelIsGivenWhenItGenerates() {
        CompletionEncoder encoder = replies(TURNS);

        assertThat(encoder.completion(TWO_TURNS, "i.").promptTokens())
                .isEqualTo(encoder.prompts().tokens(TWO_TURNS));
    }

    @Test
    void aTurnThatHasNoEndCountsAsItIs() {
        String endless = TURNS.replace("<eos>", "");

        assertThat(trained(replies(endless).conversation(TWO_TURNS, "i."))).isEqualTo("ho;_________i.;");
    }

    @Test
    void whatATemplateWritesBeforeTheLastReplyAloneChangesNothingOfTheOthers() {
        String marked =
                TURNS.replace("{{ m.content }}", "{{ 'x' if loop.last and m.role == 'assistant' }}{{ m.content }}");

        TrainingSequence sequence = replies(marked).conversation(TWO_TURNS, "i.");

        assertThat(text(sequence.promptTokens())).isEqualTo("[u]hi$;[a]");
        assertThat(text(sequence.tokens())).isEqualTo("ho$;[u]o?$;[a]xi.$");
        assertThat(trained(sequence)).isEqualTo("ho$___________xi.$");
    }

    @Test
    void ofAnEarlierReplyOnlyWhatTheTemplateKeepsIsLearned() {
        String keepsTheEnd =
                TURNS.replace("{{ m.content }}", "{{ m.content if loop.last else m.content.split('.')[-1] }}");

        assertThat(trained(replies(keepsTheEnd).conversation(twoTurns("au.ho"), "a.i")))
                .isEqualTo("ho$___________a.i$");
        assertThat(trained(replies(keepsTheEnd).conversation(twoTurns("au."), "a.i")))
                .isEqualTo("____________a.i$");
    }

    /** Its template writes thinking, or that there was none, only behind the last question. */
    @Test
    void everyReplyCountsUnderATemplateInTheMannerOfQwen3() throws IOException {
        Path model = Path.of("src/test/resources/golden/models/qwen3");
        String config = Files.readString(model.resolve(Tokenizer.CONFIG_FILE));
        Tokenizer tokenizer = Tokenizer.of(Files.readString(model.resolve(Tokenizer.RULES_FILE)), config);
        Prompts prompts = new Prompts(
                tokenizer, ChatTemplate.of(Map.of(Tokenizer.CONFIG_FILE, config)), new PromptRecipe.Plain());

        TrainingSequence sequence =
                new CompletionEncoder(prompts).conversation(twoTurns("<think>hm</think>So."), "No.");

        int[] said = IntStream.range(0, sequence.tokens().length)
                .filter(place -> sequence.trained()[place])
                .map(place -> sequence.tokens()[place])
                .toArray();
        assertThat(tokenizer.decode(said)).isEqualTo("So.<think>\n\n</think>\n\nNo.");
        assertThat(said).contains(tokenizer.endOfSequence());
    }

    @Test
    void equalRepliesAreToldApart() {
        String marked =
                TURNS.replace("{{ m.content }}", "{{ 'x' if loop.last and m.role == 'assistant' }}{{ m.content }}");

        assertThat(trained(replies(marked).conversation(twoTurns("o?"), "o?"))).isEqualTo("o?$___________xo?$");
    }

    @Test
    void theEndOfAConversationIsNotTheEndOfATurn() {
        String closed = TURNS + "{% if not add_generation_prompt %}<eos>{% endif %}";

        assertThat(trained(replies(closed).conversation(TWO_TURNS, "i."))).isEqualTo("ho$___________i.$;$");
    }

    @Test
    void aSpecialTokenThatIsNoEosStillEndsAnEarlierTurn() {
        String closed = TURNS.replace("<eos>", "<pad>") + "{% if not add_generation_prompt %}<eos>{% endif %}";

        TrainingSequence sequence = replies(closed).conversation(TWO_TURNS, "i.");

        assertThat(TOKENIZER.decodeVerbatim(sequence.tokens())).startsWith("ho<pad>;");
        assertThat(sequence.trained()).startsWith(true, true, true, false);
    }

    /** Mistral v0.3 renders it only into a user message that ends the conversation. */
    @Test
    void aSystemMessageThatOnlyPromptsHaveIsKeptAndSoIsTheSpaceOfATurn() {
        CharacterTokenizer characters = new CharacterTokenizer("[]hiox? ");
        String template = "{% for m in messages[1:] %}{% if m.role == 'user' %}[{{ messages[0].content if loop.last }}"
                + "{{ m.content }}]{% else %} {{ m.content }}<eos>{% endif %}{% endfor %}";
        try (Tokenizer tokenizer = Tokenizer.of(characters.rules(), characters.config(100))) {
            Prompts prompts = new Prompts(
                    tokenizer,
                    ChatTemplate.of(Map.of(ChatTemplate.FILE, template)),
                    new PromptRecipe.Chat("x", Map.of()));

            assertThat(prompts.conversation(TWO_TURNS, "i"))
                    .filteredOn(passage -> passage.said())
                    .extracting(passage -> tokenizer.decode(passage.tokens()))
                    .containsExactly(" ho", " i");
            assertThat(prompts.reply(TWO_TURNS, "i").get(0).tokens()).isEqualTo(prompts.tokens(TWO_TURNS));
            assertThat(prompts.omittedWhenCompleted(TWO_TURNS)).isEmpty();
            assertThat(prompts.omittedWhenCompleted(ReservedExtra.with(TWO_TURNS, ReservedExtra.TOKENS, "[]")))
                    .containsExactly("a system message (move it into a user message)");
        }
    }

    @Test
    void onlyTheLastReplyGetsWhatTheGenerationPromptAdds() {
        String opens = TURNS + "{% if add_generation_prompt %}x{% endif %}";

        TrainingSequence sequence = replies(opens).conversation(TWO_TURNS, "i.");

        assertThat(text(sequence.promptTokens())).isEqualTo("[u]hi$;[a]");
        assertThat(text(sequence.tokens())).isEqualTo("ho$;[u]o?$;[a]xi.$");
        assertThat(trained(sequence)).isEqualTo("ho$____________i.$");
    }

    @Test
    void aTemplateThatHidesWhereAReplyEndsOrWhatTheLastOneSaysIsRefused() {
        String endless = TURNS.replace("<eos>;", "{{ '.' if loop.last else ';' }}");
        assertThatThrownBy(() -> replies(endless).conversation(TWO_TURNS, "i"))
                .hasMessage(
                        "Cannot locate the assistant tokens in message 2 of a conversation: the model's chat"
                                + " template renders it differently when more messages follow (train on single-turn conversations)");

        String forgetful = TURNS.replace("{{ m.content }}", "{{ m.content.split('.')[-1] }}")
                + "{% if add_generation_prompt %}x{% endif %}";
        assertThatThrownBy(() -> replies(forgetful).completion(TWO_TURNS, "a.i"))
                .hasMessage("Cannot train on the last assistant turn of a conversation: the model's chat template"
                        + " omits part of its content (set the model's chat-template to one that keeps it)");
    }

    @Test
    void thinkingOfTheReplyThatAConversationBringsCounts() {
        String thinks = TURNS.replace("{{ m.content }}", "{{ m.thinking }}{{ m.content }}");
        Problem problem = new Problem(
                "id",
                "o?",
                TWO_TURNS.chat(),
                "",
                Map.of(Prompts.REPLY, "{\"role\": \"assistant\", \"reasoning\": \"hu;\", \"content\": \"i.\"}"));

        assertThat(trained(replies(thinks).conversation(problem, "i."))).isEqualTo("ho$___________hu;i.$");
        assertThat(trained(replies(thinks).conversation(problem, "a."))).isEqualTo("ho$___________a.$");
    }

    @Test
    void aPlainPromptIsFollowedByTheReplyAndItsEnd() {
        Problem plain = new Problem("id", "hi?", "", Map.of());
        CompletionEncoder encoder =
                new CompletionEncoder(new Prompts(TOKENIZER, Optional.empty(), new PromptRecipe.Plain()));

        TrainingSequence sequence = encoder.conversation(plain, "ho.");

        assertThat(text(sequence.promptTokens())).isEqualTo("hi?");
        assertThat(trained(sequence)).isEqualTo("ho.$");
        assertThat(text(encoder.completion(plain, "ho.").tokens())).isEqualTo("ho.$");
    }
}
