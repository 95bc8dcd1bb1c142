package org.waggle.executor.model.unread;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.warning.Warning;
import org.waggle.executor.engine.LogitRules;

/** Which values have an effect is taken from {@code generation/utils.py} of transformers 5.27. */
class GenerationSettingsTest {
    private static final String FILE = "generation_config.json";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "repetition_penalty 0",
                "repetition_penalty \"high\"",
                "suppress_tokens [\"a\"]",
                "bad_words_ids [[5]]",
                "forced_bos_token_id 0",
                "min_new_tokens 1",
                "num_beams 4",
                "token_healing true",
                "dola_layers \"high\"",
                "a_later_setting 1"
            })
    void aSettingWithAnEffectIsNamedWithItsValue(String setting) {
        String json = "{\"%s}".formatted(setting.replace(" ", "\": "));

        assertThat(ignored(FILE, json))
                .contains("the model sets %s in its generation_config.json, which Waggle ignores".formatted(setting));
    }

    @Test
    void appliedHarmlessAndNeutralSettingsAreNotReported() {
        assertThat(ignored(FILE, """
                {"do_sample": true, "temperature": 0.6, "top_k": 20, "top_p": 0.9, "max_length": 4096,
                 "bos_token_id": 1, "eos_token_id": [2, 3], "pad_token_id": 0, "cache_implementation": "hybrid",
                 "_from_model_config": true, "transformers_version": "4.51.0", "length_penalty": 2.0,
                 "repetition_penalty": 1.0, "num_beams": 1, "min_length": 0, "suppress_tokens": [],
                 "bad_words_ids": null, "token_healing": false}""")).isEmpty();
    }

    @Test
    void inferenceAppliesThePenaltyAndSuppressedTokensAndAnEvaluationReportsThem() {
        GenerationSettings settings = GenerationSettings.of(Map.of(
                FILE, "{\"repetition_penalty\": 1.1, \"suppress_tokens\": [5, 6], \"begin_suppress_tokens\": [7]}"));
        SamplingSettings greedy = new SamplingSettings(0, 0, 1, 0, 8);

        assertThat(settings.rules()).isEqualTo(new LogitRules(Integer.MAX_VALUE, 1.1, List.of(5, 6), List.of(7)));
        assertThat(settings.ignoredBy(greedy)).isEmpty();
        assertThat(settings.ignoredByEvaluation(greedy).orElseThrow().message())
                .contains("repetition_penalty 1.1, suppress_tokens [5,6], begin_suppress_tokens [7]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{}", "{\"repetition_penalty\": null}", "{\"repetition_penalty\": -1, \"suppress_tokens\": 5}"})
    void absentAndMalformedValuesMakeNoRule(String json) {
        assertThat(GenerationSettings.of(Map.of(FILE, json)).rules()).isEqualTo(LogitRules.NONE);
    }

    @Test
    void stopStringsAreReportedUntilAllAreGivenAsStops() {
        String json = "{\"stop_strings\": [\"A\", \"B\"]}";

        assertThat(ignored(FILE, json, "A").orElseThrow()).contains("stop_strings [\"A\",\"B\"]", "--stop");
        assertThat(ignored(FILE, json, "B", "A")).isEmpty();
        assertThat(ignored(FILE, "{\"stop_strings\": \"A\"}")).isPresent();
    }

    @Test
    void onlyGenerationSettingsAreReportedFromTheConfigOfAnOlderModel() {
        assertThat(ignored("config.json", "{\"hidden_size\": 16, \"no_repeat_ngram_size\": 3, \"num_beams\": 1}"))
                .contains("the model sets no_repeat_ngram_size 3 in its config.json, which Waggle ignores");
    }

    private static Optional<String> ignored(String file, String json, String... stops) {
        return GenerationSettings.of(Map.of(file, json))
                .ignoredBy(new SamplingSettings(1, 0, 1, 0, 0, 8, List.of(stops)))
                .map(Warning::message);
    }
}
