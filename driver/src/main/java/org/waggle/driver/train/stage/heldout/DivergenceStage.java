package org.waggle.driver.train.stage.heldout;

import com.google.common.collect.Lists;
import java.io.Serializable;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.GroupCodec;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Split;
import org.waggle.common.data.StopReason;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.ValidationRecipe;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.executor.learn.gradient.TeacherComparison;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.rollout.inference.ReferenceModel;
import org.waggle.executor.rollout.sampler.PlainSampler;

/**
 * Computes the validation loss of a phase that distills: the divergence per token from the teacher, on one completion
 * of each held-out prompt. The completions are sampled with the phase's settings, and with the same random numbers at
 * every step.
 */
public record DivergenceStage(RunContext context, PhaseRecipe phase, Policies policies) {
    private static final String LOSS = "loss";
    private static final String ENTROPY = "entropy";
    private static final String LENGTH = "completions/mean_length";
    private static final String CLIPPED = "completions/clipped_ratio";

    /** The names of the metrics. */
    public static final Set<String> METRICS = Set.of(LOSS, ENTROPY, LENGTH, CLIPPED);

    /** The sums over one completion's sampled tokens. */
    private record Measured(GroupId id, double divergence, double entropy, int tokens, boolean isTruncated)
            implements Serializable {
        static Measured of(Group group) {
            Completion own = group.completions().get(0);
            return new Measured(
                    group.id(),
                    TeacherComparison.divergence(own),
                    TeacherComparison.entropy(own),
                    own.sampledLength(),
                    own.stop() == StopReason.LENGTH);
        }
    }

    /** Evaluates the first {@code examples} held-out prompts of a task, and returns the {@link #METRICS}, [nodes]. */
    public List<SortedMap<String, Measurement>> run(Task task, long examples) {
        HeldOutSampling sampling = new HeldOutSampling(context);
        List<RolloutRequest> requests = sampling.requests(1, examples, 1);
        List<Measured> all = sampling.run(worker(task), requests, policies, comparison(), DivergenceStage::collect);
        return context.each(node -> means(all.stream()
                .filter(each -> each.id().node() == node && each.tokens() > 0)
                .toList()));
    }

    private RolloutWorker worker(Task task) {
        Sampler sampler = new PlainSampler(phase.sampling().orElseThrow());
        return new RolloutWorker(
                context.task().with(task),
                Split.HELD_OUT,
                context.sampler(context.guarded("sampler", sampler, phase)),
                context.seed(),
                context.seed().at("validation"),
                SlotPlanner.fixed(context.engine()),
                context.sampledVocabulary(phase),
                null);
    }

    private RolloutStage.Notes comparison() {
        ReferenceModel teacher =
                ReferenceModel.of(phase.reference(), context.engine()).orElseThrow();
        double beta = phase.divergence().orElseThrow().beta();
        int tokens = context.engine().microBatchTokens();
        return (policy, groups) ->
                teacher.use(policy.spec(), model -> new TeacherComparison(model, beta, tokens).addedTo(policy, groups));
    }

    private static List<Measured> collect(JavaRDD<ArrowBatch> groups) {
        JavaRDD<Measured> measured = groups.flatMap(
                batch -> GroupCodec.decode(batch).stream().map(Measured::of).iterator());
        return Transfers.collectSorted(measured, Comparator.comparing(Measured::id));
    }

    /** Averages in batches as the other phases' validation does, so that the loss is that of TRL's evaluation. */
    private SortedMap<String, Measurement> means(List<Measured> completions) {
        ValidationRecipe settings = context.recipe().validation();
        boolean overBatches = settings.average() == ValidationRecipe.Average.BATCHES;
        BatchMeans means = new BatchMeans();
        for (List<Measured> batch : Lists.partition(completions, settings.batchSize())) {
            double size = batch.size();
            double tokens = batch.stream().mapToInt(Measured::tokens).sum();
            means.addLoss(
                    batch.get(0).id().ordinal(),
                    batch.stream().mapToDouble(Measured::divergence).sum() / tokens,
                    size);
            means.add(ENTROPY, batch.stream().mapToDouble(Measured::entropy).sum() / tokens, overBatches ? 1 : tokens);
            means.add(LENGTH, tokens / size, overBatches ? 1 : size);
            means.add(CLIPPED, batch.stream().filter(Measured::isTruncated).count() / size, overBatches ? 1 : size);
        }
        return means.measurements();
    }
}
