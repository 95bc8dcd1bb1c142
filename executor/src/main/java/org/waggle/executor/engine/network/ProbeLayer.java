package org.waggle.executor.engine.network;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;

/**
 * Narrows a layer's gated MLPs for {@link NetworkProbe}. They hold most of its weights, which can be gigabytes of
 * experts, and the scripts accept any inner width.
 */
final class ProbeLayer {
    private static final int TOTAL_WIDTH = 4_096;
    private static final int MIN_WIDTH = 32;
    private static final Set<Role> LINEAR = Set.of(Role.LINEAR, Role.STACKED_LINEAR);

    private ProbeLayer() {}

    static Block of(Block layer) {
        Map<String, Set<Weight>> modules =
                layer.weights().stream().collect(Collectors.groupingBy(Weight::parent, Collectors.toSet()));
        List<Weight> downs = layer.weights().stream()
                .filter(weight ->
                        LINEAR.contains(weight.role()) && weight.name().endsWith(".down_proj.weight"))
                .filter(down -> mlp(down, down.shape().get(1)).containsAll(modules.get(down.parent())))
                .toList();
        Map<String, Weight> narrowed = new HashMap<>();
        for (Weight down : downs) {
            int width = width(downs.size());
            mlp(down, Math.min(width, down.shape().get(1))).forEach(weight -> narrowed.put(weight.name(), weight));
        }
        narrowedStacks(layer).forEach(weight -> narrowed.put(weight.name(), weight));
        List<Weight> weights = layer.weights().stream()
                .map(weight -> narrowed.getOrDefault(weight.name(), weight))
                .toList();
        return new Block(
                weights,
                layer.settings(),
                layer.attention(),
                layer.rotary(),
                layer.state(),
                layer.activations(),
                layer.joined());
    }

    private static int width(int mlps) {
        return Math.max(MIN_WIDTH, Integer.highestOneBit(TOTAL_WIDTH / mlps));
    }

    /** Returns the weights of transposed experts that depend on the inner width, narrowed. */
    private static Stream<Weight> narrowedStacks(Block layer) {
        List<Weight> downs = layer.weights().stream()
                .filter(weight -> weight.role() == Role.STACKED_TRANSPOSED_LINEAR)
                .filter(weight -> weight.name().endsWith(".down_proj.weight"))
                .toList();
        return downs.stream().flatMap(down -> {
            int width = Math.min(width(downs.size()), down.shape().get(0));
            int hidden = down.shape().get(1);
            return Stream.of(
                    new Weight(down.parent() + "gate_up_proj.weight", List.of(hidden, 2 * width), down.role()),
                    new Weight(down.parent() + "gate_up_proj.bias", List.of(2 * width), Role.OTHER),
                    new Weight(down.name(), List.of(width, hidden), down.role()));
        });
    }

    /** Returns the weights that the MLP of a down projection may have, resized to the given inner width. */
    private static Set<Weight> mlp(Weight down, int width) {
        int hidden = down.shape().get(0);
        return Set.of(
                new Weight(down.parent() + "gate_proj.weight", List.of(width, hidden), down.role()),
                new Weight(down.parent() + "up_proj.weight", List.of(width, hidden), down.role()),
                new Weight(down.parent() + "gate_up_proj.weight", List.of(2 * width, hidden), down.role()),
                new Weight(down.name(), List.of(hidden, width), down.role()));
    }
}
