package org.waggle.executor.model.lora;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.optimizer.FlatRange;

/** What names select in the families whose modules are not named like Llama's. */
class FamilyTargetsTest {
    private static TextShape shape(String type) {
        String config = """
                {"model_type": "%s", "vocab_size": 8, "hidden_size": 64, "intermediate_size": 8, "num_hidden_layers": 4,
                 "num_attention_heads": 8, "full_attn_idxs": [1], "num_experts": 8,
                 "num_key_value_heads": 8}""".formatted(type);
        return ModelConfig.read(config, "config.json");
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            gpt_neox, query-value, query_key_value
            gpt_neox, all-linear, dense dense_4h_to_h dense_h_to_4h query_key_value
            glm4_moe_lite, query-value, kv_a_proj_with_mqa kv_b_proj q_a_proj q_b_proj
            lfm2, query-value, q_proj v_proj
            lfm2, all-linear, in_proj k_proj out_proj q_proj v_proj w1 w2 w3
            qwen3_5_moe_text, query-value, in_proj_qkv q_proj v_proj
            qwen3_5_moe_text, any-of q_proj gate_proj, q_proj shared_expert.gate_proj
            qwen3_5_moe_text, matching .*(up|down)_proj, shared_expert.down_proj shared_expert.up_proj
            """)
    void aRuleSelectsWhatItDoesInPeft(String type, String rule, String targets) {
        assertThat(String.join(" ", new LoraSelection(shape(type), rule).targets(hint -> {})))
                .isEqualTo(targets);
    }

    @Test
    void stackedExpertsAreFoundAndGetNoWarning() {
        LoraTargets targets = LoraTargets.of(shape("qwen3_5_moe_text"));

        assertThat(targets.stackedAmong(List.of("q_proj", "down_proj"))).containsExactly("down_proj");
        assertThat(targets.stackedAmong(targets.allLinear())).isEmpty();
        assertThat(targets.hint(List.of("up_proj"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"embed_out", "lm_head"})
    void aCopyOfGptNeoXsHeadHasTheNameThatSelectedIt(String name) {
        Lora lora = new Lora(1, 1, List.of("dense"), Lora.Init.UNIFORM, 0, List.of(), List.of(name), false);

        assertThat(AdapterLayout.of(shape("gpt_neox"), lora).wholes())
                .extracting(whole -> whole.base().name() + " " + whole.own().name())
                .containsExactly("embed_out.weight base_model.model.%s.weight".formatted(name));
    }

    @Test
    void theHeadOfGptNeoXIsFrozenByEitherName() {
        ParameterLayout layout = shape("gpt_neox").layout();

        for (String name : List.of("embed_out", "lm_head")) {
            assertThat(new FrozenParameters(List.of(name), layout.parameters()).ranges())
                    .containsExactly(new FlatRange(layout.size() - 8 * 64, layout.size()));
        }
    }
}
