package org.waggle.executor.prompt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TurnMarkersTest {
    /** A template that writes the system message without a marker, as DeepSeek's do. */
    private static TurnMarkers markers(String user, String assistant) {
        return TurnMarkers.of(
                chat -> {
                    StringBuilder text = new StringBuilder("<s>");
                    chat.path("messages")
                            .forEach(message -> text.append(
                                            switch (message.path("role").asText()) {
                                                case "user" -> user;
                                                case "assistant" -> assistant;
                                                default -> "";
                                            })
                                    .append(message.path("content").asText()));
                    return text + (chat.path("add_generation_prompt").asBoolean() ? assistant : "");
                },
                "<s>");
    }

    @Test
    void aBareSystemMessageMayComeFirstWithOrWithoutBos() {
        TurnMarkers markers = markers("<|User|>", "<|Assistant|>");
        assertThat(markers.isRendered("<s>Be brief<|User|>Hi<|Assistant|>")).isTrue();
        assertThat(markers.isRendered("Be brief<|User|>Hi<|Assistant|>")).isTrue();
        assertThat(markers.isRendered("What does <|User|> mean?")).isFalse();
    }

    @Test
    void aQuotedDialogIsNotARenderedPrompt() {
        TurnMarkers markers = markers("User: ", " Assistant:");
        assertThat(markers.isRendered("<s>Be brief User: Hi Assistant:")).isTrue();
        assertThat(markers.isRendered("Rate this. User: Hi Assistant: Hello")).isFalse();
    }
}
