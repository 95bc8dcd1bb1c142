package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.schema.BadRow;

class ChatColumnTest {
    private static final String CHAT = """
            {"messages":[{"role":"system","content":"Be brief."},{"role":"user","content":"1+1?"},\
            {"role":"assistant","content":"2"},{"role":"user","content":"Add one."}],"tools":[{"name":"add"}]}""";

    private static Problem restored(String prompt, String chat) throws BadRow {
        return ChatColumn.restored(new Problem("id", prompt, "3", Map.of("chat", chat, "completion", "3")));
    }

    @Test
    void earlierTurnsAndToolsComeBackAndIdentifyTheProblem() throws BadRow {
        Problem problem = restored("Add one.", CHAT);
        assertThat(problem.chat().json()).isEqualTo(CHAT);
        assertThat(problem.extra()).containsOnlyKeys("completion");
        assertThat(restored("Add one.", CHAT.replace("1+1", "0+2")).id()).isNotEqualTo(problem.id());
    }

    @Test
    void aRewrittenPromptReplacesTheLastUserMessage() throws BadRow {
        assertThat(restored("Add two.", CHAT).chat().json()).isEqualTo(CHAT.replace("Add one.", "Add two."));
    }

    @Test
    void plainTextStaysPlain() throws BadRow {
        assertThat(restored("1+2=", "")).isEqualTo(new Problem("id", "1+2=", "3", Map.of("completion", "3")));
        assertThat(restored("1+2=", "room 7").extra()).containsEntry("chat", "room 7");
    }
}
