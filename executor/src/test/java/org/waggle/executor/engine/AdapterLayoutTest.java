package org.waggle.executor.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.model.architecture.LlamaConfig;

class AdapterLayoutTest {
    private static final TextShape SHAPE = new LlamaConfig(10, 8, 12, 1, 2, 1, 4, 16, 10_000, 1e-5, true).shape();

    @Test
    void everyTargetHasTwoFactorsInTheOrderOfTheModel() {
        AdapterLayout layout = AdapterLayout.of(SHAPE, new Lora(2, 4, List.of("v_proj", "down_proj")));
        String attention = "base_model.model.model.layers.0.self_attn.v_proj.";
        String feed = "base_model.model.model.layers.0.mlp.down_proj.";
        // v_proj is [4, 8], down_proj [8, 12].
        assertThat(layout.parameters())
                .containsExactly(
                        new ParameterLayout.Parameter(attention + "lora_A.weight", List.of(2, 8), 0, Role.OTHER),
                        new ParameterLayout.Parameter(attention + "lora_B.weight", List.of(4, 2), 16, Role.OTHER),
                        new ParameterLayout.Parameter(feed + "lora_A.weight", List.of(2, 12), 24, Role.OTHER),
                        new ParameterLayout.Parameter(feed + "lora_B.weight", List.of(8, 2), 48, Role.OTHER));
        assertThat(layout.size()).isEqualTo(64);
    }

    @Test
    void badShapesAreRefused() {
        assertThatThrownBy(() -> new Lora(0, 1, List.of("q_proj"))).hasMessage("Invalid rank: 0 (must be >= 1)");
        assertThatThrownBy(() -> new Lora(1, 0, List.of("q_proj"))).hasMessage("Invalid alpha: 0.0 (must be > 0)");
        assertThatThrownBy(() -> new Lora(1, 1, List.of()))
                .hasMessage("Invalid targets: [] (must name at least one target module)");
    }
}
