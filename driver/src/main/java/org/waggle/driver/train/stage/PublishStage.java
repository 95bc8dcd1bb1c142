package org.waggle.driver.train.stage;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.AuxiliaryGeneration;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.driver.spark.GatherRdd;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.rollout.vllm.Fleet;
import org.waggle.executor.rollout.vllm.Publication;
import org.waggle.executor.rollout.vllm.Publications;
import org.waggle.executor.rollout.vllm.VersionProbe;

/**
 * Writes a policy version for the inference servers, and scores the probe sequence that the servers are verified with.
 *
 * @param context of a run that has {@link RunContext#servers}
 */
public record PublishStage(RunContext context) {
    private static final int FIXED_PROBE_TOKENS = 32;

    /** Loads the current weights into the inference servers. No sampling may be in flight. */
    public Fleet serve(Policies policies) {
        Fleet fleet = context.servers().orElseThrow();
        fleet.loadCurrent(policies.weights().id(), () -> write(policies));
        return fleet;
    }

    /** Writes the adapter, or the full weights in the compute precision, in the layout of a checkpoint. */
    public Publication write(Policies policies) {
        Publications publications = context.servers().orElseThrow().publications();
        String name = publications.newName(policies.version());
        SerializableStorage files = new SerializableStorage(HadoopSettings.of(context.spark()));
        Path folder = publications.folder(name);
        // A critic goes into a subfolder: vLLM would load any other safetensors file beside the model's.
        new WeightsOutput(
                        files,
                        folder.getParent().toString(),
                        List.of(name),
                        WeightsOutput.Contents.COMPLETE,
                        context.precisions().get(0),
                        WeightFilesWriter.LARGEST_FILE_BYTES)
                .write(context.nodes(), context.shardLayout(), policies.weights());
        Writing writing = new Writing(PolicyGather.of(context, policies), files, folder.toString(), probePrompt());
        GatherRdd.Lanes oneTask = new GatherRdd.Lanes(1, 1, context.engine().shards());
        VersionProbe probe = Transfers.collect(context.inLanes(GatherRdd.of(
                        context.spark().parallelize(List.of(0), 1), 0, List.of(policies.weights()), oneTask, writing)))
                .get(0);
        return new Publication(policies.version(), name, probe, needsProcessedLogprobs());
    }

    /**
     * Returns whether the servers must report log-probabilities after temperature and token filters. Considers all
     * phases and evaluators, so that the first probe already detects an unsuitable server.
     */
    private boolean needsProcessedLogprobs() {
        Recipe recipe = context.recipe();
        Stream<SamplingSettings> evaluated = new AuxiliaryGeneration(recipe).evaluatesOnServers()
                ? recipe.evaluators().values().stream()
                        .map(Evaluator::sampling)
                        .filter(settings -> settings.temperature() > 0)
                : Stream.empty();
        return Stream.concat(recipe.phases().stream().flatMap(phase -> phase.sampling().stream()), evaluated)
                .anyMatch(settings -> settings.temperature() != 1 || settings.excludesTokens());
    }

    /**
     * Returns the prompt tokens used to verify the inference servers: the task's first prompt, or fixed tokens if the
     * task has no prompts, as in SFT on plain text.
     */
    public int[] probePrompt() {
        ModelSpec spec = context.specs().get(0);
        Optional<Problem> first = context.task(0)
                .call(
                        "problem 0",
                        task -> task.size(Split.TRAIN) == 0
                                ? Optional.empty()
                                : Optional.of(task.problem(context.seed(0), Split.TRAIN, 0)));
        return first.filter(problem -> !problem.prompt().isEmpty())
                .map(TokenizerCache.prompts(spec)::tokens)
                .orElseGet(() -> IntStream.range(
                                0, Math.min(FIXED_PROBE_TOKENS, spec.text().vocabulary()))
                        .toArray());
    }

    /** Adds the configuration to the written weights, and scores the probe. */
    private record Writing(PolicyGather gather, SerializableStorage files, String folder, int[] prompt)
            implements GatherRdd.LaneFunction<Integer, VersionProbe> {
        @Override
        public Iterator<VersionProbe> apply(
                int node, int lane, Iterator<Integer> work, List<Iterable<WeightShard>> weights) {
            ModelSpec spec = gather.nodes().value().specs().get(node);
            Storage storage = files.open();
            Path path = new Path(folder);
            ModelFolder.small(spec).forEach((name, bytes) -> {
                if (name.equals(ModelFolder.CONFIG) || name.equals(AdapterConfig.FILE)) {
                    storage.replace(new Path(path, name), bytes);
                }
            });
            VersionProbe probe = gather.use(node, weights.get(0), policy -> VersionProbe.of(policy.policy(), prompt));
            return List.of(probe).iterator();
        }
    }
}
