package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** The rule of transformers' {@code EarlyStoppingCallback}, for one phase. */
@Doc("Ends a phase when a metric stops improving. The run continues with the next phase, if there is one.")
public record EarlyStopping(
        @Default("0") @Doc("Consecutive evaluations without improvement that end the phase; 0 disables early stopping.")
        int patience,

        @Default("0") @Doc("An improvement must exceed the phase's best value so far by more than this.")
        double threshold,

        @Default("''")
        @Doc("The metric, named as in checkpoints.best. Empty uses checkpoints.best and checkpoints.better.")
        String metric,

        @Default("auto")
        @Doc("Direction in which that metric improves; auto is lower for loss and train/loss, else higher.")
        Criterion.Better better)
        implements Serializable {
    /** Never ends a phase. */
    public static final EarlyStopping NONE = new EarlyStopping(0, 0, "", Criterion.Better.AUTO);

    /** {@link #NONE} as YAML. */
    public static final String DEFAULT_KEYS = "{patience: 0, threshold: 0, metric: '', better: auto}";

    public EarlyStopping {
        Check.that(patience >= 0, "patience", patience, "must be >= 0");
        Check.that(threshold >= 0, "threshold", threshold, "must be >= 0");
        Check.that(
                !metric.isEmpty() || better == Criterion.Better.AUTO,
                "better",
                Names.of(better),
                "must come with metric; or set checkpoints.better");
    }

    /** Returns the metric that early stopping monitors; by default, the metric that selects the best checkpoint. */
    public Criterion criterion(CheckpointRecipe checkpoints) {
        return metric.isEmpty() ? checkpoints.criterion() : new Criterion(metric, better);
    }
}
