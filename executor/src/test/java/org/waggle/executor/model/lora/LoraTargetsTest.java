package org.waggle.executor.model.lora;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ModelConfig;

class LoraTargetsTest {
    private static LoraTargets of(String type) {
        return LoraTargets.of(shape(type));
    }

    private static TextShape shape(String type) {
        String config = """
                {"model_type": "%s", "vocab_size": 8, "hidden_size": 48, "intermediate_size": 8, "num_hidden_layers": 2,
                 "num_attention_heads": 4, "max_position_embeddings": 8}""".formatted(type);
        return ModelConfig.read(config, "config.json");
    }

    @ParameterizedTest
    @CsvSource({
        "llama, q_proj v_proj, down_proj gate_proj k_proj o_proj q_proj up_proj v_proj",
        "qwen3_moe, q_proj v_proj, down_proj gate_proj k_proj o_proj q_proj up_proj v_proj",
        "phi3, qkv_proj, down_proj gate_up_proj o_proj qkv_proj",
        "gpt2, c_attn, c_attn c_fc c_proj",
        "bert, query value, dense key query value",
        "distilbert, q_lin v_lin, k_lin lin1 lin2 out_lin q_lin v_lin",
        "deberta-v2, query_proj value_proj, dense key_proj query_proj value_proj"
    })
    void defaultsUseTheModelsOwnNames(String type, String queryAndValue, String allLinear) {
        assertThat(String.join(" ", of(type).queryAndValue())).isEqualTo(queryAndValue);
        assertThat(String.join(" ", of(type).allLinear())).isEqualTo(allLinear);
    }

    @ParameterizedTest
    @CsvSource({
        "llama, any-of q_proj v_proj query_key_value, q_proj v_proj",
        "llama, any-of model.layers.0.mlp.up_proj 1.mlp.up_proj, up_proj",
        "llama, matching .*(q|v)_proj, q_proj v_proj",
        "gpt2, matching .*\\.attn\\..*, attn.c_proj c_attn",
        "bert, any-of dense q_proj, dense"
    })
    void aRuleSelectsTheModulesThatTheModelHas(String type, String rule, String targets) {
        assertThat(String.join(" ", new LoraSelection(shape(type), rule).targets(hint -> {})))
                .isEqualTo(targets);
    }

    @Test
    void aSkippedNameGetsAHint() {
        List<Warning> hints = new ArrayList<>();

        new LoraSelection(shape("llama"), "any-of q_proj v_porj").targets(hints::add);

        assertThat(hints)
                .containsExactly(new Warning(
                        "unknown-lora-targets", "the model has no linear layers named [v_porj]; LoRA adapts [q_proj]"));
    }

    @ParameterizedTest
    @CsvSource({
        "any-of q_proj lm_head, lm_head cannot be adapted",
        "matching .*(q_proj|embed_tokens), model.embed_tokens cannot be adapted",
        "any-of query_key_value, must select at least one of [down_proj",
        "matching q_proj, whose full names are like model.layers.0.",
        "matching .*\\.0\\..*q_proj, leaves out model.layers.1.self_attn.q_proj",
        "matching (q, must be a regular expression: Unclosed group"
    })
    void aRuleThatCannotBeFollowedIsRefused(String rule, String reason) {
        assertThatThrownBy(() -> new LoraSelection(shape("llama"), rule).targets(hint -> {}))
                .hasMessageContainingAll("Invalid LoRA targets: " + rule, reason);
    }

    @Test
    void halfOfTheExpertsFusedProjectionGetsAHint() {
        assertThat(of("qwen3_moe").hint(List.of("up_proj")).orElseThrow().message())
                .contains("PEFT", "both or neither");
        assertThat(WarningKind.UNPAIRED_EXPERT_TARGETS.isRefusal()).isTrue();
        assertThat(of("qwen3_moe").hint(List.of("gate_proj", "up_proj"))).isEmpty();
        assertThat(of("qwen3_moe").hint(List.of("down_proj"))).isEmpty();
        assertThat(of("llama").hint(List.of("up_proj"))).isEmpty();
    }

    @Test
    void aTargetMustSelectAModule() {
        assertThat(of("gpt2").findError("targets", List.of("c_attn", "mlp.c_proj")))
                .isEmpty();
        for (String target : List.of("q_proj", "proj", "wte", "lm_head")) {
            assertThat(of("gpt2").findError("targets", List.of("c_attn", target)))
                    .contains("Invalid targets: %s (must be among [c_attn, c_fc, c_proj])".formatted(target));
        }
    }
}
