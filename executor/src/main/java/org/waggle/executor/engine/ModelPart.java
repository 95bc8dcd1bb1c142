package org.waggle.executor.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * What one GPU holds of a model that a lane divides among its GPUs (docs/internals/decisions/models.md). A forward pass
 * has stages: 0 is {@code embed}, then come the layers, and last {@code finish} with the heads. On one device, a model
 * is its only part.
 *
 * @param gpu index among the lane's GPUs
 * @param firstStage the first of its consecutive stages
 * @param endStage the stage after its last
 * @param isLast whether it has {@code finish} and the heads
 * @param layout the parameters that its stages may read
 */
public record ModelPart(int gpu, int firstStage, int endStage, boolean isLast, ParameterLayout layout) {

    /**
     * Divides a model so that the GPUs hold about equally many parameters. The first GPU gets the first stage and the
     * last GPU the last. A GPU between them that would get no stage has no part.
     */
    public static List<ModelPart> of(TextShape shape, int gpus) {
        ParameterLayout whole = shape.layout();
        Stages stages = new Stages(shape);
        int[] gpuOf = balanced(stages.sizes(whole), gpus);
        List<ModelPart> parts = new ArrayList<>();
        int first = 0;
        for (int end = 1; end <= gpuOf.length; end++) {
            if (end == gpuOf.length || gpuOf[end] != gpuOf[first]) {
                int gpu = gpuOf[first];
                ParameterLayout own = whole.select(group -> stages.isRead(group.get(0), stage -> gpuOf[stage] == gpu));
                parts.add(new ModelPart(gpu, first, end, end == gpuOf.length, own));
                first = end;
            }
        }
        return List.copyOf(parts);
    }

    /** Gives each stage to the GPU in whose equal share of all parameters its middle lies. */
    private static int[] balanced(long[] sizes, int gpus) {
        double total = (double) LongStream.of(sizes).sum();
        int[] gpuOf = new int[sizes.length];
        long before = sizes[0];
        for (int stage = 1; stage < sizes.length; stage++) {
            gpuOf[stage] = Math.min(gpus - 1, (int) (gpus * (before + sizes[stage] / 2.0) / total));
            before += sizes[stage];
        }
        gpuOf[sizes.length - 1] = gpus - 1;
        return gpuOf;
    }

    /** Returns the index of its first layer. */
    public int firstLayer() {
        return Math.max(0, firstStage - 1);
    }

    /** Returns the number of its layers. */
    public int layers() {
        return endStage - (isLast ? 2 : 1) - firstLayer();
    }

    /** Knows which stages read a parameter. */
    private static final class Stages {
        private final Map<String, Integer> ofLayers = new HashMap<>();
        private final Optional<String> tiedHead;
        private final int vocabulary;
        private final int last;

        Stages(TextShape shape) {
            List<Block> layers = shape.network().layers();
            IntStream.range(0, layers.size())
                    .forEach(i -> layers.get(i).weights().forEach(weight -> ofLayers.put(weight.name(), i + 1)));
            this.tiedHead = shape.tiedHead();
            this.vocabulary = shape.vocabulary();
            this.last = layers.size() + 1;
        }

        /** Returns the stages; none for the small outer weights, which any stage may read. */
        private List<Integer> readers(Parameter parameter) {
            Integer layer = ofLayers.get(parameter.name());
            if (layer != null) {
                return List.of(layer);
            }
            if (parameter.role() == Role.LM_HEAD || parameter.isValueHead()) {
                return List.of(last);
            }
            if (tiedHead.equals(Optional.of(parameter.name()))) {
                return List.of(0, last);
            }
            return parameter.role() == Role.EMBEDDING && parameter.rows() == vocabulary ? List.of(0) : List.of();
        }

        boolean isRead(Parameter parameter, IntPredicate isOwn) {
            List<Integer> readers = readers(parameter);
            return readers.isEmpty() || readers.stream().anyMatch(isOwn::test);
        }

        long[] sizes(ParameterLayout layout) {
            long[] sizes = new long[last + 1];
            layout.parameters().forEach(each -> readers(each).forEach(stage -> sizes[stage] += each.size()));
            return sizes;
        }
    }
}
