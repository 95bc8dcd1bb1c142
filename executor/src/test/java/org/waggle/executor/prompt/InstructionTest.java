package org.waggle.executor.prompt;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** JSON is written with single quotes, and a slash stands for a blank line. */
class InstructionTest {
    private static final Tokenizer TOKENIZER = Tokenizer.open(Path.of("src/test/resources/golden/models/qwen3"));
    private static final String TEMPLATE = "{% for m in messages %}<{{ m.role }}>"
            + "{{ m.content if m.content is string else m.content | map(attribute='text') | join }}{% endfor %}";
    private static final Problem TEXT = new Problem("id", "Hi", "", Map.of());

    private static PromptRecipe.Chat french(boolean joins) {
        return new PromptRecipe.Chat("In French.", Map.of(), ToolFormat.TEMPLATE, joins);
    }

    private static Prompts prompts(String template, PromptRecipe recipe) {
        return new Prompts(TOKENIZER, ChatTemplate.of(Map.of(ChatTemplate.FILE, template)), recipe);
    }

    private static Problem withSystem(String content) {
        String chat = "{'messages':[{'role':'system','content':%s},{'role':'user','content':'Hi'}]}".formatted(content);
        return new Problem("id", "Hi", new Chat(chat.replace('\'', '"')), "", Map.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            true | 'Be brief.' | In French./Be brief.
            true | [{'type':'text','text':'Be brief.'}] | In French./Be brief.
            true | 'Be brief. In French.' | Be brief. In French.
            true | '' | In French.
            false | 'Be brief.' | Be brief.
            """)
    void waggleAndAnExportGiveTheSameSystemMessage(boolean joins, String own, String system) {
        Prompts prompts = prompts(TEMPLATE, french(joins));
        Preamble preamble = new ServedPrompts(prompts, french(joins), ServedPrompts.Use.CONVERSATIONS).preamble();
        ChatTemplate served = ChatTemplate.of(preamble.addedTo(Map.of(ChatTemplate.FILE, TEMPLATE)))
                .orElseThrow();
        String expected = "<system>%s<user>Hi".formatted(system.replace("/", "\n\n"));

        assertThat(prompts.text(withSystem(own))).isEqualTo(expected);
        assertThat(served.text(Chats.tree(withSystem(own).chat()), Prompts.DAY)).isEqualTo(expected);
        assertThat(served.text(Chats.tree(Chats.of(TEXT)), Prompts.DAY)).isEqualTo("<system>In French.<user>Hi");
    }

    @Test
    void aTranscriptHasWhatThePolicyAdded() {
        Problem brief = withSystem("'Be brief.'");
        Problem raw = ReservedExtra.with(TEXT, ReservedExtra.TRAINED, ReservedExtra.CONTINUATION);

        assertThat(Transcript.of(Instruction.noted(TEXT, french(false)))).isEqualTo("System: In French.\n\nUser: Hi");
        assertThat(Transcript.of(Instruction.noted(brief, french(false)))).isEqualTo("System: Be brief.\n\nUser: Hi");
        assertThat(Transcript.of(Instruction.noted(brief, french(true))))
                .isEqualTo("System: In French.\n\nBe brief.\n\nUser: Hi");
        assertThat(Transcript.of(Instruction.noted(raw, french(true)))).isEqualTo("Hi");
    }

    @Test
    void aModelThatWouldNotReadASystemMessageGetsNone() {
        Instruction instruction = new Instruction("In French.");
        PromptRecipe usual = new PromptRecipe.Chat("", Map.of());
        String refusing = "{% if messages[0].role == 'system' %}{{ raise_exception('No.') }}{% endif %}" + TEMPLATE;

        assertThat(instruction.asSystemMessage(TEXT, prompts(TEMPLATE, usual))).isPresent();
        assertThat(instruction.asSystemMessage(TEXT, prompts(refusing, usual))).isEmpty();
        assertThat(instruction.asSystemMessage(TEXT, prompts(TEMPLATE, new PromptRecipe.Plain())))
                .isEmpty();
    }
}
