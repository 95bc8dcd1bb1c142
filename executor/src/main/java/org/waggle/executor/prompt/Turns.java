package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.executor.text.tokenizer.Passage;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Locates the assistant turns in a rendered conversation, since chat templates do not mark them. A turn is the text
 * that a message adds to its generation prompt. If a template renders a message differently when others follow, such as
 * without its reasoning, the version in the full conversation is used.
 *
 * @param tokenizer tokenizes each segment separately, as during generation
 * @param template renders a conversation; for training, as {@link LastTurn#template} does
 * @param chat the template input, ending with a completion
 */
record Turns(Tokenizer tokenizer, Function<ObjectNode, String> template, ObjectNode chat) {
    private static final String GENERATION = "add_generation_prompt";
    private static final String CONTENT = "content";
    private static final int LONGEST_END = 100;
    private static final char FIRST_PRIVATE = '\uE000';

    /** A character range in the rendered conversation. */
    record Turn(int begin, int end) {}

    Turns {
        chat = HarmonyChat.withoutDroppedAnalysis(chat, tokenizer, template);
    }

    /**
     * Splits the conversation into context and assistant passages, starting with context.
     *
     * @param trained selects the assistant messages that count in the loss, by index from 0
     * @throws RunException if a message cannot be located in the rendered text
     */
    List<Passage> passages(IntPredicate trained) {
        JsonNode messages = chat.path(Chats.MESSAGES);
        String whole = upTo(messages.size(), false);
        List<Passage> passages = new ArrayList<>();
        int done = 0;
        for (int i = 0; i < messages.size(); i++) {
            if (messages.path(i).path("role").asText().equals("assistant") && trained.test(i)) {
                for (Turn turn : spans(whole, i, done)) {
                    passages.add(new Passage(Continuation.encode(tokenizer, whole, done, turn.begin()), false));
                    int[] own = Continuation.encode(tokenizer, whole, turn.begin(), turn.end());
                    String stop = new ClosingRole(tokenizer, template, chat).after(own, whole.substring(turn.end()));
                    addAssistantTurn(
                            passages,
                            stop.isEmpty()
                                    ? own
                                    : IntStream.concat(IntStream.of(own), IntStream.of(tokenizer.encode(stop)))
                                            .toArray());
                    done = turn.end() + stop.length();
                }
            }
        }
        return passages;
    }

    /**
     * Renders the conversation with {@code mark} before and after each assistant turn. Each turn is rendered as if it
     * were the final message, so it keeps its reasoning, as in TRL's training templates.
     */
    String marked(char mark) {
        JsonNode messages = chat.path(Chats.MESSAGES);
        String whole = upTo(messages.size(), false);
        StringBuilder text = new StringBuilder();
        int done = 0;
        for (int i = 0; i < messages.size(); i++) {
            if (messages.path(i).path("role").asText().equals("assistant")) {
                List<Turn> spans = spans(whole, i, done);
                String thought = missingCue(whole, spans.get(0), i);
                for (Turn turn : spans) {
                    String context = whole.substring(done, turn.begin());
                    int end = turn.end() > turn.begin() ? turn.end() : endOfEmpty(whole, turn.begin(), i);
                    done = afterLineBreaks(whole, end, upTo(i + 1, false));
                    text.append(context).append(turn.equals(spans.get(0)) ? thought : "");
                    text.append(asLast(i, context, whole.substring(turn.begin(), done), mark));
                    int[] own = Continuation.encode(tokenizer, whole, turn.begin(), end);
                    String stop = new ClosingRole(tokenizer, template, chat).after(own, whole.substring(done));
                    text.append(stop.isEmpty() ? "" : mark + stop + mark);
                    done = Math.min(whole.length(), done + stop.length());
                }
            }
        }
        return text.append(whole, done, whole.length()).toString();
    }

    /**
     * Returns the cue with which the generation prompt turns reasoning off, if a turn after the last question lacks it.
     * TRL's training templates restore it there.
     */
    private String missingCue(String whole, Turn turn, int message) {
        boolean isLast = Json.elements(chat.path(Chats.MESSAGES))
                .skip(message)
                .noneMatch(later -> later.path(Chats.ROLE).asText().equals("user"));
        String prompt = isLast ? upTo(message, true) : "";
        return ReasoningCue.of(prompt)
                .filter(cue -> cue.isClosed() && !whole.startsWith(prompt))
                .filter(cue -> turn.begin() == prompt.length() - cue.text().length())
                .filter(cue -> !whole.startsWith(cue.tags().opening(), turn.begin()))
                .map(ReasoningCue::text)
                .orElse("");
    }

    /** Returns the end index of a turn without content, which still has its end-of-turn token. */
    private int endOfEmpty(String whole, int begin, int message) {
        String mark = String.valueOf(unused(whole));
        String other = new Turns(tokenizer, template, with(message, mark)).altered(message + 1, message);
        return begin + ending(other.substring(other.lastIndexOf(mark) + 1), whole.substring(begin), message);
    }

    /** Advances {@code end} past the line breaks that the template writes after a turn even if no message follows. */
    private static int afterLineBreaks(String whole, int end, String through) {
        return whole.startsWith("\n", end) && through.startsWith(whole.substring(0, end + 1))
                ? afterLineBreaks(whole, end + 1, through)
                : end;
    }

    /**
     * Returns a turn with {@code mark} around its trained text. Restores any text, such as a reasoning block, that the
     * template writes before the turn's content only in the final message.
     */
    private String asLast(int message, String context, String turn, char mark) {
        String before = upTo(message, true);
        String through = upTo(message + 1, false);
        int found = through.lastIndexOf(context, through.length() - turn.length() - context.length());
        int begin = found + context.length();
        // TRL's templates for Gemma 4 leave the reasoning of earlier turns out.
        if (!through.endsWith(turn)
                || !through.startsWith(before)
                || found < 0
                || through.startsWith(ReasoningTags.CHANNEL.opening(), begin)) {
            return mark + turn + mark;
        }
        int trained = Math.max(begin, before.length());
        // The blank line of an empty reasoning block is one token, which the generation prompt starts.
        if (through.startsWith("\n\n</think>", trained - 1)) {
            trained++;
        }
        int end = through.startsWith(turn, begin) ? Math.max(trained, begin + turn.length()) : through.length();
        return through.substring(begin, trained) + mark + through.substring(trained, end) + mark;
    }

    /** Adds an assistant turn. Template text after its last stop token, such as a line break, is added as context. */
    private void addAssistantTurn(List<Passage> passages, int[] tokens) {
        // An earlier answer of gpt-oss ends with a token that would teach the model to go on instead of stopping.
        boolean goesOn = tokens.length > 0
                && tokenizer
                        .harmony()
                        .filter(format -> format.endsMessage(tokens[tokens.length - 1]))
                        .isPresent();
        int end = goesOn ? tokens.length - 1 : tokens.length;
        for (int i = 0; i < tokens.length; i++) {
            if (tokenizer.ends(tokens[i])) {
                end = i + 1;
            }
        }
        passages.add(new Passage(Arrays.copyOf(tokens, end), true));
        passages.add(new Passage(Arrays.copyOfRange(tokens, end, tokens.length), false));
    }

    /** Locates a message, which must begin at {@code done} or later: one range, unless results divide it. */
    private List<Turn> spans(String whole, int message, int done) {
        String before = upTo(message, true);
        String through = upTo(message + 1, false);
        List<Turn> spans = whole.startsWith(before) && whole.startsWith(through)
                ? List.of(new Turn(before.length(), through.length()))
                : new InlineResults(template, chat, message)
                        .spans(whole, before)
                        .orElseGet(() -> List.of(rewritten(whole, before, through, message)));
        Turn first = spans.get(0);
        if (first.begin() < done || first.end() < first.begin()) {
            throw untold(message);
        }
        return spans;
    }

    /**
     * Locates a turn that renders differently in the full conversation than as the last message. Its content is the
     * text that changes when the message is replaced. The end-of-turn text is included as far as both renderings agree.
     */
    private Turn rewritten(String whole, String before, String through, int message) {
        Turns other = new Turns(tokenizer, template, with(message, String.valueOf(unused(whole))));
        String otherWhole = other.altered(chat.path(Chats.MESSAGES).size(), message);
        int begin = whole.startsWith(before)
                ? before.length()
                : withLeadingSpace(whole, commonPrefix(whole, otherWhole), before);
        if (through.equals(whole)) {
            return new Turn(beginningOfLast(whole, begin), whole.length());
        }
        int end = whole.length() - commonSuffix(whole, otherWhole);
        if (end <= begin || whole.substring(begin, end).equals(" ")) {
            // The template dropped all content, and an end-of-turn marker alone is not worth training on.
            return new Turn(begin, begin);
        }
        int behind = commonSuffix(through, other.altered(message + 1, message));
        String last = through.substring(0, through.length() - behind);
        // Later text may also depend on this turn, such as the name of a tool that it calls.
        if (commonSuffix(last.stripTrailing(), whole.substring(begin, end).stripTrailing()) == 0) {
            throw untold(message);
        }
        return new Turn(begin, end + ending(through.substring(last.length()), whole.substring(end), message));
    }

    /**
     * Returns the start index of a turn's content, moved back over any space that the template writes after the
     * generation prompt, as Mistral's do. That space belongs to the turn's first token.
     */
    static int withLeadingSpace(String whole, int content, String prompt) {
        return whole.startsWith(" ", content - 1) && !prompt.endsWith(" ") ? content - 1 : content;
    }

    /**
     * Returns the length in characters of the end-of-turn text, excluding anything that only ends a whole conversation.
     */
    private int ending(String after, String rest, int message) {
        int length = commonPrefix(after, rest);
        if (length == after.length()) {
            return length;
        }
        for (int i = Math.min(length, LONGEST_END); i > 0; i--) {
            int[] tokens = tokenizer.encode(after.substring(0, i));
            if (tokens.length > 0 && tokenizer.ends(tokens[tokens.length - 1])) {
                return i;
            }
        }
        // Phi-3 ends a turn with a special token that only some folders list as EOS.
        // gpt-oss and OLMo 3 have another one in place of their stop token once more messages follow.
        int[] last = tokenizer.encode(after);
        boolean isReplaced = last.length == 1 && tokenizer.ends(last[0]);
        int[] shared = tokenizer.encode(rest.substring(0, isReplaced ? Math.min(rest.length(), LONGEST_END) : length));
        int[] first = Arrays.copyOf(shared, Math.min(1, shared.length));
        String marker = tokenizer.decodeVerbatim(first);
        if (!marker.isEmpty() && tokenizer.decode(first).isEmpty() && rest.startsWith(marker)) {
            return marker.length();
        }
        throw untold(message);
    }

    /**
     * Returns the start index of the last assistant turn in the rendered conversation. This is {@code begin}, or an
     * earlier index if the message's content starts inside the generation prompt.
     */
    private int beginningOfLast(String whole, int begin) {
        JsonNode messages = chat.path(Chats.MESSAGES);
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

    /** Returns a copy of the conversation with one message replaced by the given assistant text. */
    private ObjectNode with(int message, String text) {
        ObjectNode other = chat.deepCopy();
        ((ArrayNode) other.path(Chats.MESSAGES)).set(message, ChatJson.message("assistant", text));
        return other;
    }

    /** Returns a character that does not occur in the text. */
    static char unused(String text) {
        char unused = FIRST_PRIVATE;
        while (text.indexOf(unused) >= 0) {
            unused++;
        }
        return unused;
    }

    static RunException untold(int message) {
        return RunException.input(
                "Cannot locate the assistant tokens in message %d of a conversation: the model's chat template renders"
                        + " it differently when more messages follow (train on single-turn conversations)",
                message + 1);
    }

    /**
     * Renders the leading messages, as {@link #upTo} does, after one message has been replaced to locate its turn. If
     * the template now rejects the conversation, reports that the turn cannot be located.
     */
    private String altered(int messages, int message) {
        try {
            return upTo(messages, false);
        } catch (RunException e) {
            throw untold(message);
        }
    }

    private String upTo(int messages, boolean reply) {
        ObjectNode part = chat.deepCopy();
        ArrayNode kept = part.putArray(Chats.MESSAGES);
        for (int i = 0; i < messages; i++) {
            kept.add(chat.path(Chats.MESSAGES).path(i));
        }
        return template.apply(part.put(GENERATION, reply));
    }

    static int commonPrefix(String a, String b) {
        int length = 0;
        while (length < Math.min(a.length(), b.length()) && a.charAt(length) == b.charAt(length)) {
            length++;
        }
        return length;
    }

    static int commonSuffix(String a, String b) {
        return commonSuffix(a, b, b.length());
    }

    /** Compares with {@code b[0, end)}. */
    static int commonSuffix(String a, String b, int end) {
        int length = 0;
        while (length < Math.min(a.length(), end) && a.charAt(a.length() - 1 - length) == b.charAt(end - 1 - length)) {
            length++;
        }
        return length;
    }

    /** Tests the index of a message, in a conversation that ends with the completion, for whether SFT may train it. */
    static IntPredicate trained(Problem problem, JsonNode messages, ArrayNode completion) {
        boolean isCompletionOnly =
                ReservedExtra.COMPLETION_ONLY.equals(problem.extra().get(ReservedExtra.TRAINED));
        int first = isCompletionOnly ? messages.size() - completion.size() : 0;
        return message -> message >= first && !Messages.isMasked(messages.get(message));
    }
}
