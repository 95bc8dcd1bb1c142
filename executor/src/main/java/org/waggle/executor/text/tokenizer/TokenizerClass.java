package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Tokenizer classes of transformers, with their default settings. Published model folders rely on these defaults
 * instead of storing them.
 */
enum TokenizerClass {
    BERT("BertTokenizer", "bert"),
    DISTILBERT("DistilBertTokenizer", "distilbert"),
    DEBERTA("DebertaV2Tokenizer", "deberta-v2"),
    ROBERTA("RobertaTokenizer", "roberta"),
    XLM_ROBERTA("XLMRobertaTokenizer", "xlm-roberta"),
    GPT2("GPT2Tokenizer", "gpt2"),
    CLIP("CLIPTokenizer", "clip");

    /** Key of the class's name in {@code tokenizer_config.json} or {@code config.json}. */
    static final String KEY = "tokenizer_class";

    private static final Set<String> WITHOUT_TYPE_IDS = Set.of(
            DISTILBERT.className,
            ROBERTA.className,
            XLM_ROBERTA.className,
            GPT2.className,
            "PreTrainedTokenizer",
            "TokenizersBackend");

    private final String className;
    private final String modelType;

    TokenizerClass(String className, String modelType) {
        this.className = className;
        this.modelType = modelType;
    }

    /**
     * Returns the tokenizer class that a model's files declare, or else its model type's default class; empty for a
     * class not listed here.
     */
    static Optional<TokenizerClass> of(Map<String, String> files) {
        String name = declared(files);
        String type = UntrustedJson.object(files, Tokenizer.MODEL_FILE)
                .path("model_type")
                .asText();
        return Stream.of(values())
                .filter(known -> name.isEmpty() ? known.modelType.equals(type) : known.className.equals(name))
                .findFirst();
    }

    /** Whether transformers passes token type ids to the model. Otherwise all tokens have type 0. */
    static boolean returnsTypeIds(Map<String, String> files) {
        JsonNode inputs = UntrustedJson.object(files, Tokenizer.CONFIG_FILE).path("model_input_names");
        return inputs.isArray()
                ? inputs.toString().contains("\"token_type_ids\"")
                : !WITHOUT_TYPE_IDS.contains(
                        of(files).map(TokenizerClass::className).orElseGet(() -> declared(files)));
    }

    private static String declared(Map<String, String> files) {
        String ofModel =
                UntrustedJson.object(files, Tokenizer.MODEL_FILE).path(KEY).asText("");
        return UntrustedJson.object(files, Tokenizer.CONFIG_FILE)
                .path(KEY)
                .asText(ofModel)
                .replaceFirst("Fast$", "");
    }

    String className() {
        return className;
    }

    /** Returns the default special tokens by key, such as {@code eos_token}, in key order. */
    Map<String, String> specialTokens() {
        String tokens = switch (this) {
            case BERT, DISTILBERT -> "cls=[CLS] sep=[SEP] pad=[PAD] unk=[UNK] mask=[MASK]";
            case DEBERTA -> "bos=[CLS] eos=[SEP] cls=[CLS] sep=[SEP] pad=[PAD] unk=[UNK] mask=[MASK]";
            case ROBERTA, XLM_ROBERTA -> "bos=<s> eos=</s> cls=<s> sep=</s> pad=<pad> unk=<unk> mask=<mask>";
            case CLIP -> "bos=<|startoftext|> eos=<|endoftext|> unk=<|endoftext|> pad=<|endoftext|>";
            case GPT2 -> "bos=<|endoftext|> eos=<|endoftext|> unk=<|endoftext|>";
        };
        Map<String, String> byKey = new TreeMap<>();
        Stream.of(tokens.split(" ", -1))
                .map(token -> token.split("=", 2))
                .forEach(token -> byKey.put(token[0] + "_token", token[1]));
        return byKey;
    }
}
