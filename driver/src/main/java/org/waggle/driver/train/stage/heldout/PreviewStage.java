package org.waggle.driver.train.stage.heldout;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.GroupCodec;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AuxiliaryGeneration;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Evaluator;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.Batches;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.rollout.ContextLengthCheck;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.rollout.sampler.PlainSampler;

/** Completes the first held-out prompts greedily, for the report. It calls no reward, so it can't affect training. */
public final class PreviewStage {

    private static final int MAX_TOKENS = 128;

    /**
     * Size limit in bytes for the extra copy of the weights that decoding needs. It applies to runs whose memory plan
     * includes no generation. Above the limit, executors generate no previews.
     */
    private static final long UNPLANNED_BYTES = 2L << 30;

    private final RunContext context;
    private final ModelSpec model;

    /** Creates the stage for a run's first node. */
    public PreviewStage(RunContext context) {
        this.context = context;
        this.model = context.specs().get(0);
    }

    /** Returns one group of one completion for each prompt; none if the model cannot generate in this run. */
    public List<Group> run(int step, Policies policies) {
        Optional<SamplingSettings> settings = settings();
        List<RolloutRequest> requests = settings.map(this::requests).orElse(List.of());
        if (requests.isEmpty()) {
            return List.of();
        }
        RolloutWorker worker = new RolloutWorker(
                context.task(),
                Split.HELD_OUT,
                context.sampler(new Guarded<>(
                        "sampler of the preview",
                        new PlainSampler(settings.orElseThrow()),
                        context.engine().componentTimeoutSeconds())),
                context.seed(),
                context.seed().at("preview"),
                SlotPlanner.fixed(Math.min(prompts(), context.engine().slots())),
                RolloutWorker.ALL_TOKENS,
                null);
        context.describe("step %d · preview".formatted(step));
        List<ArrowBatch> batches =
                new HeldOutSampling(context).run(worker, requests, policies, RolloutStage.NO_NOTES, Transfers::collect);
        return Batches.rows(batches.iterator(), GroupCodec::decode).stream()
                .sorted(Comparator.comparing(Group::id))
                .toList();
    }

    private int prompts() {
        return model.modality().samplingDefaults().previews();
    }

    private Optional<SamplingSettings> settings() {
        Recipe recipe = context.recipe();
        Optional<SamplingSettings> own = Stream.concat(
                        recipe.phases().stream().flatMap(phase -> phase.sampling().stream()),
                        recipe.evaluators().values().stream().map(Evaluator::sampling))
                .findFirst();
        long copyBytes =
                model.shape().decodingMemory(context.engine().precision()).reorderedWeights();
        boolean canDecode = new AuxiliaryGeneration(recipe).evaluatesOnExecutors()
                && (own.isPresent() || copyBytes <= UNPLANNED_BYTES);
        if (model.isClassifier() || !(canDecode || new HeldOutSampling(context).usesServers())) {
            return Optional.empty();
        }
        int tokens = own.map(SamplingSettings::maxTokens)
                .orElse(model.modality().samplingDefaults().previewTokens());
        return Optional.of(new SamplingSettings(
                0,
                0,
                1,
                0,
                0,
                recipe.hasEnvironment() ? tokens : Math.min(tokens, MAX_TOKENS),
                own.map(SamplingSettings::stop).orElse(List.of())));
    }

    /**
     * Returns the preview requests. They are the same at every step, so that episodes before and after training start
     * alike.
     */
    private List<RolloutRequest> requests(SamplingSettings settings) {
        return IntStream.range(
                        0, (int) Math.min(prompts(), context.recipe().task().size(Split.HELD_OUT)))
                .filter(index -> fits(index, settings))
                .mapToObj(index -> new RolloutRequest(new GroupId(0, 0, index), index, 0, 1, 0))
                .toList();
    }

    /**
     * Returns whether a held-out prompt is valid and fits the context. Without an evaluator nothing has validated these
     * prompts, and an unusable prompt must not fail the run.
     */
    private boolean fits(int index, SamplingSettings settings) {
        try {
            Problem problem = context.task()
                    .call("held-out problem " + index, task -> task.problem(context.seed(), Split.HELD_OUT, index));
            return new ContextLengthCheck(model, settings).tokens(TokenizerCache.prompts(model), problem).length > 0;
        } catch (RunException e) {
            return false;
        }
    }
}
