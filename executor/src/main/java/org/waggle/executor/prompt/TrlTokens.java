package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Tokenizes as TRL's trainers do: a prompt and its completion as one text, whose completion starts where its tokens
 * diverge from those of the prompt alone. A prompt and its completions are all strings, or all lists of messages.
 *
 * @param prompts the model's tokenizer and chat template
 * @param variables the row's tools and other template variables
 * @param problem the row's problem, of which only the images are read
 */
public record TrlTokens(Prompts prompts, ObjectNode variables, Problem problem) {
    /** Tokenizes a row without images. */
    public TrlTokens(Prompts prompts, ObjectNode variables) {
        this(prompts, variables, ProblemImages.NONE);
    }

    /**
     * Tokenizes a prompt with its completion, and marks all text as trained. EOS is appended to plain text that does
     * not end with EOS, unless it has images: TRL's collators for those add no special token.
     */
    public MaskedTokens whole(JsonNode prompt, JsonNode completion) {
        Tokenizer tokenizer = prompts.tokenizer();
        if (prompt.isArray()) {
            return MaskedTokens.trainedFrom(encode(prompts.render(chat(false, prompt, completion))), 0);
        }
        String eos = tokenizer.decodeVerbatim(new int[] {tokenizer.endOfSequence()});
        String text = prompt.asText() + completion.asText();
        return MaskedTokens.trainedFrom(
                encodeSequence(text.endsWith(eos) || ProblemImages.any(problem) ? text : text + eos), 0);
    }

    private int[] encode(String text) {
        PromptImages images = prompts.images(problem);
        return images.inPrompt(prompts.tokenizer().encode(images.expanded(images.counted(text))));
    }

    /** A text that starts with BOS gets no special tokens. */
    private int[] encodeSequence(String text) {
        if (ProblemImages.any(problem)) {
            return encode(text);
        }
        int[] ids = prompts.tokenizer().encodeSequence(text);
        return prompts.tokenizer().specialTokens().withOneBos(ids).length < ids.length ? encode(text) : ids;
    }

    /**
     * Tokenizes a conversation for an assistant-only loss. The trained tokens are those in the chat template's
     * {@code generation} blocks or, if it has none, in the assistant's turns.
     *
     * @throws RunException if the row is not a conversation, or has no assistant turn
     */
    public MaskedTokens assistantTurns(JsonNode prompt, JsonNode completion) {
        if (!prompt.isArray()) {
            throw RunException.input("assistant-only-loss needs a conversation, and this row is text");
        }
        ObjectNode chat = chat(false, prompt, completion);
        PromptImages images = prompts.images(problem);
        char mark = Turns.unused(images.counted(prompts.render(chat)));
        String marked = new AssistantBlocks(prompts).marked(chat, mark);
        String[] spans = images.expanded(marked).split(String.valueOf(mark), -1);
        if (spans.length == 1) {
            throw RunException.input("assistant-only-loss needs an assistant turn, and this conversation has none");
        }
        BitSet trained = new BitSet();
        int start = 0;
        for (int i = 0; i < spans.length; i++) {
            int end = start + spans[i].codePointCount(0, spans[i].length());
            trained.set(start, end, i % 2 == 1);
            start = end;
        }
        MaskedTokens tokens = prompts.tokenizer().encodeMasked(String.join("", spans), trained);
        return MaskedTokens.of(images.inPrompt(tokens.ids()), i -> tokens.mask()[i]);
    }

    /** Excludes from the loss the leading tokens that all sequences share with the tokenized prompt. */
    public List<MaskedTokens> withoutPrompt(JsonNode prompt, List<MaskedTokens> sequences) {
        int[] ids = prompt.isArray() ? encode(prompts.render(chat(true, prompt))) : encodeSequence(prompt.asText());
        return withoutPrefix(ids, sequences);
    }

    /** Excludes from the loss the leading tokens that all sequences share with {@code prefix}. */
    public static List<MaskedTokens> withoutPrefix(int[] prefix, List<MaskedTokens> sequences) {
        int shared = sequences.stream()
                .mapToInt(sequence -> Arrays.mismatch(prefix, sequence.ids()))
                .filter(mismatch -> mismatch >= 0)
                .reduce(prefix.length, Math::min);
        return sequences.stream()
                .map(sequence -> MaskedTokens.of(sequence.ids(), i -> i >= shared && sequence.mask()[i]))
                .toList();
    }

    private ObjectNode chat(boolean opensTurn, JsonNode... parts) {
        ObjectNode chat = variables.deepCopy().put("add_generation_prompt", opensTurn);
        ArrayNode messages = chat.putArray(Chats.MESSAGES);
        Stream.of(parts).forEach(part -> part.forEach(messages::add));
        ObjectNode own = PromptImages.placed(prompts.withSettings(chat).deepCopy(), prompts.processor(), problem);
        return ToolTurnForms.standardize(own, prompts::render);
    }
}
