package org.waggle.executor.model.selftest;

import org.waggle.common.data.Precision;

/** What the self-test compares. The float32 tolerances allow for TF32. */
enum Stage {
    /** Largest error of a decoded token's log-probability, in nats. */
    DECODE("decode", 0.02, 0.15),
    /**
     * Largest distance between the uniform random number that sampled a token and that token's interval in the
     * reference model's cumulative distribution.
     */
    SAMPLING("sampling", 0.005, 0.03),
    /** Largest error of a training token's log-probability or entropy, in nats. */
    FORWARD("forward pass", 0.02, 0.15),
    /** Largest relative error of a parameter's gradient, in the Euclidean norm. */
    BACKWARD("backward pass", 0.02, 0.15),
    /** Largest relative error of the squared gradient norm, the weight change and the moments; always float32. */
    UPDATE("update", 1e-3, 1e-3);

    private final String label;
    private final double float32;
    private final double bfloat16;

    Stage(String label, double float32, double bfloat16) {
        this.label = label;
        this.float32 = float32;
        this.bfloat16 = bfloat16;
    }

    String label() {
        return label;
    }

    double tolerance(Precision precision) {
        return precision == Precision.FLOAT32 ? float32 : bfloat16;
    }
}
