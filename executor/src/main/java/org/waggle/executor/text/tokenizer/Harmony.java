package org.waggle.executor.text.tokenizer;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.waggle.common.data.Action;

/**
 * The message format of gpt-oss, in which a turn is a series of messages
 * {@code <|start|>assistant<|channel|>CHANNEL<|message|>BODY<|end|>}. Without its special tokens, a turn's channels and
 * bodies would run together. So it is decoded into the form of other reasoning models: the analysis channel between
 * {@code <think>} and {@code </think>}, and then the answer. A tool call keeps its header, which names the tool.
 *
 * @param ids those of {@link #MARKERS}
 */
public record Harmony(List<Integer> ids) {
    private static final List<String> MARKERS =
            List.of("<|start|>", "<|channel|>", "<|message|>", "<|end|>", "<|constrain|>", "<|return|>", "<|call|>");

    private static final int START = 0;
    private static final int CHANNEL = 1;
    private static final int MESSAGE = 2;
    private static final int END = 3;
    private static final int FIRST_STOP = 5;

    private static final String THINK = "<think>";
    private static final String ASSISTANT = "<|start|>assistant";
    private static final String ANALYSIS = "<|channel|>analysis";
    private static final Pattern RECIPIENT = Pattern.compile("\\s*+\\bto=(?!assistant)");

    /** One message of a turn, with its header as it was written, but without {@code <|start|>assistant}. */
    private record Message(String header, String body) {
        boolean isCall() {
            return RECIPIENT.matcher(header).find();
        }

        boolean isAnalysis() {
            return header.contains(ANALYSIS) && !isCall();
        }
    }

    /** Returns the format if all of its markers are special tokens of a tokenizer. */
    static Optional<Harmony> of(ControlTokens control, TokenIds ids) {
        return control.special().containsAll(MARKERS)
                ? Optional.of(new Harmony(MARKERS.stream().map(ids::id).toList()))
                : Optional.empty();
    }

    /** Returns the tokens that end a turn: one after an answer, and one after a tool call. */
    List<Integer> stops() {
        return ids.subList(FIRST_STOP, ids.size());
    }

    /** Whether a token ends a message, but not the turn. */
    public boolean endsMessage(int token) {
        return token == ids.get(END);
    }

    /**
     * Returns the text of a turn, or of any part of one. Reasoning stays open until another kind of message begins, and
     * an unfinished header is left out. So more tokens only add to the text, unless the turn begins with a recipient.
     *
     * @param plain decodes without special tokens
     * @param verbatim decodes with them
     */
    String text(int[] tokens, Function<int[], String> plain, Function<int[], String> verbatim) {
        StringBuilder text = new StringBuilder();
        boolean isReasoning = false;
        for (int from = 0; from < tokens.length; ) {
            int body = hasHeader(tokens, from, plain) ? next(tokens, from, MESSAGE) + 1 : from;
            if (body > tokens.length) {
                break;
            }
            int end = next(tokens, body, START, CHANNEL, END);
            Message message = new Message(
                    verbatim.apply(Arrays.copyOfRange(tokens, from, body)).replace(ASSISTANT, ""),
                    plain.apply(Arrays.copyOfRange(tokens, body, end)));
            if (body > from || !message.body().isEmpty()) {
                text.append(separator(text, isReasoning, message.isAnalysis()))
                        .append(message.isCall() ? message.header() : "")
                        .append(message.body());
                isReasoning = message.isAnalysis();
            }
            from = end < tokens.length && endsMessage(tokens[end]) ? end + 1 : end;
        }
        return text.toString();
    }

    /** The inverse of {@link #text} for reasoning and an answer: what follows the generation prompt, without a stop. */
    static String written(String text) {
        String answer = "<|channel|>final<|message|>";
        if (!text.startsWith(THINK)) {
            return answer + text;
        }
        String rest = text.substring(THINK.length());
        return ANALYSIS + "<|message|>" + rest.replaceFirst(Action.END_OF_REASONING, "<|end|>" + ASSISTANT + answer);
    }

    private static String separator(CharSequence before, boolean wasReasoning, boolean isReasoning) {
        if (wasReasoning == isReasoning) {
            return before.isEmpty() ? "" : "\n";
        }
        return isReasoning ? THINK : Action.END_OF_REASONING;
    }

    /** The generation prompt ends inside a header, but a prefill or plain text is continued without one. */
    private boolean hasHeader(int[] tokens, int from, Function<int[], String> plain) {
        int marker = next(tokens, from, START, CHANNEL, MESSAGE, END);
        if (marker == tokens.length || endsMessage(tokens[marker])) {
            return false;
        }
        return marker == from
                || RECIPIENT
                        .matcher(plain.apply(Arrays.copyOfRange(tokens, from, marker)))
                        .lookingAt();
    }

    /** Returns the index of the first of some markers from an index on, or else the number of tokens. */
    private int next(int[] tokens, int from, int... markers) {
        List<Integer> wanted = IntStream.of(markers).mapToObj(ids::get).toList();
        int index = from;
        while (index < tokens.length && !wanted.contains(tokens[index])) {
            index++;
        }
        return index;
    }
}
