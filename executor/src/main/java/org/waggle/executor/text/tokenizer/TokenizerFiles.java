package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.waggle.common.failure.RunException;

/**
 * Fills in the settings that a published model's tokenizer files leave to the defaults of transformers' tokenizer
 * class.
 */
public final class TokenizerFiles {
    /** The files that a tokenizer is built from, apart from chat templates. */
    public static final List<String> NAMES = List.of(
            Tokenizer.RULES_FILE,
            Tokenizer.CONFIG_FILE,
            DeclaredTokens.MAP_FILE,
            DeclaredTokens.ADDED_FILE,
            VocabularyFiles.WORD_PIECES,
            VocabularyFiles.VOCABULARY,
            VocabularyFiles.MERGES);

    /** Stands for the absent config of a model that reads only token ids. No folder is ever written with it. */
    private static final String ABSENT_CONFIG = "{\"waggle_absent\": true}";

    private TokenizerFiles() {}

    /**
     * Returns the names of the tokenizer files that a model folder must have.
     *
     * @param files file contents by name, including {@code config.json}
     * @param exists tests whether the folder has a file of a given name
     */
    public static List<String> required(Map<String, String> files, Predicate<String> exists) {
        return TokenizerClass.of(files)
                .map(type -> Optional.of(VocabularyFiles.sources(type))
                        .filter(sources -> sources.stream().allMatch(exists))
                        .orElse(List.of(Tokenizer.RULES_FILE)))
                .orElse(List.of(Tokenizer.RULES_FILE, Tokenizer.CONFIG_FILE));
    }

    /**
     * Returns a model's files, completed so that they include {@code tokenizer.json} and a
     * {@code tokenizer_config.json} that names the tokenizer class and its special tokens. Files that are already
     * complete are unchanged.
     *
     * @param files contents of the model's small files by name, including {@code config.json}
     * @param folder the model's location, for messages
     * @throws RunException if either tokenizer file is missing and cannot be derived
     */
    public static Map<String, String> completed(Map<String, String> files, Object folder) {
        Map<String, String> all = completedForIds(files, folder);
        requireConfig(all, folder);
        return all;
    }

    /**
     * As {@link #completed}, for a model that is given token ids. Those do not depend on {@code tokenizer_config.json},
     * which may therefore be missing.
     */
    public static Map<String, String> completedForIds(Map<String, String> files, Object folder) {
        Map<String, String> all = new TreeMap<>(files);
        TokenizerClass.of(files).filter(type -> !isSelfContained(type, files)).ifPresent(type -> {
            configWithDefaults(type, files).ifPresent(config -> all.put(Tokenizer.CONFIG_FILE, config));
            new VocabularyFiles(type, all).rules().ifPresent(rules -> all.put(Tokenizer.RULES_FILE, rules));
        });
        if (!all.containsKey(Tokenizer.RULES_FILE)) {
            throw RunException.input(
                    "Cannot read model %s: it has no %s (SentencePiece files such as spm.model are not converted;"
                            + " write it with transformers: AutoTokenizer.from_pretrained(MODEL).save_pretrained(FOLDER))",
                    folder, Tokenizer.RULES_FILE);
        }
        all.putIfAbsent(Tokenizer.CONFIG_FILE, ABSENT_CONFIG);
        return all;
    }

    /** Returns whether completed files can only serve a model that is given token ids. */
    public static boolean lackConfig(Map<String, String> files) {
        return ABSENT_CONFIG.equals(files.get(Tokenizer.CONFIG_FILE));
    }

    /**
     * Validates that completed files can tokenize text.
     *
     * @throws RunException if they {@link #lackConfig}, which may add special tokens and a chat template
     */
    public static void requireConfig(Map<String, String> files, Object folder) {
        if (lackConfig(files)) {
            throw RunException.input(
                    "Cannot read model %s: it has no %s (text needs its special tokens and chat template; copy it from"
                            + " the original model)",
                    folder, Tokenizer.CONFIG_FILE);
        }
    }

    /**
     * Returns whether the files declare GPT-2's tokenizer class but define a complete tokenizer of their own, as many
     * decoders do. GPT-2's defaults then don't apply.
     */
    private static boolean isSelfContained(TokenizerClass type, Map<String, String> files) {
        return type == TokenizerClass.GPT2
                && files.containsKey(Tokenizer.RULES_FILE)
                && UntrustedJson.object(files, Tokenizer.CONFIG_FILE).has(TokenizerClass.KEY)
                && DeclaredTokens.of(files).named().containsKey("eos_token");
    }

    private static Optional<String> configWithDefaults(TokenizerClass type, Map<String, String> files) {
        ObjectNode config = UntrustedJson.object(files, Tokenizer.CONFIG_FILE);
        Map<String, String> missing = new TreeMap<>(type.specialTokens());
        missing.put(TokenizerClass.KEY, type.className());
        missing.keySet().removeAll(DeclaredTokens.of(files).named().keySet());
        missing.keySet().removeIf(config::has);
        missing.forEach(config::put);
        return missing.isEmpty() ? Optional.empty() : Optional.of(config.toPrettyString() + "\n");
    }
}
