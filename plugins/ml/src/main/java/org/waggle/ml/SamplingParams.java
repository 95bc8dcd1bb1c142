package org.waggle.ml;

import java.util.List;
import java.util.Optional;
import org.apache.spark.ml.Model;
import org.apache.spark.ml.param.DoubleParam;
import org.apache.spark.ml.param.IntParam;
import org.apache.spark.ml.param.LongParam;
import org.apache.spark.ml.param.Param;
import org.apache.spark.ml.param.StringArrayParam;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.driver.spark.Versions;
import org.waggle.driver.table.RowSampling;

/** The params that control how a {@link PolicyModel} samples. */
public abstract sealed class SamplingParams extends Model<PolicyModel> permits ColumnParams {
    static final int MAX_TOKENS = CompletionLimits.USUAL_TOKENS;
    private static final long serialVersionUID = 1;

    private final String uid;
    private final Param<String> sampler;
    private final Param<String> reward;
    private final DoubleParam temperature;
    private final DoubleParam topP;
    private final IntParam topK;
    private final DoubleParam minP;
    private final IntParam maxTokens;
    private final StringArrayParam stop;
    private final LongParam seed;
    private final Param<String> seedCol;
    private final IntParam n;
    private final IntParam slots;
    private final Param<String> precision;
    private final Param<String> quantization;

    SamplingParams(String uid) {
        Versions.requireSupported();
        this.uid = uid;
        sampler = text("sampler", "sampler as YAML, such as best-of-n; empty for plain sampling");
        reward = text("reward", "reward that the sampler optimizes, as YAML; empty for none");
        temperature = new DoubleParam(this, "temperature", "sampling temperature; 0 is greedy decoding");
        topP = new DoubleParam(this, "topP", "nucleus sampling threshold; 1 disables it");
        topK = new IntParam(this, "topK", "samples from the k most likely tokens; 0 disables it");
        minP = new DoubleParam(this, "minP", "min-p sampling threshold; 0 disables it");
        maxTokens = new IntParam(this, "maxTokens", "maximum completion length in tokens");
        stop = new StringArrayParam(this, "stop", "stop strings; by default those of training");
        seed = new LongParam(this, "seed", "random seed");
        seedCol = text("seedCol", "column whose value is part of a row's seed; empty for none");
        n = new IntParam(this, "n", "completions of each row, each in a row of its own");
        slots = new IntParam(this, "slots", "sequences that a task decodes at once; 0 chooses them automatically");
        precision = text("precision", "float32 or bfloat16; empty for that of training, else float32");
        quantization = text("quantization", "nf4, fp4, none, or auto for that of training or of the folder");
        setDefault(seedCol, "");
        setDefault(n, 1);
        setDefault(slots, 0);
        setDefault(precision, "");
        setDefault(quantization, "auto");
        setDefault(sampler, "");
        setDefault(reward, "");
        setDefault(temperature, 0.0);
        setDefault(topP, 1.0);
        setDefault(topK, 0);
        setDefault(minP, 0.0);
        setDefault(maxTokens, MAX_TOKENS);
        setDefault(stop, new String[0]);
        setDefault(seed, 1L);
    }

    final Param<String> text(String name, String doc) {
        return StringParams.of(this, name, doc);
    }

    @Override
    public String uid() {
        return uid;
    }

    /**
     * A sampler, as inline YAML or a YAML file; empty for plain sampling. The sampling params fill in the sampler's
     * settings, with a default temperature of 1.
     */
    public Param<String> sampler() {
        return sampler;
    }

    /**
     * The reward that the sampler optimizes, as inline YAML or a YAML file. {@link PolicyModel#load} clears this param,
     * because a reward may run code.
     */
    public Param<String> reward() {
        return reward;
    }

    /** Sampling temperature; 0 is greedy decoding. */
    public DoubleParam temperature() {
        return temperature;
    }

    /** Nucleus sampling threshold; 1 disables it. */
    public DoubleParam topP() {
        return topP;
    }

    /** Samples from the k most likely tokens; 0 disables it. */
    public IntParam topK() {
        return topK;
    }

    /** Min-p sampling threshold; 0 disables it. */
    public DoubleParam minP() {
        return minP;
    }

    /**
     * Maximum completion length in tokens. The default is that of training, for a model that was trained on its own
     * samples. Otherwise it is 256, or half the context length if the context has at most 256 tokens, and for episodes
     * 1,024, capped at half the context length. A model that reasons gets 4,096, up to a quarter of its context.
     */
    public IntParam maxTokens() {
        return maxTokens;
    }

    /** Stop strings: a completion is cut before the first match. If this param is unset, those of training apply. */
    public StringArrayParam stop() {
        return stop;
    }

    /** Random seed. */
    public LongParam seed() {
        return seed;
    }

    /**
     * A column whose value is part of a row's seed, so that rows with the same prompt get independent samples; empty
     * for none.
     */
    public Param<String> seedCol() {
        return seedCol;
    }

    /**
     * Number of completions per input row, each in its own output row. If this param is set, a column ending in
     * {@code _sample} numbers them from 0. Above 1, the default temperature is 1.
     */
    public IntParam n() {
        return n;
    }

    /** Sequences that a task decodes at once. With 0, these are as many as fit a GPU, up to 256, or 64 on CPUs. */
    public IntParam slots() {
        return slots;
    }

    /** Compute dtype, float32 or bfloat16. If empty, the model's training dtype is used, or else float32. */
    public Param<String> precision() {
        return precision;
    }

    /** Quantization of the base model: nf4, fp4, none, or auto to follow the training run or the model folder. */
    public Param<String> quantization() {
        return quantization;
    }

    final RowSampling draws() {
        RowSampling draws =
                new RowSampling((Long) getOrDefault(seed), getOrDefault(seedCol), (Integer) getOrDefault(n), isSet(n));
        return isSet(maxTokens) ? draws : draws.withDefaultLimit();
    }

    final boolean hasSampler() {
        if (getOrDefault(sampler).isEmpty() && !getOrDefault(reward).isEmpty()) {
            throw RunException.input("Missing value: sampler (a reward needs one, such as best-of-n)");
        }
        return !getOrDefault(sampler).isEmpty();
    }

    /**
     * Returns the settings that the params give.
     *
     * @param trained the defaults of the length and the stop strings, if any
     * @param usualTokens the default length otherwise
     */
    final SamplingSettings sampling(Optional<CompletionLimits> trained, int usualTokens, List<String> usualStop) {
        return new SamplingSettings(
                (hasSampler() || draws().samples() > 1) && !isSet(temperature) ? 1 : (Double) getOrDefault(temperature),
                (Integer) getOrDefault(topK),
                (Double) getOrDefault(topP),
                (Double) getOrDefault(minP),
                0,
                isSet(maxTokens)
                        ? (Integer) getOrDefault(maxTokens)
                        : trained.map(CompletionLimits::maxTokens).orElse(usualTokens),
                isSet(stop)
                        ? List.of(getOrDefault(stop))
                        : trained.map(CompletionLimits::stop)
                                .filter(own -> !own.isEmpty())
                                .orElse(usualStop));
    }
}
