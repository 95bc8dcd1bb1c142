package org.waggle.common.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class BlockTest {
    private static Block.Builder gateAndUp() {
        return new Block.Builder("0.")
                .rmsNorm("norm", 4)
                .linear("mlp.gate", 4, 8)
                .linear("mlp.up", 4, 6);
    }

    @Test
    void joiningGroupsTheMatricesAndKeepsTheOrderOfTheWeights() {
        Block separate = gateAndUp().linear("mlp.down", 8, 4).build();
        Block joined = gateAndUp().join(2).linear("mlp.down", 8, 4).build();

        assertThat(joined.weights()).isEqualTo(separate.weights());
        assertThat(separate.groups()).map(List::size).containsExactly(1, 1, 1, 1);
        assertThat(joined.groups()).map(List::size).containsExactly(1, 2, 1);
        assertThat(joined.activations()).isEqualTo(separate.activations() - 4);
        assertThat(joined.renamed("text."::concat).groups().get(1))
                .map(Weight::name)
                .containsExactly("text.0.mlp.gate.weight", "text.0.mlp.up.weight");
    }

    @Test
    void onlyLinearLayersOfOneModuleWithTheSameInputsCanBeJoined() {
        for (Block.Builder block : List.of(
                gateAndUp().linear("mlp.down", 8, 4),
                gateAndUp().linear("attention.query", 4, 4),
                gateAndUp().transposedLinear("mlp.third", 4, 4),
                gateAndUp().bias())) {
            assertThatThrownBy(() -> block.join(2))
                    .hasMessageContaining("must be linear layers of one module with the same inputs");
        }
        assertThatThrownBy(() -> gateAndUp().join(3)).hasMessageContaining("0.norm.weight");
        assertThatThrownBy(() -> gateAndUp().join(4)).hasMessageContaining("must be 2 or more declared weights");
    }

    @Test
    void aBiasOfAJoinedMatrixIsRefusedInsteadOfIgnored() {
        assertThatThrownBy(() -> gateAndUp().join(2).bias().build())
                .hasMessageContainingAll("0.mlp.up", "must have no biases, or biases that are joined");
    }

    @Test
    void biasesAreJoinedOnlyTogetherWithTheirMatrices() {
        UnaryOperator<Block.Builder> withBiases = block ->
                block.tensor("mlp.gate.bias", 8).tensor("mlp.up.bias", 8).join(2);

        assertThat(withBiases.apply(gateAndUp().join(2)).build().groups())
                .map(List::size)
                .containsExactly(1, 2, 2);
        assertThatThrownBy(() -> withBiases.apply(gateAndUp()).build()).hasMessageContaining("joined in the same way");
    }
}
