package org.waggle.explore.nap;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** The sizes of {@link NeuralProcess}. */
@Doc("The transformer neural process.")
public record ModelSettings(
        @Default("64") @Doc("Embedding size.") int width,
        @Default("2") @Doc("Number of layers.") int layers,
        @Default("4") @Doc("Attention heads.") int heads,

        @Default("32") @Doc("Buckets of the predictive distribution.")
        int buckets)
        implements Serializable {
    public ModelSettings {
        Check.that(width >= 1, "width", width, "must be >= 1");
        Check.that(layers >= 1, "layers", layers, "must be >= 1");
        Check.that(heads >= 1 && width % heads == 0, "heads", heads, "must be a divisor of width, " + width);
        Check.that(buckets >= 2, "buckets", buckets, "must be >= 2");
    }
}
