package org.waggle.executor.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;

/**
 * Encodes the parts of an episode that the policy does not sample, and parses those that it does. Sampled tokens are
 * never encoded again: a text has many tokenizations, and the policy must be trained on its own.
 */
public final class EpisodeFormat {
    /** Key of a chat whose tool calls will be parsed, so that its tools need a syntax that Waggle can parse. */
    static final String PARSES_CALLS = "parses_tool_calls";

    private static final String TURN = "waggleprobeturn";
    private static final String TRUNCATED = "\n[truncated]";

    /** Few tokens are longer, so cutting a text to this many characters per token saves tokenizing the rest. */
    private static final int TOKEN_CHARACTERS = 64;

    private final Prompts prompts;
    private final Tokenizer tokenizer;
    private final ObjectNode opening;

    /** The format of one episode. */
    public EpisodeFormat(Prompts prompts, Chat opening) {
        this.prompts = prompts;
        this.tokenizer = prompts.tokenizer();
        this.opening = prompts.chat(new Problem("", "", asOpening(opening), "", Map.of()));
    }

    /** Returns a chat that {@link Prompts} renders as the opening of an episode. */
    public static Chat asOpening(Chat chat) {
        ObjectNode tree = Chats.tree(chat);
        return tree.path(Chats.TOOLS).isEmpty()
                ? chat
                : new Chat(tree.put(PARSES_CALLS, true).toString());
    }

    /** Returns a problem whose stored tool calls render as they will once an environment has added its tools. */
    public static Problem withCallsParsed(Problem problem) {
        Chat chat =
                new Chat(Chats.tree(Chats.of(problem)).put(PARSES_CALLS, true).toString());
        return new Problem(problem.id(), problem.prompt(), chat, problem.answer(), problem.extra());
    }

    /** Returns whether the schemas go into the system prompt because the chat template has no usable tool format. */
    public boolean bypassesTemplateTools() {
        return opening.has(PARSES_CALLS) && prompts.lacksToolFormat();
    }

    /** Returns the prompt of the first turn. Special tokens are text in all but assistant messages. */
    public int[] prompt() {
        ObjectNode chat = opening.deepCopy();
        char mark = Turns.unused(chat.toString());
        for (JsonNode message : chat.path(Chats.MESSAGES)) {
            if (!message.path(Chats.ROLE).asText().equals("assistant")) {
                mark(message, Chats.CONTENT, mark);
                message.path(Chats.CONTENT).forEach(part -> mark(part, "text", mark));
            }
        }
        return encode(prompts.render(chat), 0, mark);
    }

    private void mark(JsonNode object, String key, char mark) {
        if (object.path(key).isTextual()) {
            List<String> special = tokenizer.controlTokens().special();
            ((ObjectNode) object).put(key, ControlTokens.marked(object.get(key).textValue(), special, mark));
        }
    }

    /**
     * Returns the tokens between two turns: the end of the first, the observations and the generation prompt. They are
     * cut from a short conversation, because templates such as Qwen3's rewrite earlier turns.
     *
     * @param hasEnded whether the policy sampled its end-of-turn token; otherwise the template's is included
     */
    public int[] bridge(List<Observation> observations, boolean hasEnded) {
        char mark = Turns.unused(opening.toString() + observations);
        ObjectNode chat = opening.objectNode();
        chat.setAll(opening);
        ArrayNode messages = chat.putArray(Chats.MESSAGES)
                .add(Chats.message(Observation.user("x")))
                .add(Chats.message(new Action(TURN)));
        List<String> control = tokenizer.controlTokens().all();
        observations.forEach(each -> messages.add(
                Chats.message(each).put(Chats.CONTENT, ControlTokens.marked(each.content(), control, mark))));
        String text = prompts.render(chat);
        if (!text.contains(TURN)) {
            throw RunException.input("Cannot continue an episode: the model's chat template omits earlier turns");
        }
        int[] tokens = encode(text, text.indexOf(TURN) + TURN.length(), mark);
        return hasEnded ? afterEndOfTurn(tokens) : tokens;
    }

    private int[] afterEndOfTurn(int[] tokens) {
        int first = 0;
        while (first < tokens.length
                && tokenizer.decodeVerbatim(new int[] {tokens[first]}).isBlank()) {
            first++;
        }
        // At least one token stays, because turns are told apart by the untrained tokens between them.
        return first + 1 < tokens.length && tokenizer.ends(tokens[first])
                ? Arrays.copyOfRange(tokens, first + 1, tokens.length)
                : tokens;
    }

    /** Encodes a text from an index on, without its marks. No token spans a mark. */
    private int[] encode(String marked, int from, char mark) {
        String[] pieces = marked.substring(from).split(String.valueOf(mark), -1);
        String text = marked.substring(0, from) + String.join("", pieces);
        IntStream.Builder tokens = IntStream.builder();
        int begin = from;
        for (String piece : pieces) {
            IntStream.of(Continuation.encode(tokenizer, text, begin, begin + piece.length()))
                    .forEach(tokens);
            begin += piece.length();
        }
        return tokens.build().toArray();
    }

    /** Returns the observation, cut to a number of tokens and marked as truncated if it is longer. */
    public Observation truncated(Observation observation, int maxTokens) {
        String content = observation.content();
        int end = (int) Math.min(content.length(), (long) TOKEN_CHARACTERS * maxTokens);
        String head = head(content, end);
        char mark = Turns.unused(head);
        int[] tokens =
                encode(ControlTokens.marked(head, tokenizer.controlTokens().all(), mark), 0, mark);
        if (tokens.length <= maxTokens && end == content.length()) {
            return observation;
        }
        int kept = tokenizer
                .decodeVerbatim(Arrays.copyOf(tokens, Math.min(tokens.length, maxTokens)))
                .length();
        String cut = head(head, Math.min(kept, head.length())) + TRUNCATED;
        return new Observation(observation.role(), observation.name(), cut, observation.failed());
    }

    private static String head(String text, int end) {
        return text.substring(0, end > 0 && Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end);
    }

    /** Returns whether sampled tokens end with an end-of-turn token. */
    public boolean hasEnded(int[] tokens) {
        return tokenizer.ends(tokens[tokens.length - 1]);
    }

    /**
     * Parses a sampled turn.
     *
     * @param text its tokens without special ones, cut at a stop string
     */
    public Action action(int[] tokens, String text) {
        // Some tokenizers declare <tool_call> special, and drop it from the text.
        Action parsed = action(
                tokenizer.decodeVerbatim(Arrays.copyOf(tokens, hasEnded(tokens) ? tokens.length - 1 : tokens.length)));
        return parsed.calls().isEmpty() ? new Action(text) : parsed;
    }

    /** Parses a turn that is given as text. */
    public Action action(String text) {
        return opening.has(PARSES_CALLS) ? prompts.callSyntax().parse(text) : new Action(text);
    }
}
