package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Reasoning;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.toolcall.CallBlock;
import org.waggle.executor.text.toolcall.TurnParser;

/**
 * Encodes the parts of an episode that the policy does not sample, and parses those that it does. Sampled tokens are
 * never encoded again: a text has many tokenizations, and the policy must be trained on its own.
 *
 * <p>An instance follows one episode, on one thread: {@link #prompt}, then {@link #action} and {@link #bridge} in turn.
 */
public final class EpisodeFormat {
    /**
     * The JSON key that marks a chat whose tool calls will be parsed. Such a chat must be rendered in a tool syntax
     * that Waggle can parse.
     */
    static final String PARSES_CALLS = "parses_tool_calls";

    private static final String TURN = "waggleprobeturn";
    private static final String TRUNCATED = "\n[truncated]";

    /**
     * Assumed maximum characters per token; few tokens are longer. A text to truncate is first cut by this estimate, to
     * avoid tokenizing all of it.
     */
    private static final int TOKEN_CHARACTERS = 64;

    private final Prompts prompts;
    private final Tokenizer tokenizer;
    private final ObjectNode opening;
    private final Problem asked;

    /** The conversation so far, with placeholders for the policy's turns. */
    private final ArrayNode history;

    private @Nullable TurnParser parser;
    private List<String> callIds = List.of();

    /** The reasoning tag that the latest generation prompt left open, if any. */
    private String opened = "";

    /** The start of the first turn that is already in the prompt, which may open a reasoning block or a tool call. */
    private String prefill = "";

    /** Creates the formatter for one episode, given the messages and tools that the environment starts it with. */
    public EpisodeFormat(Prompts prompts, Chat opening) {
        this(prompts, opening, ProblemImages.NONE);
    }

    /** Creates the formatter for an episode whose opening messages show a problem's images, if it has any. */
    public EpisodeFormat(Prompts prompts, Chat opening, Problem problem) {
        this.prompts = prompts;
        this.tokenizer = prompts.tokenizer();
        this.asked = ProblemImages.copied(problem, new Problem(problem.id(), "", asOpening(opening), "", Map.of()));
        this.opening = prompts.chat(asked);
        this.history = this.opening.withArray(Chats.MESSAGES).deepCopy();
        // The first turn takes the place of a prefill, since many templates refuse two assistant messages in a row.
        if (history.path(history.size() - 1).path(Chats.ROLE).asText().equals("assistant")) {
            history.remove(history.size() - 1);
        }
    }

    /**
     * Marks a chat that has tools, so that {@link Prompts} renders it like an episode's first prompt, in a tool syntax
     * that Waggle can parse. A chat without tools is returned unchanged.
     */
    public static Chat asOpening(Chat chat) {
        ObjectNode tree = Chats.tree(chat);
        return tree.path(Chats.TOOLS).isEmpty()
                ? chat
                : new Chat(tree.put(PARSES_CALLS, true).toString());
    }

    /**
     * Returns a copy whose chat has the flag {@code parses_tool_calls}, as in an episode with tools. Tool calls in the
     * data are then rendered in the syntax that episodes use.
     */
    public static Problem withCallsParsed(Problem problem) {
        Chat chat =
                new Chat(Chats.tree(Chats.of(problem)).put(PARSES_CALLS, true).toString());
        return new Problem(problem.id(), problem.prompt(), chat, problem.answer(), problem.extra());
    }

    /**
     * Returns whether the tool schemas are written into the system prompt because the chat template has no usable tool
     * format.
     */
    public boolean bypassesTemplateTools() {
        return opening.has(PARSES_CALLS) && prompts.dialect(opening).source() == ToolDialect.Source.FALLBACK;
    }

    /**
     * Returns the prompt of the first turn. Special tokens in a message are encoded as ordinary text, except in
     * assistant messages.
     */
    public int[] prompt() {
        ObjectNode chat = opening.deepCopy();
        for (JsonNode message : chat.path(Chats.MESSAGES)) {
            if (!message.path(Chats.ROLE).asText().equals("assistant")) {
                Escapes.inMessage(
                        message,
                        text -> Escapes.of(text, tokenizer.controlTokens().special()));
            }
        }
        String text = Prefill.rendered(chat, prompts::render);
        if (Prefill.isIn(opening)) {
            JsonNode messages = opening.path(Chats.MESSAGES);
            prefill = Escapes.removed(
                    messages.path(messages.size() - 1).path(Chats.CONTENT).asText(""));
        } else {
            opened = Reasoning.openedBy(text);
        }
        PromptImages images = prompts.images(asked);
        return images.inPrompt(Continuation.encode(tokenizer, images.expanded(images.counted(text))));
    }

    private String escaped(String observed) {
        return Escapes.of(observed, tokenizer.controlTokens().all());
    }

    /**
     * Returns the tokens between the latest turn and the next: the end of the first, the observations and the
     * generation prompt. They are cut from a rendering of the whole conversation, so they follow its system message,
     * tools and variables. Placeholders stand for the turns, because templates such as Qwen3's rewrite them.
     *
     * @param hasEnded whether the policy sampled its end-of-turn token; otherwise the template's is included
     */
    public int[] bridge(List<Observation> observations, boolean hasEnded) {
        String known = opening.toString() + history + observations;
        // A template may end a turn with calls differently, or accept results only after one.
        boolean isCall = opening.has(PARSES_CALLS)
                && prompts.dialect(opening).source() == ToolDialect.Source.TEMPLATE
                && observations.stream().map(Chats::message).anyMatch(OpenAiToolCalls::isResult);
        String turn = unusedWord(known);
        ObjectNode chat = opening.objectNode();
        chat.setAll(opening);
        chat.put("add_generation_prompt", true)
                .putArray(Chats.MESSAGES)
                .addAll(history)
                .add(placeholder(turn, isCall))
                .addAll(messages(observations, this::escaped));
        String text = prompts.render(chat);
        history.add(placeholder("x", isCall)).addAll(messages(observations, UnaryOperator.identity()));
        opened = Reasoning.openedBy(text);
        prefill = "";
        int end = endOfPlaceholder(text, turn, isCall);
        String whole = text.substring(0, end) + named(text.substring(end), turn, observations);
        int[] tokens = Continuation.encode(tokenizer, whole, end, whole.length());
        return hasEnded ? afterEndOfTurn(tokens) : tokens;
    }

    /** Gives results their tool's name where the template, as gpt-oss's does, has taken that of the placeholder. */
    private String named(String results, String word, List<Observation> observations) {
        String name = observations.stream().map(Observation::name).findFirst().orElse("");
        return results.replace(word, escaped(name));
    }

    private static String unusedWord(String text) {
        return IntStream.iterate(0, number -> number + 1)
                .mapToObj(number -> TURN + number + "x")
                .filter(word -> !text.contains(word))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Returns an assistant message that stands in for a sampled turn. As in TRL, one tool call stands for any number,
     * because Llama's templates reject more.
     */
    private static ObjectNode placeholder(String word, boolean isCall) {
        ObjectNode message =
                Chats.message(isCall ? new Action("", List.of(new ToolCall(word, "{\"x\":1}"))) : new Action(word));
        // Without an id, Gemma 4's template would give every result the name of this call instead of its own.
        message.path(OpenAiToolCalls.CALLS).forEach(call -> ((ObjectNode) call).put("id", "probecall"));
        return message;
    }

    private List<ObjectNode> messages(List<Observation> observations, UnaryOperator<String> escape) {
        List<ObjectNode> messages = new ArrayList<>();
        for (Observation each : observations) {
            ObjectNode message = Chats.message(new Observation(
                    each.role(), escape.apply(each.name()), escape.apply(each.content()), each.failed()));
            String id = messages.size() < callIds.size() ? callIds.get(messages.size()) : "";
            if (OpenAiToolCalls.isResult(message)) {
                // The result of a malformed call has no name, which some templates require.
                message.putIfAbsent(OpenAiToolCalls.NAME, message.textNode(""));
            }
            messages.add(ToolInputs.IS_ID.test(id) ? message.put(ToolInputs.CALL_ID, id) : message);
        }
        return messages;
    }

    private int endOfPlaceholder(String text, String word, boolean isCall) {
        int index = text.indexOf(word);
        Optional<Integer> end = isCall
                ? prompts.dialect(opening).syntax().blockBefore(text, index).map(CallBlock::end)
                : Optional.of(index + word.length());
        return end.filter(found -> index >= 0 && found > index)
                .orElseThrow(() -> RunException.input(
                        "Cannot continue an episode: the model's chat template omits earlier turns"));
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

    /** Returns the observation, cut to a number of tokens and marked as truncated if it is longer. */
    public Observation truncated(Observation observation, int maxTokens) {
        String content = observation.content();
        int end = (int) Math.min(content.length(), (long) TOKEN_CHARACTERS * maxTokens);
        String head = head(content, end);
        int[] tokens = Continuation.encode(tokenizer, escaped(head));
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
        // Markers such as [TOOL_CALLS] are special tokens, which the text lacks.
        String verbatim =
                tokenizer.decodeMarked(Arrays.copyOf(tokens, hasEnded(tokens) ? tokens.length - 1 : tokens.length));
        Action parsed = action(verbatim);
        boolean hasSpecialReasoningTags = opening.has(PARSES_CALLS)
                && Reasoning.OPENING
                        .matcher(opened + verbatim)
                        .results()
                        .anyMatch(tag -> tokenizer.controlTokens().special().contains(tag.group()));
        return parsed.calls().isEmpty() && !hasSpecialReasoningTags ? new Action(text) : parsed;
    }

    /** Parses a completion that is no episode, in the model's syntax for calls to its problem's tools. */
    Action singleTurn(Completion completion) {
        opened = completion.extra().getOrDefault(Completion.OPENED, "");
        return action(completion.tokens(), completion.text());
    }

    /** Parses a turn that is given as text. Arguments are converted to the types of the tools' schemas. */
    public Action action(String text) {
        if (!opening.has(PARSES_CALLS)) {
            return new Action(text);
        }
        if (parser == null) {
            parser = new TurnParser(prompts.dialect(opening).syntax(), opening.path(Chats.TOOLS));
        }
        TurnParser.Parsed parsed = parser.parse(opened, prefill + text);
        callIds = parsed.ids();
        return parsed.action();
    }
}
