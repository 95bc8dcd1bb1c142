package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.episode.Chats;

/**
 * What a chat template writes around messages, found by rendering short conversations.
 *
 * @param bos the BOS token; empty if there is none
 * @param openings how a rendered conversation can start, after BOS
 * @param hasBareSystem whether a system message comes first without a marker, as in DeepSeek's templates
 * @param afterUser what separates a user message from the reply
 * @param afterReply what follows the last reply
 * @param frame all that it writes around the messages of a conversation that has each role
 */
record TurnMarkers(
        String bos,
        List<String> openings,
        boolean hasBareSystem,
        List<String> afterUser,
        String afterReply,
        String frame) {
    private static final Pattern TAG = Pattern.compile("<[^<>\\s]+>|\\[/?[A-Z_]+]");
    private static final String PROBE = "\uE000";

    /**
     * Finds a chat template's turn markers by rendering test conversations. Conversations that the template rejects are
     * skipped.
     */
    static TurnMarkers of(Function<ObjectNode, String> template, String bos) {
        String withSystem = rendered(template, "system", "user");
        String answered = rendered(template, "user", "assistant");
        List<String> openings = Stream.of(rendered(template, "user"), withSystem)
                .map(text -> withoutBos(text.substring(0, Math.max(0, text.indexOf(PROBE))), bos))
                .flatMap(prefix -> markers(prefix).limit(1).filter(prefix::startsWith))
                .toList();
        return new TurnMarkers(
                bos,
                openings,
                withoutBos(withSystem, bos).startsWith(PROBE),
                markers(tail(rendered(template, "user"))).toList(),
                tail(answered),
                withSystem
                        + rendered(template, "user", "assistant", "user")
                        + answered
                        + rendered(template, "user", "assistant", "tool"));
    }

    /** Whether a text is a conversation that this template has already rendered. */
    boolean isRendered(String text) {
        String rest = withoutBos(text, bos);
        boolean hasBos = rest.length() < text.stripLeading().length();
        // Words such as "User:" also occur inside ordinary prompts, so without BOS only a tag counts there.
        return openings.stream()
                        .anyMatch(opening -> (hasBos
                                        || (hasBareSystem
                                                && TAG.matcher(opening).matches()))
                                ? rest.contains(opening)
                                : rest.startsWith(opening))
                && afterUser.stream().anyMatch(marker -> rest.indexOf(marker, 1) > 0);
    }

    /**
     * Returns the tags in a piece of chat template output. Text without tags, such as "User:", is returned whole as one
     * marker.
     */
    private static Stream<String> markers(String text) {
        return TAG.matcher(text).find()
                ? TAG.matcher(text).results().map(MatchResult::group)
                : Stream.of(text.strip()).filter(whole -> !whole.isEmpty());
    }

    private static String withoutBos(String text, String bos) {
        String rest = text.stripLeading();
        return rest.startsWith(bos) ? rest.substring(bos.length()).stripLeading() : rest;
    }

    private static String tail(String text) {
        return text.substring(text.lastIndexOf(PROBE) + 1);
    }

    private static String rendered(Function<ObjectNode, String> template, String... roles) {
        ObjectNode chat = JsonNodeFactory.instance.objectNode();
        for (String role : roles) {
            chat.withArray(Chats.MESSAGES).add(ChatJson.message(role, PROBE));
        }
        chat.put("add_generation_prompt", roles[roles.length - 1].equals("user"));
        return TemplateProbe.unlessRefused(() -> template.apply(chat)).orElse("");
    }
}
