package org.waggle.driver.run.memory.inference;

import org.waggle.common.data.Precision;

/** The settings that save memory in each interface for inference. A recipe's are in {@code Remedy}. */
public enum MemoryAdvice {
    /** A command that generates text. */
    GENERATING_COMMAND("lower --slots or --max-tokens, or ", "pass --%s %s"),
    /** A command that generates with a diffusion model, which cannot be quantized. */
    MEDIA_COMMAND("lower --slots, or ", "pass --%s %s"),
    /** A command that computes log-probabilities. */
    SCORING_COMMAND("shorten the texts, or ", "pass --%s %s"),
    /** Generation on a DataFrame. These names are the same in Python's {@code transform} and in Spark ML. */
    GENERATING_TABLE("lower slots, or ", "set %s=\"%s\""),
    /** Log-probabilities on a DataFrame. */
    SCORING_TABLE("shorten the texts, or ", "set %s=\"%s\"");

    private final String smallerBatch;
    private final String setting;

    MemoryAdvice(String smallerBatch, String setting) {
        this.smallerBatch = smallerBatch;
        this.setting = setting;
    }

    /** Returns the advice for running out of memory. */
    String forWork(Precision precision) {
        return smallerBatch + forWeights(precision);
    }

    /** Returns the advice for weights that do not fit. */
    String forWeights(Precision precision) {
        if (precision == Precision.FLOAT32) {
            return setting.formatted("precision", "bfloat16");
        }
        return this == MEDIA_COMMAND ? "use a GPU with more memory" : setting.formatted("quantization", "nf4");
    }
}
