package org.waggle.driver.run.memory.estimate;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.Paging;
import org.waggle.executor.engine.PrefillLimits;
import org.waggle.executor.engine.Teacher;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.Turn;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.learn.gradient.MicroBatches;
import org.waggle.executor.learn.gradient.PackedBatches;
import org.waggle.executor.learn.gradient.Pipeline;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.model.policy.DummyModel;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.rollout.sampler.ContinuousBatch;

/**
 * A model of real size on a GPU, the engine's calls for given lengths, and the bytes that the plan reserves for each.
 * workload.py compiles this file into the planner's package, and reads what the calls allocate from the emulator's log.
 */
public final class GpuWorkload implements AutoCloseable {
    private final ModelSpec spec;
    private final ComputeSettings settings;
    private final GpuMemory memory;
    private final WeightMemory weights;
    private final OpenPolicy open;
    private GradientAccumulator sum;

    /**
     * Opens a model with arbitrary weights.
     *
     * @param config the text of a config.json
     * @param loraRank rank of an adapter on all linear layers; 0 for full fine-tuning
     */
    public GpuWorkload(String config, int loraRank, Quantization quantization, ComputeSettings settings) {
        TextShape shape = ModelConfig.read(config, "config.json");
        ModelSpec plain = DummyModel.of(shape).spec();
        AdapterRecipe adapter =
                loraRank == 0 ? new AdapterRecipe.None() : new Lora(loraRank, loraRank, AdapterLayout.modules(shape));
        this.spec = QuantizedModels.spec(plain.with(adapter, plain.files()), quantization);
        this.settings = settings;
        this.memory = shape.gpuMemory(settings.precision());
        this.weights = new WeightMemory(
                new BaseModel(spec, "", OptionalInt.empty()), settings.precision(), settings.offload(), Device.GPU);
        this.open = ZeroWeights.open(spec, settings);
    }

    /** The gradient is allocated on first use, since a rollout of a divided model has no room for it. */
    private synchronized GradientAccumulator sum() {
        if (sum == null) {
            sum = open.policy().accumulator();
        }
        return sum;
    }

    private void freeGradient() {
        if (sum != null) {
            sum.close();
            sum = null;
        }
    }

    /** Makes a call that allocates nothing, so that the log has a row with the bytes that stay allocated. */
    public void rest() {
        sum().reset();
    }

    /** Returns the planned bytes of the weights on the GPU and of the gradient. */
    public double residentBytes() {
        return (double) spec.parameters() * Float.BYTES
                + weights.trained().stream()
                        .filter(MemoryPart::onGpu)
                        .mapToDouble(MemoryPart::bytes)
                        .sum();
    }

    /** Returns the planned bytes of training or scoring sequences of at most {@code longest} tokens. */
    public double trainingBytes(int microBatchTokens, int longest) {
        long tokens = memory.microBatchTokens(microBatchTokens, 1, longest);
        return memory.training(settings.activations(), tokens, settings.headChunkTokens())
                - memory.offloaded(settings.offload(), tokens)
                + weights.expanded();
    }

    /** Returns the planned bytes of {@link #decode}, including the KV cache. */
    public double decodingBytes(int slots, int prompt, int longest) {
        KvCache cache = leanCache(slots, longest);
        return cache.bytes() + memory.decoding(cache, prompt) + weights.expanded();
    }

    /** Returns the smallest cache that a plan gives these slots. */
    private KvCache leanCache(int slots, int longest) {
        return memory.cache(slots, longest, memory.cache(slots, longest, 0).leanMib(1));
    }

    /**
     * Returns the micro-batches of some groups.
     *
     * @param groups a line for each, with the length of its prompt and then those of its completions
     */
    public List<TokenBatch> microBatches(String groups, int microBatchTokens) {
        List<TrainingSequence> sequences = new ArrayList<>();
        for (String group : groups.lines().toList()) {
            int[] lengths =
                    Arrays.stream(group.split(" ")).mapToInt(Integer::parseInt).toArray();
            int[] prompt = new int[lengths[0]];
            // Equal prompts would be shared.
            prompt[0] = sequences.size() % spec.text().vocabulary();
            Arrays.stream(lengths)
                    .skip(1)
                    .forEach(n -> sequences.add(
                            new TrainingSequence(prompt, new int[n], new float[n], new float[n], new boolean[n])));
        }
        return PackedBatches.of(
                new MicroBatches(microBatchTokens, open.policy()::cost),
                sequences,
                spec.text().values());
    }

    /** Runs a forward and a backward pass. */
    public void train(TokenBatch batch) {
        sum().add(batch, 1, scores -> new TokenDerivatives(scores.logp(), scores.entropy(), scores.values()));
    }

    /**
     * Trains on as many copies of a batch as a divided model can have under way. None starts its backward pass before
     * all have arrived at the last GPU, which is when the others hold the most.
     *
     * @param other a reference or teacher, or null
     */
    public void trainTogether(TokenBatch batch, GpuWorkload other, boolean isTeacher) {
        int depth = Pipeline.depth(open.policy().parts());
        Phaser arrived = new Phaser(depth);
        Runnable pass = () -> {
            AtomicBoolean hasArrived = new AtomicBoolean();
            Turn turn = new Turn() {
                @Override
                public <R> R inOrder(Object station, Supplier<R> work) {
                    if (!hasArrived.getAndSet(true)) {
                        arrived.arriveAndAwaitAdvance();
                    }
                    return work.get();
                }
            };
            if (other != null && !isTeacher) {
                other.scoreOnly(batch);
            }
            TokenBatch own = isTeacher ? batch.withTeacher(new Teacher(other.open.policy(), 1)) : batch;
            sum().add(own.with(turn), 1, scores -> new TokenDerivatives(scores.logp(), scores.entropy(), scores.values(), scores.logp()));
        };
        sum();
        CompletableFuture.allOf(IntStream.range(0, depth)
                        .mapToObj(any -> CompletableFuture.runAsync(pass, work -> new Thread(work).start())
                                .whenComplete((none, failure) -> arrived.forceTermination()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    /** Scores a batch as a reference or a reward model does. */
    public void scoreOnly(TokenBatch batch) {
        open.policy().score(batch, 1);
    }

    /** Returns the planned bytes of {@link #scoreOnly}. */
    public double scoringBytes(int microBatchTokens, int longest) {
        return memory.scoring(memory.microBatchTokens(microBatchTokens, 1, longest), settings.headChunkTokens())
                + weights.expanded();
    }

    /** Scores a batch, and with an LM head computes the gradient norm of one sequence that has all scored tokens. */
    public void score(TokenBatch batch) {
        open.policy().score(batch, 1);
        if (spec.text().hasLmHead()) {
            open.policy().headGradientNorms(batch, new int[] {batch.scored()}, 1);
        }
    }

    /** Returns a session with a prompt in every slot. */
    public DecodingSession session(int slots, int prompt, int longest) {
        return session(slots, prompt, longest, leanCache(slots, longest).limit());
    }

    private DecodingSession session(int slots, int prompt, int longest, long limit) {
        DecodingSession session = open.policy().session(new DecodingSpec(open.tokenizer(), slots, longest, limit));
        seat(session, prompt);
        return session;
    }

    /** Samples a token for every slot that the cache has room for. */
    public void step(DecodingSession session, SamplingSettings sampling) {
        int[] ready = Paging.of(session).map(pages -> pages.ready(all(session))).orElse(all(session));
        session.step(ready, new float[ready.length], sampling);
    }

    /** Grows the KV cache to its full size, then refills and moves all slots, and samples with every filter. */
    public void decode(int slots, int prompt, int longest) {
        decode(slots, prompt, longest, leanCache(slots, longest).limit());
    }

    private void decode(int slots, int prompt, int longest, long limit) {
        try (DecodingSession session = session(slots, prompt, longest, limit)) {
            fillUp(session, longest - prompt - 1, longest);
            step(session, new SamplingSettings(1, 2, 0.1, 0.1, longest, longest, List.of()));
            session.fork(
                    all(session),
                    IntStream.range(0, slots).map(slot -> (slot + 1) % slots).toArray());
            seat(session, prompt);
        }
    }

    /** Samples completions of these lengths in groups of eight, with a KV cache for a number of tokens. */
    public BatchSizes sample(int slots, int cachedTokens, int promptTokens, String lengths) {
        long limit = cachedTokens * memory.cache().bytesPerToken();
        int longest = spec.text().maxPositions();
        try (DecodingSession session =
                open.policy().session(new DecodingSpec(open.tokenizer(), slots, longest, limit))) {
            BatchSizes sizes = new BatchSizes();
            ContinuousBatch batch = new ContinuousBatch(sizes.watching(session));
            String[] each = lengths.split(" ");
            for (int i = 0; i < each.length; i++) {
                int[] prompt = new int[promptTokens];
                prompt[0] = i / 8;
                var sequence = batch.open(prompt);
                SamplingSettings settings = new SamplingSettings(1, 0, 1, 0, Integer.parseInt(each[i]));
                sequence.next(new int[0], settings, new Seed(i), done -> sequence.close());
            }
            batch.run();
            return sizes;
        }
    }

    /** Frees the gradient during {@link #decode}. */
    public void decodeWithoutGradient(int slots, int prompt, int longest, int cacheMib) {
        freeGradient();
        decode(slots, prompt, longest, cacheMib * KvCache.MIB);
    }

    /** Appends to as many slots as the largest append has room for. */
    private static void fillUp(DecodingSession session, int tokens, int longest) {
        long most = PrefillLimits.maxAppendTokens(session.slots(), longest) / Math.max(1, tokens) + 1;
        int count = (int) Math.min(session.slots(), most);
        session.append(IntStream.range(0, count).toArray(), new int[count][tokens]);
    }

    private static void seat(DecodingSession session, int prompt) {
        // Prompts are computed one part at a time, so a third part would only repeat the second.
        int count = Math.min(session.slots(), 2 * PrefillLimits.rowsPerPart(Padding.prompt(prompt)));
        int[] rows = Arrays.stream(all(session)).map(slot -> slot % count).toArray();
        try (DecodingSession.Prefix prefix = session.prefill(Collections.nCopies(count, new int[prompt]))) {
            session.seat(prefix, rows, all(session));
        }
    }

    private static int[] all(DecodingSession session) {
        return IntStream.range(0, Paging.of(session).map(Paging::allSlots).orElse(session.slots())).toArray();
    }

    @Override
    public void close() {
        freeGradient();
        open.close();
    }
}
