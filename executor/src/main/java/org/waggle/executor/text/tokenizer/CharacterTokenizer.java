package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.failure.Check;

/**
 * Generates the files of a character-level tokenizer, which Hugging Face transformers can also load. Padding is id 0,
 * EOS is 1, and the alphabet follows in order. A character outside the alphabet is an error, not an unknown token.
 */
public final class CharacterTokenizer {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PADDING = "<pad>";
    private static final String END_OF_SEQUENCE = "<eos>";
    private static final List<String> SPECIAL = List.of(PADDING, END_OF_SEQUENCE);

    private final List<String> tokens;

    /**
     * Creates a tokenizer for an alphabet.
     *
     * @param alphabet distinct characters (code points)
     */
    public CharacterTokenizer(String alphabet) {
        List<String> characters =
                alphabet.codePoints().mapToObj(Character::toString).toList();
        Check.that(!characters.isEmpty(), "alphabet", "''", "must have at least one character");
        Check.that(
                characters.stream().distinct().count() == characters.size(),
                "alphabet",
                alphabet,
                "characters must be unique");
        tokens = Stream.concat(SPECIAL.stream(), characters.stream()).toList();
    }

    /** Returns the vocabulary size. */
    public int vocabulary() {
        return tokens.size();
    }

    /** Returns the id of the EOS token. */
    public int endOfSequence() {
        return SPECIAL.indexOf(END_OF_SEQUENCE);
    }

    /** Returns the id of the padding token. */
    public int padding() {
        return SPECIAL.indexOf(PADDING);
    }

    /** Content of {@code tokenizer.json}. */
    public String rules() {
        ObjectNode root = JSON.createObjectNode();
        root.put("version", "1.0").putNull("truncation").putNull("padding");
        addedTokens(root.putArray("added_tokens"));
        root.putNull("normalizer");
        ObjectNode split = root.putObject("pre_tokenizer");
        split.put("type", "Split").putObject("pattern").put("Regex", "[\\s\\S]");
        split.put("behavior", "Isolated").put("invert", false);
        root.putNull("post_processor");
        root.putObject("decoder").put("type", "Fuse");
        ObjectNode model = root.putObject("model");
        model.put("type", "WordLevel");
        ObjectNode vocabulary = model.putObject("vocab");
        for (int id = 0; id < tokens.size(); id++) {
            vocabulary.put(tokens.get(id), id);
        }
        // Deliberately absent from the vocabulary, so that an unknown character fails.
        model.put("unk_token", "<unknown>");
        return root.toPrettyString() + "\n";
    }

    /**
     * Returns the content of {@code tokenizer_config.json}.
     *
     * @param maxPositions the model's context length in tokens
     */
    public String config(int maxPositions) {
        return JSON.createObjectNode()
                        .put("tokenizer_class", "PreTrainedTokenizerFast")
                        .put("pad_token", PADDING)
                        .put("eos_token", END_OF_SEQUENCE)
                        .put("clean_up_tokenization_spaces", false)
                        .put("model_max_length", maxPositions)
                        .toPrettyString()
                + "\n";
    }

    private static void addedTokens(ArrayNode array) {
        for (int id = 0; id < SPECIAL.size(); id++) {
            array.addObject()
                    .put("id", id)
                    .put("content", SPECIAL.get(id))
                    .put("single_word", false)
                    .put("lstrip", false)
                    .put("rstrip", false)
                    .put("normalized", false)
                    .put("special", true);
        }
    }
}
