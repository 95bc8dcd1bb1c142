package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * The assistant turn that ends a conversation, as the model would write it. <b>It follows the generation prompt, and
 * contains the message's content.</b> Templates render past turns, so many break that rule: they lack the prompt's
 * {@link ReasoningCue}, cut the reasoning, or render the earlier messages otherwise once a reply follows.
 */
final class LastTurn {
    private static final String GENERATION = "add_generation_prompt";

    /** The most characters that a template writes between its generation prompt and a message's content. */
    private static final int LONGEST_HEADER = 200;

    /** A shorter agreement with the end of the prompt may be chance. */
    private static final int SHORTEST_MATCH = 8;

    private final Function<ObjectNode, String> template;
    private final ObjectNode chat;
    private final ObjectNode question;
    private final LastReply reply;
    private final String prompt;
    private final String rendered;
    private final Optional<ReasoningCue> cue;
    private final Optional<ReasoningTags> tags;

    /**
     * Renders a conversation that ends with an assistant message.
     *
     * @param known the model's reasoning tags; without them, separate reasoning is left to the template
     */
    LastTurn(Function<ObjectNode, String> template, ObjectNode conversation, Optional<ReasoningTags> known) {
        this.template = template;
        this.chat = conversation.deepCopy().put(GENERATION, false);
        this.question = question(chat);
        this.reply = LastReply.of(chat.path(Chats.MESSAGES));
        this.rendered = template.apply(chat);
        this.prompt = template.apply(question);
        this.cue = ReasoningCue.of(prompt);
        this.tags = cue.map(ReasoningCue::tags).or(() -> known);
    }

    /** Returns the turn that ends a conversation; empty if the conversation is trained as the template renders it. */
    static Optional<LastTurn> of(Prompts prompts, Problem problem, ObjectNode chat) {
        boolean isAsRendered = problem.extra().containsKey(ReservedExtra.AS_RENDERED)
                || problem.extra().containsKey(ReservedExtra.TOKENS);
        return prompts.generates() && !isAsRendered && LastReply.isIn(chat.path(Chats.MESSAGES))
                ? Optional.of(new LastTurn(prompts::render, chat, ReasoningTags.of(prompts.template(chat))))
                : Optional.empty();
    }

    /** Returns the template input that prompts for a conversation's last message. */
    static ObjectNode question(ObjectNode chat) {
        ObjectNode question = chat.deepCopy().put(GENERATION, true);
        ArrayNode messages = question.withArray(Chats.MESSAGES);
        messages.remove(messages.size() - 1);
        return question;
    }

    /**
     * Returns a template that renders the conversation with this turn, also after a change to an earlier message.
     *
     * @throws RunException if the template omits part of the content, and that is not its reasoning
     */
    Function<ObjectNode, String> template() {
        String text = text();
        boolean isOwn = rendered.equals(prompt + text);
        return part -> {
            if (part.equals(question)) {
                return prompt;
            }
            if (part.equals(chat)) {
                return prompt + text;
            }
            boolean isWhole = !part.path(GENERATION).asBoolean()
                    && part.path(Chats.MESSAGES).size()
                            == chat.path(Chats.MESSAGES).size();
            return isWhole && !isOwn ? template.apply(question(part)) + text : template.apply(part);
        };
    }

    /** Returns the conversation with this turn; as the template renders it, if no turn has all the content. */
    String conversation() {
        return complete().map(prompt::concat).orElse(rendered);
    }

    /** Returns the generation prompt without its cue. */
    String header() {
        return prompt.substring(
                0, prompt.length() - cue.map(ReasoningCue::text).orElse("").length());
    }

    /** Returns the cue of the generation prompt, if the template's own rendering of the turn lacks it. */
    Optional<ReasoningCue> missingCue() {
        return cue.filter(
                it -> !rendered.startsWith(prompt) && !turnIn(rendered).startsWith(it.text()));
    }

    /** Whether the template's own rendering lacks reasoning that the message has in its content. */
    boolean cutsReasoning() {
        return tags.filter(it -> it.beginsWithReasoning(reply.content())).isPresent()
                && !LastReply.contains(turnIn(rendered), reply.content());
    }

    private String text() {
        // TemplateProbe reports the text beside a tool call, which many templates omit.
        return complete()
                .or(() -> Optional.of(reply).filter(LastReply::hasCalls).map(any -> afterCue(turnIn(rendered))))
                .orElseThrow(() -> RunException.input("Cannot train on the last assistant turn of a conversation: the"
                        + " model's chat template omits part of its content (set the model's chat-template to one that"
                        + " keeps it)"));
    }

    /**
     * Returns the first form of the turn that has all the content, changing the template's text as little as possible.
     */
    private Optional<String> complete() {
        return Optional.of(rendered)
                .filter(whole -> whole.startsWith(prompt))
                .map(whole -> whole.substring(prompt.length()))
                .filter(this::isComplete)
                .or(() -> Optional.of(afterCue(turnIn(rendered))).filter(this::isComplete))
                .or(() -> Optional.of(afterCue(spelledOut())).filter(this::isComplete));
    }

    private String afterCue(String turn) {
        return cue.map(it -> it.continuedBy(turn)).orElse(turn);
    }

    private boolean isComplete(String turn) {
        return tags.map(known -> isComplete(turn, known)).orElseGet(() -> LastReply.contains(turn, reply.content()));
    }

    private boolean isComplete(String turn, ReasoningTags known) {
        String content = reply.content();
        String reasoning = reply.reasoning().isEmpty() || !turn.contains(known.closing())
                ? reply.reasoning()
                : reply.reasoning() + known.closing();
        if (cue.filter(ReasoningCue::isClosed).isPresent()) {
            return LastReply.contains(turn, reasoning + known.withoutEmptyBlock(content));
        }
        return isWellFormed(turn, known) && LastReply.contains(turn, reasoning + content);
    }

    /** A template that reads no tags may add a block to the content's own, or leave the answer in an open one. */
    private boolean isWellFormed(String turn, ReasoningTags known) {
        String content = reply.content();
        if (!content.stripLeading().startsWith(known.opening())) {
            return cue.isEmpty() || turn.contains(known.closing());
        }
        boolean opensAgain = cue.isPresent() && turn.stripLeading().startsWith(known.opening());
        return !opensAgain && (!known.beginsWithEmptyBlock(turn) || known.beginsWithEmptyBlock(content));
    }

    /** Returns the turn with its reasoning in tags, which the template is not allowed to see. */
    private String spelledOut() {
        String mark = String.valueOf(Turns.unused(rendered + reply.content()));
        String turn = turnIn(with(reply.withHiddenTags(mark)));
        return tags.map(known -> (reply.reasoning().isEmpty() ? "" : known.around(reply.reasoning()))
                        + known.withoutLeadingTags(turn))
                .orElse(turn)
                .replace(mark, "");
    }

    /**
     * Returns the part of a rendering that follows the generation prompt without its cue. If the earlier messages
     * differ from the prompt's, that is where the text before it agrees longest with the prompt's end.
     */
    private String turnIn(String whole) {
        String header = header();
        if (reply.hasCalls() && whole.startsWith(header)) {
            return whole.substring(header.length());
        }
        String other = with(ChatJson.message("assistant", String.valueOf(Turns.unused(whole))));
        int content = Turns.commonPrefix(whole, other);
        int begin = Turns.withLeadingSpace(whole, content, header);
        int longest = Math.min(SHORTEST_MATCH, header.length()) - 1;
        for (int end = content; end >= Math.max(0, content - LONGEST_HEADER); end--) {
            int match = Turns.commonSuffix(header, whole, end);
            if (match > longest) {
                longest = match;
                begin = end;
            }
        }
        return whole.substring(begin);
    }

    /** Renders the conversation with another last message. */
    private String with(JsonNode message) {
        ObjectNode other = question.deepCopy().put(GENERATION, false);
        other.withArray(Chats.MESSAGES).add(message);
        return template.apply(other);
    }
}
