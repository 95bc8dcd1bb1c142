package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.driver.train.phase.Reinforcement;
import org.waggle.executor.engine.ModelPart;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.prompt.task.RowTask;

/** Describes how a gradient lane divides a trained model among its GPUs. */
public record LaneDivision(MemoryPlan plan) {

    /** Returns one sentence; none if the model is not divided. */
    public List<String> lines() {
        if (!plan.place().isDivided()) {
            return List.of();
        }
        TextShape shape = plan.planned().spec().text();
        List<ModelPart> parts = ModelPart.of(shape, plan.place().span());
        return List.of("each lane divides %s among %d GPUs (%s), which are idle for about %.0f%% of a gradient"
                .formatted(
                        plan.planned().spec().name(),
                        plan.place().span(),
                        parts.stream().map(LaneDivision::content).collect(Collectors.joining("; ")),
                        100 * idleShare(shape, parts)));
    }

    private static String content(ModelPart part) {
        int last = part.firstLayer() + part.layers() - 1;
        return Stream.of(
                        part.firstStage() == 0 ? "embeddings" : "",
                        part.layers() == 1 ? "layer " + last : "",
                        part.layers() > 1 ? "layers %d-%d".formatted(part.firstLayer(), last) : "",
                        part.isLast() ? "head" : "")
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(", "));
    }

    /**
     * With m micro-batches of the longest sequences, the first needs the time of all parts, and each further one that
     * of the slowest part (GPipe, arXiv:1811.06965). A part's time is taken to be proportional to its matrices.
     */
    private double idleShare(TextShape shape, List<ModelPart> parts) {
        List<Long> work = parts.stream().map(part -> work(shape, part)).toList();
        double all = (double) work.stream().mapToLong(Long::longValue).sum();
        double slowest = (double) work.stream().mapToLong(Long::longValue).max().orElseThrow();
        double batches = plan.recipe().phases().stream()
                .mapToDouble(this::microBatches)
                .min()
                .orElse(1);
        return 1 - batches * all / (plan.place().span() * (all + (batches - 1) * slowest));
    }

    private static long work(TextShape shape, ModelPart part) {
        long head = part.isLast() && shape.hasLmHead() ? (long) shape.vocabulary() * shape.hidden() : 0;
        return head
                + part.layout().parameters().stream()
                        .filter(Parameter::isLinear)
                        .mapToLong(Parameter::size)
                        .sum();
    }

    /** Returns the micro-batches of one lane in one update. */
    private double microBatches(PhaseRecipe phase) {
        int sequences =
                Math.max(phase.completionsPerStep(), phase.problemsPerStep() * MemoryPlan.sequencesPerItem(phase));
        int updates = phase instanceof Reinforcement sampled ? sampled.miniBatches() : phase.updatesPerStep();
        double perUpdate = (double) sequences / updates / plan.engine().lanes();
        int longest = Math.max(1, plan.longestTrained(phase, RowTask::plannedTokens));
        return Math.ceil(perUpdate / Math.max(1, plan.engine().microBatchTokens() / longest));
    }
}
