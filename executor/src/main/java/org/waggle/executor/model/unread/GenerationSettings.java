package org.waggle.executor.model.unread;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.storage.Json;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.engine.LogitRules;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * A model's default settings for transformers' {@code generate}. A key is reported as ignored unless it is listed as
 * harmless or has a value without effect, so the keys of later transformers releases are reported too.
 *
 * @param file the name of the file that holds them
 * @param values that file's content
 */
public record GenerationSettings(String file, JsonNode values) {
    private static final int SHOWN_CHARACTERS = 60;
    private static final String STOP_STRINGS = "stop_strings";
    private static final String REPETITION_PENALTY = "repetition_penalty";
    private static final String SUPPRESSED = "suppress_tokens";
    private static final String SUPPRESSED_FIRST = "begin_suppress_tokens";

    private static final Set<String> HARMLESS = keys(
            // Applied, or replaced by an option of every command that samples.
            "eos_token_id do_sample temperature top_k top_p min_p max_new_tokens max_length num_return_sequences",
            // Used for padding, for an empty prompt, or only by encoder-decoder models.
            "pad_token_id bos_token_id decoder_start_token_id",
            // Used only with num_beams, which is reported.
            "early_stopping length_penalty num_beam_groups diversity_penalty low_memory",
            // These affect speed, memory or what is returned beside the tokens.
            "use_cache cache_implementation cache_config max_cache_len compile_config disable_compile",
            "continuous_batching_config prefill_chunk_size renormalize_logits remove_invalid_values",
            "output_attentions output_hidden_states output_scores output_logits return_dict_in_generate",
            "return_legacy_cache attn_implementation trust_remote_code",
            // Speculative decoding keeps the distribution.
            "use_mtp is_assistant num_assistant_tokens num_assistant_tokens_schedule assistant_confidence_threshold",
            "prompt_lookup_num_tokens max_matching_ngram_size assistant_early_exit assistant_lookbehind",
            "target_lookbehind speculation_type",
            // An export's stop strings, which transformers does not apply either.
            "stop",
            "transformers_version _from_model_config _commit_hash");

    private static final Set<String> OFF_AT_ONE =
            keys("repetition_penalty encoder_repetition_penalty typical_p num_beams guidance_scale");

    private static final Set<String> OFF_AT_ZERO = keys(
            "min_length min_new_tokens no_repeat_ngram_size encoder_no_repeat_ngram_size epsilon_cutoff eta_cutoff",
            "penalty_alpha presence_penalty frequency_penalty");

    /** The other keys that have an effect. They are needed to tell settings from the rest of a config.json. */
    private static final Set<String> OFF_IF_EMPTY = keys(
            "stop_strings bad_words_ids suppress_tokens begin_suppress_tokens sequence_bias force_words_ids",
            "forced_bos_token_id forced_eos_token_id exponential_decay_length_penalty max_time top_h token_healing",
            "watermarking_config dola_layers constraints");

    /** The harmless keys that matter in a config.json. */
    private static final Set<String> INHERITED =
            keys("bos_token_id eos_token_id pad_token_id do_sample temperature top_k top_p min_p max_new_tokens");

    /** Training samples from the policy itself. TRL turns a model's recommended penalties off too. */
    private static final Set<String> PENALTIES = keys("repetition_penalty presence_penalty frequency_penalty");

    /** Reads {@code generation_config.json}, or else {@code config.json}, where older models keep the settings. */
    public static GenerationSettings of(Map<String, String> files) {
        String file = files.containsKey(Tokenizer.GENERATION_FILE) ? Tokenizer.GENERATION_FILE : Tokenizer.MODEL_FILE;
        return new GenerationSettings(file, UntrustedJson.object(files, file));
    }

    /** Reports the settings that a run ignores, if it samples from this model. */
    public static List<Warning> ignoredIn(Recipe recipe, ModelSpec model) {
        List<SamplingSettings> uses = Stream.concat(
                        recipe.phases().stream().flatMap(phase -> phase.sampling().stream()),
                        recipe.evaluators().values().stream().map(Evaluator::sampling))
                .toList();
        return uses.isEmpty() || model.isClassifier()
                ? List.of()
                : of(model.files()).ignored(uses, PENALTIES::contains).stream().toList();
    }

    /** Reports the settings that inference ignores when it samples with the given ones and the {@link #rules}. */
    public Optional<Warning> ignoredBy(SamplingSettings sampling) {
        return ignored(List.of(sampling), this::isRule);
    }

    /** Reports the settings that an evaluation ignores, which samples from the unchanged model as training does. */
    public Optional<Warning> ignoredByEvaluation(SamplingSettings sampling) {
        return ignored(List.of(sampling), key -> false);
    }

    private Optional<Warning> ignored(List<SamplingSettings> uses, Predicate<String> isReplaced) {
        boolean stops = uses.stream().allMatch(use -> use.stop().containsAll(stopStrings()));
        List<String> keys = values.properties().stream()
                .map(Map.Entry::getKey)
                .filter(key -> isSetting(key) && hasEffect(key) && !isReplaced.test(key))
                .filter(key -> !(key.equals(STOP_STRINGS) && stops))
                .toList();
        return keys.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        WarningKind.IGNORED_GENERATION_SETTINGS.of("the model sets %s in its %s, which Waggle ignores%s"
                                .formatted(
                                        keys.stream().map(this::shown).collect(Collectors.joining(", ")),
                                        file,
                                        keys.contains(STOP_STRINGS)
                                                ? " (to stop at those strings, set stop or pass --stop)"
                                                : "")));
    }

    /** Returns the content of a {@code generation_config.json} with these settings. */
    public ObjectNode asFile() {
        ObjectNode config = JsonNodeFactory.instance.objectNode();
        boolean isOwn = file.equals(Tokenizer.GENERATION_FILE);
        Stream.of(values.path("text_config"), values)
                .flatMap(node -> node.properties().stream())
                .filter(key -> isOwn
                        || (!key.getValue().isNull() && (isSetting(key.getKey()) || INHERITED.contains(key.getKey()))))
                .forEach(key -> config.set(key.getKey(), key.getValue().deepCopy()));
        return config;
    }

    /** Returns the strings at which the model's completions end. */
    public List<String> stopStrings() {
        JsonNode stop = values.path(STOP_STRINGS);
        return (stop.isTextual() ? Stream.of(stop) : Json.elements(stop))
                .map(JsonNode::asText)
                .filter(text -> !text.isEmpty())
                .toList();
    }

    /** Returns what inference does to the logits. A malformed value is left out, and reported as ignored. */
    public LogitRules rules() {
        return new LogitRules(
                LogitRules.NONE.vocabulary(),
                isRule(REPETITION_PENALTY) ? values.path(REPETITION_PENALTY).doubleValue() : 1,
                tokens(SUPPRESSED),
                tokens(SUPPRESSED_FIRST));
    }

    /** Returns a model's files with the {@link #rules} that other files set, if any, in place of its own. */
    public static Map<String, String> withRulesOf(Map<String, String> other, Map<String, String> files) {
        Map<String, String> all = new TreeMap<>(files);
        if (!of(files).rules().equals(of(other).rules())) {
            List<String> keys = List.of(REPETITION_PENALTY, SUPPRESSED, SUPPRESSED_FIRST);
            ObjectNode config = of(files).asFile().remove(keys);
            config.setAll(of(other).asFile().retain(keys));
            all.put(Tokenizer.GENERATION_FILE, config.toPrettyString() + "\n");
        }
        return all;
    }

    private List<Integer> tokens(String key) {
        return isRule(key)
                ? Json.elements(values.path(key)).map(JsonNode::intValue).toList()
                : List.of();
    }

    private boolean isRule(String key) {
        JsonNode value = values.path(key);
        return switch (key) {
            case REPETITION_PENALTY -> value.isNumber() && value.floatValue() > 0 && Float.isFinite(value.floatValue());
            case SUPPRESSED, SUPPRESSED_FIRST ->
                value.isArray() && Json.elements(value).allMatch(JsonNode::isInt);
            default -> false;
        };
    }

    private boolean isSetting(String key) {
        return file.equals(Tokenizer.GENERATION_FILE)
                ? !HARMLESS.contains(key)
                : Stream.of(OFF_AT_ONE, OFF_AT_ZERO, OFF_IF_EMPTY).anyMatch(keys -> keys.contains(key));
    }

    private boolean hasEffect(String key) {
        JsonNode value = values.path(key);
        if (value.isNumber()) {
            return !(OFF_AT_ONE.contains(key) && value.doubleValue() == 1)
                    && !(OFF_AT_ZERO.contains(key) && value.doubleValue() == 0);
        }
        return value.isTextual() || value.asBoolean() || !value.isEmpty();
    }

    private String shown(String key) {
        String value = values.path(key).toString();
        return value.length() > SHOWN_CHARACTERS ? key : key + " " + value;
    }

    private static Set<String> keys(String... lines) {
        return Set.of(String.join(" ", lines).split(" ", -1));
    }
}
