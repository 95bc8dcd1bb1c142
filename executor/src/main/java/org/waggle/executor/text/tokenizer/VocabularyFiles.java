package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.failure.RunException;

/** Derives {@code tokenizer.json} from a plain vocabulary and {@code tokenizer_config.json}, as transformers does. */
final class VocabularyFiles {
    static final String WORD_PIECES = "vocab.txt";
    static final String VOCABULARY = "vocab.json";
    static final String MERGES = "merges.txt";

    private static final String NORMALIZER = "normalizer";
    private static final String PRE_TOKENIZER = "pre_tokenizer";
    private static final String POST_PROCESSOR = "post_processor";
    private static final String PREFIX_SPACE = "add_prefix_space";

    private static final String CLIP_WORDS = "'s|'t|'re|'ve|'m|'ll|'d|[\\p{L}]+|[\\p{N}]|[^\\s\\p{L}\\p{N}]+";

    private final TokenizerClass type;
    private final Map<String, String> files;
    private final ObjectNode config;
    private final Map<String, String> special;

    VocabularyFiles(TokenizerClass type, Map<String, String> files) {
        this.type = type;
        this.files = files;
        this.config = UntrustedJson.object(files, Tokenizer.CONFIG_FILE);
        this.special = DeclaredTokens.of(files).named();
    }

    /** Returns the names of the files that a tokenizer class can read its vocabulary from. */
    static List<String> sources(TokenizerClass type) {
        return switch (type) {
            case BERT, DISTILBERT -> List.of(WORD_PIECES);
            case ROBERTA, GPT2, CLIP -> List.of(VOCABULARY, MERGES);
            case DEBERTA, XLM_ROBERTA -> List.of(Tokenizer.RULES_FILE);
        };
    }

    /**
     * Returns new content for {@code tokenizer.json}; empty if the stored file needs no change, or if no content can be
     * derived.
     *
     * @throws RunException if the vocabulary is malformed or lacks a special token
     */
    Optional<String> rules() {
        boolean isStored = files.containsKey(Tokenizer.RULES_FILE);
        Optional<ObjectNode> rules = switch (type) {
            case BERT, DISTILBERT -> isStored ? reconfigured(NORMALIZER, normalizer()) : wordPiece();
            case ROBERTA, GPT2 -> isStored ? reconfigured(PRE_TOKENIZER, prefixSpace()) : bytePairs();
            case CLIP -> isStored ? Optional.empty() : bytePairs().map(this::asClip);
            case DEBERTA, XLM_ROBERTA -> Optional.empty();
        };
        return rules.map(JsonNode::toString);
    }

    /**
     * Returns {@code tokenizer.json} with the settings applied to one stage of the tokenization pipeline; empty if
     * nothing changes. As in transformers, the settings of {@code tokenizer_config.json}, such as casing, take
     * precedence.
     */
    private Optional<ObjectNode> reconfigured(String stage, ObjectNode settings) {
        ObjectNode rules = UntrustedJson.object(files, Tokenizer.RULES_FILE);
        if (rules.path(stage) instanceof ObjectNode stored
                && stored.path("type").equals(settings.path("type"))) {
            ObjectNode wanted = stored.deepCopy().setAll(settings);
            return wanted.equals(stored) ? Optional.empty() : Optional.of(rules.set(stage, wanted));
        }
        return Optional.empty();
    }

    private Optional<ObjectNode> wordPiece() {
        if (!files.containsKey(WORD_PIECES)) {
            return Optional.empty();
        }
        ObjectNode model =
                stage("WordPiece").put("continuing_subword_prefix", "##").put("max_input_chars_per_word", 100);
        ObjectNode vocabulary = model.putObject("vocab");
        List<String> lines = lines(WORD_PIECES);
        for (int id = 0; id < lines.size(); id++) {
            vocabulary.put(lines.get(id).stripTrailing(), id);
        }
        model.set("unk_token", token("unk_token", vocabulary, WORD_PIECES).get(0));
        ObjectNode decoder = stage("WordPiece").put("prefix", "##").put("cleanup", true);
        ObjectNode rules = pipeline(stage("BertPreTokenizer"), model, decoder);
        rules.set(NORMALIZER, normalizer());
        return Optional.of(rules.set(POST_PROCESSOR, delimiters("BertProcessing", vocabulary, WORD_PIECES)));
    }

    private Optional<ObjectNode> bytePairs() {
        if (!files.containsKey(VOCABULARY) || !files.containsKey(MERGES)) {
            return Optional.empty();
        }
        ObjectNode vocabulary = UntrustedJson.object(files, VOCABULARY);
        ObjectNode model = stage("BPE").set("vocab", vocabulary);
        ArrayNode merges = model.putArray("merges");
        lines(MERGES).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#version"))
                .forEach(merges::add);
        ObjectNode bytes = prefixSpace().put("trim_offsets", true);
        ObjectNode rules = pipeline(bytes, model, bytes);
        if (type == TokenizerClass.ROBERTA) {
            rules.set(POST_PROCESSOR, bytes.deepCopy().setAll(delimiters("RobertaProcessing", vocabulary, VOCABULARY)));
        }
        return Optional.of(rules);
    }

    /** Adapts BPE rules to CLIP, which lowercases, drops whitespace, and marks the ends of words instead. */
    private ObjectNode asClip(ObjectNode rules) {
        ObjectNode model = (ObjectNode) rules.get("model");
        ObjectNode vocabulary = (ObjectNode) model.get("vocab");
        model.put("continuing_subword_prefix", "").put("end_of_word_suffix", "</w>");
        model.set("unk_token", token("unk_token", vocabulary, VOCABULARY).get(0));
        ObjectNode normalizer = stage("Sequence");
        normalizer.putArray("normalizers").add(stage("NFC")).add(stage("Lowercase"));
        ObjectNode words = stage("Split").put("behavior", "Removed").put("invert", true);
        words.putObject("pattern").put("Regex", CLIP_WORDS);
        ObjectNode splitter = stage("Sequence");
        splitter.putArray("pretokenizers").add(words).add(rules.get(PRE_TOKENIZER));
        ObjectNode delimiters =
                stage("RobertaProcessing").put("trim_offsets", false).put(PREFIX_SPACE, false);
        delimiters.set("cls", token("bos_token", vocabulary, VOCABULARY));
        delimiters.set("sep", token("eos_token", vocabulary, VOCABULARY));
        return rules.setAll(Map.of(NORMALIZER, normalizer, PRE_TOKENIZER, splitter, POST_PROCESSOR, delimiters));
    }

    private ObjectNode normalizer() {
        return stage("BertNormalizer")
                .put("clean_text", true)
                .put(
                        "handle_chinese_chars",
                        config.path("tokenize_chinese_chars").asBoolean(true))
                .put("lowercase", config.path("do_lower_case").asBoolean(true))
                .set("strip_accents", config.get("strip_accents"));
    }

    private ObjectNode prefixSpace() {
        return stage("ByteLevel").put(PREFIX_SPACE, config.path(PREFIX_SPACE).asBoolean(false));
    }

    private ObjectNode delimiters(String processor, ObjectNode vocabulary, String file) {
        ObjectNode stage = stage(processor).set("sep", token("sep_token", vocabulary, file));
        return stage.set("cls", token("cls_token", vocabulary, file));
    }

    /** Returns a special token as [text, id]. */
    private ArrayNode token(String key, ObjectNode vocabulary, String file) {
        String text = special.getOrDefault(key, "");
        if (!vocabulary.path(text).isInt()) {
            throw RunException.input(
                    "Cannot read %s: it has no token '%s' (set %s in %s to one of its tokens)",
                    file, text, key, Tokenizer.CONFIG_FILE);
        }
        return vocabulary.arrayNode().add(text).add(vocabulary.get(text));
    }

    private List<String> lines(String file) {
        return files.getOrDefault(file, "").lines().toList();
    }

    private static ObjectNode pipeline(ObjectNode preTokenizer, ObjectNode model, ObjectNode decoder) {
        ObjectNode rules = JsonNodeFactory.instance.objectNode().put("version", "1.0");
        rules.putArray(Tokenizer.ADDED);
        rules.set(PRE_TOKENIZER, preTokenizer);
        rules.set("decoder", decoder);
        return rules.set("model", model);
    }

    private static ObjectNode stage(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type);
    }
}
