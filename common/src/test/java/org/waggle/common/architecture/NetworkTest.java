package org.waggle.common.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class NetworkTest {
    private static final Head HEAD = new Head.LanguageModel("lm_head", 1, 0);
    private static final Attention ATTENTION = new Attention(2, 1, 4);
    private static final String REFUSAL =
            "Invalid standard layer: 1 (must have attention, and weights of the same shapes as layer 0)";

    @Test
    void standardLayersMayDifferInTheirWindows() {
        Network.Builder network = withOneStandardLayer();
        network.layer("1.").attention(ATTENTION.withWindow(3)).linear("up", 8, 16);
        assertThat(network.build(HEAD).hasStandardLayers()).isTrue();
    }

    @Test
    void aStandardLayerOfAnotherSizeIsRefused() {
        Network.Builder network = withOneStandardLayer();
        network.layer("1.").attention(ATTENTION).linear("up", 8, 32);
        assertThatThrownBy(() -> network.build(HEAD)).hasMessage(REFUSAL);
    }

    @Test
    void aStandardLayerWithoutAttentionIsRefused() {
        Network.Builder network = withOneStandardLayer();
        network.layer("1.").linear("up", 8, 16);
        assertThatThrownBy(() -> network.build(HEAD)).hasMessage(REFUSAL);
    }

    private static Network.Builder withOneStandardLayer() {
        Network.Builder network = Network.builder(new Script("tiny", "# Never compiled.", Map.of()), 10, 8, 16)
                .standardLayers();
        network.layer("0.").attention(ATTENTION).linear("up", 8, 16);
        return network;
    }
}
