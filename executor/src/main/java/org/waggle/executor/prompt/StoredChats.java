package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Probes a problem's conversation with each completion that it stores as messages, or as a prompt if it has none. */
record StoredChats(Prompts prompts, Problem problem) {
    private static final String GENERATION = "add_generation_prompt";

    void validate() {
        for (ObjectNode chat : chats()) {
            Messages.validate(chat.path(Chats.MESSAGES));
            TemplateProbe.requireToolTurns(chat, prompts::render);
            TemplateProbe.requireKnownRoles(chat, prompts::render);
        }
    }

    List<String> omitted() {
        return omittedFrom(chats());
    }

    List<String> omittedWhenCompleted() {
        List<ObjectNode> chats = chats();
        if (chats.stream().allMatch(chat -> chat.path(GENERATION).asBoolean())) {
            chats.forEach(chat ->
                    chat.put(GENERATION, false).withArray(Chats.MESSAGES).add(ChatJson.message("assistant", "Yes")));
        }
        return omittedFrom(chats);
    }

    private List<String> omittedFrom(List<ObjectNode> chats) {
        return chats.stream()
                .flatMap(chat -> TemplateProbe.omittedContext(chat, this::asTrained).stream())
                .distinct()
                .toList();
    }

    private String asTrained(ObjectNode chat) {
        return chat.path(GENERATION).asBoolean()
                ? prompts.render(chat)
                : LastTurn.of(prompts, problem, chat)
                        .map(LastTurn::conversation)
                        .orElseGet(() -> prompts.render(chat));
    }

    List<ObjectNode> chats() {
        return Stream.of(ReservedExtra.REPLY, ReservedExtra.CHOSEN, ReservedExtra.REJECTED)
                .map(key -> ChatJson.stored(problem, key))
                .distinct()
                .filter(completion -> prompts.usesTemplate(problem))
                .map(completion -> prompts.chat(problem, completion).put(GENERATION, completion.isEmpty()))
                .toList();
    }
}
