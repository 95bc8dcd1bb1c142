package org.waggle.executor.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;

/**
 * Finds what the assistant says in a conversation, which its template doesn't tell: a turn is what a message adds to
 * the text that the model would have been given for it. Where a template writes a message otherwise when more follows,
 * such as without its thinking, the turn is what the whole conversation has of it.
 *
 * @param tokenizer tokenizes piece by piece, as happens when a model generates
 * @param template renders a conversation
 * @param chat the conversation as the template reads it, with a reply at its end
 */
record Turns(Tokenizer tokenizer, Function<ObjectNode, String> template, ObjectNode chat) {
    private static final String MESSAGES = "messages";
    private static final String GENERATION = "add_generation_prompt";
    private static final String CONTENT = "content";
    private static final int LONGEST_END = 100;
    private static final char FIRST_PRIVATE = '\uE000';

    /** A piece of the whole conversation, in characters. */
    private record Turn(int begin, int end) {}

    /**
     * The conversation in passages, of which the first is given.
     *
     * @param trained selects the assistant messages that count in the loss, by index from 0
     * @throws RunException if it can't be told where the template writes a message
     */
    List<Passage> passages(IntPredicate trained) {
        JsonNode messages = chat.path(MESSAGES);
        String whole = upTo(messages.size(), false);
        List<Passage> passages = new ArrayList<>();
        int done = 0;
        for (int i = 0; i < messages.size(); i++) {
            if (messages.path(i).path("role").asText().equals("assistant") && trained.test(i)) {
                Turn turn = turn(whole, i);
                if (turn.begin() < done || turn.end() < turn.begin()) {
                    throw untold(i);
                }
                passages.add(new Passage(Continuation.encode(tokenizer, whole, done, turn.begin()), false));
                addSaid(passages, Continuation.encode(tokenizer, whole, turn.begin(), turn.end()));
                done = turn.end();
            }
        }
        return passages;
    }

    /**
     * Returns the conversation with a mark before and after each assistant turn. Each turn is written as it was when it
     * was the last, so it keeps its reasoning, as in TRL's training templates.
     */
    String marked(char mark) {
        JsonNode messages = chat.path(MESSAGES);
        String whole = upTo(messages.size(), false);
        StringBuilder text = new StringBuilder();
        int done = 0;
        for (int i = 0; i < messages.size(); i++) {
            if (messages.path(i).path("role").asText().equals("assistant")) {
                Turn turn = turn(whole, i);
                if (turn.begin() < done || turn.end() < turn.begin()) {
                    throw untold(i);
                }
                String context = whole.substring(done, turn.begin());
                int end = turn.end() > turn.begin() ? turn.end() : endOfEmpty(whole, turn.begin(), i);
                done = afterLineBreaks(whole, end, upTo(i + 1, false));
                text.append(context).append(asLast(i, context, whole.substring(turn.begin(), done), mark));
            }
        }
        return text.append(whole, done, whole.length()).toString();
    }

    /** A turn without content still has its end-of-turn token. */
    private int endOfEmpty(String whole, int begin, int message) {
        String mark = String.valueOf(unused(whole));
        String other = new Turns(tokenizer, template, with(message, mark)).altered(message + 1, message);
        return begin + ending(other.substring(other.lastIndexOf(mark) + 1), whole.substring(begin), message);
    }

    /** Includes the line breaks that follow a turn even when no message does. */
    private static int afterLineBreaks(String whole, int end, String through) {
        return whole.startsWith("\n", end) && through.startsWith(whole.substring(0, end + 1))
                ? afterLineBreaks(whole, end + 1, through)
                : end;
    }

    /** Restores what the template puts between a turn and its context only in the last turn, and marks the turn. */
    private String asLast(int message, String context, String turn, char mark) {
        String before = upTo(message, true);
        String through = upTo(message + 1, false);
        int found = through.lastIndexOf(context, through.length() - turn.length() - context.length());
        if (!through.endsWith(turn) || !through.startsWith(before) || found < 0) {
            return mark + turn + mark;
        }
        int begin = found + context.length();
        int trained = Math.max(begin, before.length());
        // The blank line of an empty reasoning block is one token, which the generation prompt starts.
        if (through.startsWith("\n\n</think>", trained - 1)) {
            trained++;
        }
        int end = through.startsWith(turn, begin) ? Math.max(trained, begin + turn.length()) : through.length();
        return through.substring(begin, trained) + mark + through.substring(trained, end) + mark;
    }

    /** What a template writes behind the end of a turn, such as a line break, is nothing that the model says. */
    private void addSaid(List<Passage> passages, int[] tokens) {
        int end = tokens.length;
        for (int i = 0; i < tokens.length; i++) {
            if (tokenizer.ends(tokens[i])) {
                end = i + 1;
            }
        }
        passages.add(new Passage(Arrays.copyOf(tokens, end), true));
        passages.add(new Passage(Arrays.copyOfRange(tokens, end, tokens.length), false));
    }

    private Turn turn(String whole, int message) {
        String before = upTo(message, true);
        String through = upTo(message + 1, false);
        if (whole.startsWith(before) && whole.startsWith(through)) {
            return new Turn(before.length(), through.length());
        }
        return rewritten(whole, before, through, message);
    }

    /**
     * A turn that the whole has otherwise than if it were the last. What it says there is what changes when it says
     * something else; behind that stands its end, as far as it is the one that it would have as the last.
     */
    private Turn rewritten(String whole, String before, String through, int message) {
        Turns other = new Turns(tokenizer, template, with(message, String.valueOf(unused(whole))));
        String otherWhole = other.altered(chat.path(MESSAGES).size(), message);
        int begin = whole.startsWith(before)
                ? before.length()
                : withLeadingSpace(whole, commonPrefix(whole, otherWhole), before);
        if (through.equals(whole)) {
            return new Turn(beginningOfLast(whole, begin), whole.length());
        }
        int end = whole.length() - commonSuffix(whole, otherWhole);
        if (end <= begin || whole.substring(begin, end).equals(" ")) {
            // Nothing of it is left, and its end alone is nothing to learn.
            return new Turn(begin, begin);
        }
        int behind = commonSuffix(through, other.altered(message + 1, message));
        String last = through.substring(0, through.length() - behind);
        // Another text behind the turn may depend on it too, such as the name of a tool that it calls.
        if (commonSuffix(last.stripTrailing(), whole.substring(begin, end).stripTrailing()) == 0) {
            throw untold(message);
        }
        return new Turn(begin, end + ending(through.substring(last.length()), whole.substring(end), message));
    }

    /** A space between the generation prompt and the content, as in Mistral's templates, is part of the first token. */
    private static int withLeadingSpace(String whole, int content, String prompt) {
        return whole.startsWith(" ", content - 1) && !prompt.endsWith(" ") ? content - 1 : content;
    }

    /** Characters of what stands behind a turn that end it, where a conversation may have an end of its own there. */
    private int ending(String behind, String rest, int message) {
        int length = commonPrefix(behind, rest);
        if (length == behind.length()) {
            return length;
        }
        for (int i = Math.min(length, LONGEST_END); i > 0; i--) {
            int[] tokens = tokenizer.encode(behind.substring(0, i));
            if (tokens.length > 0 && tokenizer.ends(tokens[tokens.length - 1])) {
                return i;
            }
        }
        // Phi-3 ends a turn with a special token that only some folders list as EOS.
        int[] shared = tokenizer.encode(behind.substring(0, length));
        int[] first = Arrays.copyOf(shared, Math.min(1, shared.length));
        String marker = tokenizer.decodeVerbatim(first);
        if (!marker.isEmpty() && tokenizer.decode(first).isEmpty() && behind.startsWith(marker)) {
            return marker.length();
        }
        throw untold(message);
    }

    /** Where the last reply begins, of which nothing may be lost: maybe with what the template itself would write. */
    private int beginningOfLast(String whole, int begin) {
        JsonNode messages = chat.path(MESSAGES);
        // Whitespace is ignored: Qwen3.5's template changes it around reasoning.
        String content = withoutWhitespace(
                messages.path(messages.size() - 1).path(CONTENT).asText());
        String text = withoutWhitespace(whole);
        int from = withoutWhitespace(whole.substring(0, begin)).length();
        if (text.indexOf(content, from) >= 0) {
            return begin;
        }
        int earlier = text.lastIndexOf(content, from);
        if (earlier < 0 || earlier + content.length() <= from) {
            throw RunException.input(
                    "Cannot locate the last assistant turn of a conversation: the model's chat template"
                            + " omits part of it, such as its reasoning (use a template that keeps it)");
        }
        return nonWhitespace(whole).skip(earlier).findFirst().orElseThrow();
    }

    private static String withoutWhitespace(String text) {
        StringBuilder kept = new StringBuilder();
        nonWhitespace(text).forEach(index -> kept.append(text.charAt(index)));
        return kept.toString();
    }

    /** Indices of the characters that are not whitespace. */
    private static IntStream nonWhitespace(String text) {
        return IntStream.range(0, text.length()).filter(index -> !Character.isWhitespace(text.charAt(index)));
    }

    /** The conversation with something else said in a message. */
    private ObjectNode with(int message, String said) {
        ObjectNode other = chat.deepCopy();
        ((ArrayNode) other.path(MESSAGES))
                .set(
                        message,
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("role", "assistant")
                                .put(CONTENT, said));
        return other;
    }

    /** A character that a text doesn't have. */
    static char unused(String text) {
        char unused = FIRST_PRIVATE;
        while (text.indexOf(unused) >= 0) {
            unused++;
        }
        return unused;
    }

    private static RunException untold(int message) {
        return RunException.input(
                "Cannot locate the assistant tokens in message %d of a conversation: the model's chat template renders"
                        + " it differently when more messages follow (train on single-turn conversations)",
                message + 1);
    }

    /** As {@link #upTo}; a template may refuse what follows if a message is another one. */
    private String altered(int messages, int message) {
        try {
            return upTo(messages, false);
        } catch (RunException e) {
            throw untold(message);
        }
    }

    private String upTo(int messages, boolean reply) {
        ObjectNode part = chat.deepCopy();
        ArrayNode kept = part.putArray(MESSAGES);
        for (int i = 0; i < messages; i++) {
            kept.add(chat.path(MESSAGES).path(i));
        }
        return template.apply(part.put(GENERATION, reply));
    }

    /** Number of characters that both begin with. */
    private static int commonPrefix(String a, String b) {
        int length = 0;
        while (length < Math.min(a.length(), b.length()) && a.charAt(length) == b.charAt(length)) {
            length++;
        }
        return length;
    }

    /** Number of characters that both end with. */
    private static int commonSuffix(String a, String b) {
        int length = 0;
        while (length < Math.min(a.length(), b.length())
                && a.charAt(a.length() - 1 - length) == b.charAt(b.length() - 1 - length)) {
            length++;
        }
        return length;
    }
}
