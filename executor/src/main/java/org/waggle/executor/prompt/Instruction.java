package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** A model's system message, which is no part of a problem until it is added to its conversation. */
public record Instruction(String text) {
    /** Returns whether a problem has a system message of its own that does not say this. */
    public boolean competesIn(Problem problem) {
        return !problem.chat().isEmpty() && competesIn(ChatJson.parsed(problem.chat()));
    }

    private boolean competesIn(ObjectNode chat) {
        return ChatJson.beginsWithSystem(chat)
                && !Transcript.text(chat.path(Chats.MESSAGES).path(0).path(Chats.CONTENT))
                        .contains(text);
    }

    /** Returns the instruction that a model with these settings adds to a conversation, if any. */
    static Optional<Instruction> of(PromptRecipe prompts, ObjectNode chat) {
        return prompts instanceof PromptRecipe.Chat own
                        && own.hasSystemMessage()
                        && (own.joinsSystem() || !ChatJson.beginsWithSystem(chat))
                ? Optional.of(new Instruction(own.system()))
                : Optional.empty();
    }

    /** Returns the problem with a note, for judges and reward models, of what a policy adds to its prompt. */
    public static Problem noted(Problem problem, PromptRecipe policy) {
        boolean mayAdd = policy.hasSystemMessage() && !Prompts.isRaw(problem);
        return (mayAdd ? of(policy, ChatJson.parsed(Chats.of(problem))) : Optional.<Instruction>empty())
                .map(added -> ReservedExtra.with(problem, ReservedExtra.INSTRUCTION, added.text))
                .orElse(problem);
    }

    /** Returns the instruction that is {@link #noted} in a problem. */
    public static Optional<Instruction> notedIn(Problem problem) {
        return Optional.ofNullable(problem.extra().get(ReservedExtra.INSTRUCTION))
                .map(Instruction::new);
    }

    /** Returns the problem with this as its system message; empty if a model would not read it there. */
    public Optional<Problem> asSystemMessage(Problem problem, Prompts reader) {
        Problem whole = new Problem(
                problem.id(), problem.prompt(), addedTo(Chats.of(problem)), problem.answer(), problem.extra());
        return TemplateProbe.unlessRefused(
                        () -> reader.isChat(problem) && reader.text(whole).contains(text.strip()))
                .filter(isRead -> isRead)
                .map(any -> whole);
    }

    Chat addedTo(Chat chat) {
        ObjectNode tree = ChatJson.parsed(chat);
        addTo(tree);
        return new Chat(tree.toString());
    }

    /** Makes it the system message, or opens the conversation's own with it. {@link ServedPrompts} does the same. */
    void addTo(ObjectNode chat) {
        ArrayNode messages = chat.withArray(Chats.MESSAGES);
        if (!ChatJson.beginsWithSystem(chat)) {
            messages.insert(0, ChatJson.message("system", text));
        } else if (competesIn(chat)) {
            ObjectNode message = messages.get(0).deepCopy();
            JsonNode own = message.path(Chats.CONTENT);
            if (own instanceof ArrayNode parts) {
                parts.insertObject(0).put("type", "text").put("text", text + "\n\n");
            } else {
                String rest = Transcript.text(own);
                message.put(Chats.CONTENT, rest.isEmpty() ? text : text + "\n\n" + rest);
            }
            messages.set(0, message);
        }
    }
}
