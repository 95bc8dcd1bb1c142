package org.waggle.executor.engine.network;

import java.util.List;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.executor.engine.TextShape;

/** Shrinks a network for {@link TextShape#probe}: a small vocabulary, and layers up to the first with attention. */
final class NetworkProbe {
    private static final int MAX_VOCABULARY = 8_192;
    private static final int MIN_POSITIONS = 64;

    private NetworkProbe() {}

    static Network of(Network network) {
        int vocabulary = Math.min(MAX_VOCABULARY, network.vocabulary());
        int positions = Math.max(MIN_POSITIONS, network.maxPositions());
        Block outer = network.outer();
        List<Weight> weights = outer.weights().stream()
                .map(weight -> resized(weight, network, vocabulary, positions))
                .toList();
        long recurrent = network.layers().stream()
                .takeWhile(layer -> layer.attention() == null)
                .count();
        return new Network(
                network.script(),
                vocabulary,
                network.hidden(),
                positions,
                new Block(weights, outer.settings(), null, null, outer.state(), outer.activations(), outer.joined()),
                network.layers().stream()
                        .limit(recurrent + 1)
                        .map(ProbeLayer::of)
                        .toList(),
                network.head(),
                network.aliases());
    }

    private static Weight resized(Weight weight, Network network, int vocabulary, int positions) {
        if (weight.role() != Role.EMBEDDING) {
            return weight;
        }
        int rows = weight.shape().get(0);
        int resized = rows == network.vocabulary() ? vocabulary : rows + positions - network.maxPositions();
        return new Weight(weight.name(), List.of(resized, weight.shape().get(1)), weight.role());
    }
}
