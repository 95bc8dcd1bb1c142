package org.waggle.executor.reward.external;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.waggle.common.data.Action;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.storage.Json;
import org.waggle.executor.tokenizer.ReservedExtra;

/** Prompts and completions in the form that TRL passes to the user's code. */
final class TrlArguments {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private TrlArguments() {}

    /** Returns {@code prompts}, {@code completions} and {@code completion_ids}. An episode has all its messages. */
    static ObjectNode of(Group group) {
        ObjectNode arguments = JSON.objectNode();
        ArrayNode prompts = arguments.putArray("prompts");
        ArrayNode completions = arguments.putArray("completions");
        ArrayNode ids = arguments.putArray("completion_ids");
        JsonNode prompt = prompt(group.problem());
        for (Completion completion : group.completions()) {
            Optional<Trajectory> episode = Trajectory.of(completion);
            if (episode.isPresent()) {
                prompts.add(episode.get().opening().path(Chats.MESSAGES));
                completions.add(episode.get().messages());
            } else {
                prompts.add(prompt);
                completions.add(
                        prompt.isTextual()
                                ? JSON.textNode(completion.text())
                                : JSON.arrayNode().add(Chats.message(new Action(completion.text()))));
            }
            ids.add(Json.tree(completion.tokens()));
        }
        return arguments;
    }

    /** Returns a problem's prompt as the dataset has it: text or a list of messages. */
    static JsonNode prompt(Problem problem) {
        boolean isChat = ReservedExtra.json(problem, ReservedExtra.ROW)
                .path("conversational")
                .asBoolean(!problem.chat().isEmpty());
        return isChat ? Chats.tree(Chats.of(problem)).path(Chats.MESSAGES) : JSON.textNode(problem.prompt());
    }
}
