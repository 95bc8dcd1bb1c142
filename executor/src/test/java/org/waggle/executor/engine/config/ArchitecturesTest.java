package org.waggle.executor.engine.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.Script;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.engine.runtime.TorchArchive;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.model.architecture.ArchitecturePlugin;

/** Registering, configuring and compiling architectures. */
class ArchitecturesTest {
    private record Custom(String modelType) implements Plugin, Architecture {
        @Override
        public void register(ComponentRegistry registry) {}

        @Override
        public List<Architecture> architectures() {
            return List.of(this);
        }

        @Override
        public List<String> classes() {
            return List.of("CustomForCausalLM");
        }

        @Override
        public Network read(ConfigNode config) {
            return Networks.llama(TestPolicies.EVERYTHING_CONFIG, Networks.LLAMA)
                    .network();
        }
    }

    @Test
    void aUsersArchitectureOverridesABuiltInOneButNotAnotherUsers() {
        Custom custom = new Custom("gpt2");
        assertThat(Architectures.of(List.of(custom, new ArchitecturePlugin())))
                .containsEntry("gpt2", custom)
                .containsKey("llama");
        assertThatThrownBy(() -> Architectures.of(List.of(custom, new ArchitecturePlugin(), custom)))
                .hasMessage(
                        "Cannot register architecture gpt2: both %1$s and %1$s define it (remove one)",
                        Custom.class.getName());
    }

    @Test
    void gpt2sDefaultsGiveThePublishedNumberOfParameters() {
        TextShape shape = ModelConfig.read("{\"model_type\": \"gpt2\"}", "config.json");
        assertThat(shape.layout().size()).isEqualTo(124_439_808);
        assertThat(shape.tiedHead()).contains("transformer.wte.weight");
    }

    @Test
    void headsEndTheFlatVector() {
        TextShape untied = Networks.gpt2("'tie_word_embeddings': false, ");
        assertThat(untied.withValues(1).withValueBias().layout().parameters())
                .map(Parameter::name)
                .endsWith("lm_head.weight", "score.weight", "score.bias");
        assertThat(untied.asClassifier(2).layout().parameters())
                .map(Parameter::name)
                .endsWith("transformer.h.1.mlp.c_proj.bias", "score.weight");
    }

    @Test
    void theProbeHasOneLayerASmallVocabularyAndEnoughPositions() {
        assertThat(Networks.gpt2("'vocab_size': 50000, ").withValues(1).probe())
                .isEqualTo(Networks.gpt2("'vocab_size': 8192, 'n_layer': 1, 'n_positions': 64, "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'add_cross_attention': true               | unsupported add_cross_attention: true (supported: false)
        'activation_function': 'mish'             | unsupported activation_function: mish (supported: gelu_new,
        'architectures': ['GPT2DoubleHeadsModel'] | unsupported architecture: GPT2DoubleHeadsModel (supported:
        'pruned_heads': {'0': [1]}                | unsupported pruned_heads:
        'n_head': 5                               | n_head is 5 (must be a divisor of n_embd, 32)
        'n_embd': 0                               | n_embd is 0 (must be in [1, 16777216])
        'n_layer': 1000000                        | Invalid layers: too many (must be <= 4096)
        'layer_norm_epsilon': -1                  | Invalid norm-epsilon: -1.0 (must be > 0)
        """)
    void anUnsupportedSettingIsRefusedByName(String key, String message) {
        assertThatThrownBy(() -> Networks.gpt2(key + ", "))
                .hasMessageStartingWith("Cannot read config.json: " + message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        lookup(batch.ids | lookup(batch.tokens | File "mine.py", line 13
        def finish       | def last            | finish in stages.py (is imported from mine.py, which
        from blocks      | from bricks         | Missing value: module bricks (pass its file to Script.of)
        """)
    void aMistakeInAScriptIsReportedWithItsFile(String right, String wrong, String message) {
        Script script = new Script("mine.py", Networks.LLAMA.source().replace(right, wrong), Map.of());
        assertThatThrownBy(() -> TorchRuntime.instance().script(TorchArchive.NETWORK_API, script))
                .hasMessageStartingWith("Cannot compile mine.py: ")
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.INPUT));
    }
}
