package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.episode.Chats;
import org.waggle.executor.text.jinja.Template;

/** Renders a conversation as the training template does that TRL swaps in for an assistant-only loss. */
record AssistantBlocks(Prompts prompts) {
    private static final ReasoningTags TAGS = ReasoningTags.THINK;

    /** Puts a mark around the template's {@code generation} blocks or, if it has none, around the assistant's turns. */
    String marked(ObjectNode chat, char mark) {
        String blocks = prompts.render(chat.deepCopy().put(Template.GENERATION_MARK, String.valueOf(mark)));
        return blocks.indexOf(mark) >= 0 ? blocks : new Turns(prompts.tokenizer(), template(chat), chat).marked(mark);
    }

    /** Returns the text without marks. */
    String text(ObjectNode chat) {
        char mark = Turns.unused(prompts.render(chat));
        return marked(chat, mark).replace(String.valueOf(mark), "");
    }

    /** If the model's template cuts the reasoning even from a last message, TRL's keeps it in all messages. */
    private Function<ObjectNode, String> template(ObjectNode chat) {
        String json = chat.toString();
        if (!json.contains(TAGS.closing()) || !cutsReasoning()) {
            return prompts::render;
        }
        String mark = String.valueOf(Turns.unused(json));
        return part -> {
            ObjectNode hidden = part.deepCopy();
            ChatJson.messages(hidden, "assistant")
                    .forEach(message -> Escapes.inMessage(message, text -> text.replace(TAGS.closing(), mark + "/")));
            return prompts.render(hidden).replace(mark + "/", TAGS.closing());
        };
    }

    private boolean cutsReasoning() {
        ObjectNode probe = prompts.withSettings(ChatJson.userChat("Hi"));
        probe.withArray(Chats.MESSAGES).add(ChatJson.message("assistant", TAGS.around("waggleprobe") + "Hi"));
        return TemplateProbe.unlessRefused(
                        () -> new LastTurn(prompts::render, probe, Optional.of(TAGS)).cutsReasoning())
                .orElse(false);
    }
}
