package org.waggle.executor.score.reward.external;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.waggle.common.data.Action;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Reasoning;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.python.ToolNotes;
import org.waggle.executor.call.python.WorkerMessages;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Prompts and completions in the form that TRL passes to the user's code. */
public final class TrlArguments {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private final TrlReward.Messages form;
    private final ObjectNode arguments = JSON.objectNode();
    private final ArrayNode completions = arguments.putArray("completions");
    private final ArrayNode lists = JSON.arrayNode();

    /** Builds {@code prompts}, {@code completions} and {@code completion_ids}. An episode has all its messages. */
    TrlArguments(Group group, TrlReward.Messages form) {
        this.form = form;
        ArrayNode prompts = arguments.putArray("prompts");
        ArrayNode ids = arguments.putArray("completion_ids");
        JsonNode prompt = prompt(group.problem());
        for (Completion completion : group.completions()) {
            Optional<Trajectory> episode = Trajectory.of(completion);
            if (episode.isPresent()) {
                prompts.add(episode.get().opening().path(Chats.MESSAGES));
                completions.add(messages(episode.get(), completion));
            } else {
                prompts.add(prompt);
                completions.add(prompt.isTextual() ? JSON.textNode(completion.text()) : reply(completion));
            }
            ids.add(Json.tree(completion.tokens()));
        }
    }

    /** Adds the prompts and completions to a worker's request. */
    void addTo(ObjectNode request) {
        request.set("arguments", arguments);
        request.set("lists", lists);
    }

    private ArrayNode reply(Completion completion) {
        ObjectNode message = Chats.message(new Action(completion.text()));
        if (form == TrlReward.Messages.TRL) {
            splitReasoning(message, completion);
        }
        return JSON.arrayNode().add(message);
    }

    private ArrayNode messages(Trajectory episode, Completion completion) {
        ArrayNode messages = episode.messages();
        boolean hasTools = !episode.opening().path(Chats.TOOLS).isEmpty();
        if (form == TrlReward.Messages.TEXT || (form == TrlReward.Messages.AUTO && !hasTools)) {
            return messages;
        }
        JsonNode results =
                WorkerMessages.json(ToolNotes.LISTS, completion.extra().getOrDefault(ToolNotes.LISTS, "[]"));
        // Turns that an expert took before the policy are not in the transcript.
        int skipped = results.size() - episode.turns().size();
        int index = 0;
        for (int turn = 0; turn < episode.turns().size(); turn++) {
            splitReasoning((ObjectNode) messages.get(index++), completion);
            int observations = episode.turns().get(turn).observations().size();
            for (int i = 0; i < observations && index < messages.size(); i++) {
                passList(index++, results.path(skipped + turn).path(i));
            }
        }
        return messages;
    }

    /** Moves a message's reasoning to {@code reasoning_content}. */
    private static void splitReasoning(ObjectNode message, Completion completion) {
        String text = message.path(Chats.CONTENT).asText();
        Reasoning parts = Reasoning.split(completion.extra().getOrDefault(Completion.OPENED, ""), text);
        if (!parts.reasoning().isEmpty()) {
            message.put("reasoning_content", parts.reasoning());
        }
        message.put(Chats.CONTENT, parts.content());
    }

    private void passList(int message, JsonNode list) {
        if (!list.asText("").isEmpty()) {
            lists.addArray().add(completions.size()).add(message).add(list);
        }
    }

    /** Returns a problem's prompt as the dataset has it: text or a list of messages. */
    public static JsonNode prompt(Problem problem) {
        boolean isChat = ReservedExtra.json(problem, ReservedExtra.ROW)
                .path("conversational")
                .asBoolean(!problem.chat().isEmpty());
        return isChat ? Chats.tree(Chats.of(problem)).path(Chats.MESSAGES) : JSON.textNode(problem.prompt());
    }
}
