package org.waggle.common.recipe;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** Checkpoint frequency and retention. The last step of each phase is always saved. */
@Doc("Checkpoint frequency and retention.")
public record CheckpointRecipe(
        @Default("50")
        @Doc(
                "Checkpoint interval in steps, or as a fraction of the phase if below 1. The last step of a phase is always saved.")
        Interval every,

        @Default("1") @Doc("Number of most recent checkpoints to keep.")
        int keepLast,

        @Auto(Choice.BEST)
        @Doc(
                "Also keeps the checkpoint with the best value of this metric among the evaluated steps. Name an evaluation metric without"
                        + " eval/, such as loss or held-out/pass@1,"
                        + " or a step metric after train/, such as train/reward/mean. Empty leaves it to result, which takes the validation loss.")
        String best,

        @Default("auto")
        @Doc("Direction in which that metric improves; auto is lower for loss and train/loss, else higher.")
        Criterion.Better better,

        @Default("auto")
        @Doc(
                "The checkpoint that stands for the run in export, generate, evaluate and the fitted model. With auto, a"
                        + " supervised phase yields its best checkpoint, to later phases too, and any other its last, unless"
                        + " that is clearly worse than the best; a run whose result is clearly worse than the starting model fails.")
        Result result,

        @Default("0")
        @Doc("Number of most recent steps to keep in rollouts/; 0 keeps all. Older ones are deleted at each"
                + " checkpoint.")
        int keepRollouts)
        implements Serializable {
    /** The checkpoint that is used as a run's result. */
    public enum Result {
        /**
         * The best checkpoint of the last phase, if that is supervised and evaluates; else the latest, unless that is
         * clearly worse than the best. Earlier phases {@linkplain #handsOnBest hand on} theirs in the same way.
         */
        AUTO,
        /** The latest checkpoint. */
        LAST,
        /** The checkpoint with the best value of the metric {@code checkpoints.best}. */
        BEST
    }

    public CheckpointRecipe {
        Check.that(!every.equals(Interval.of(0)), "every", every, "must be > 0, pass or never");
        Check.that(keepLast >= 1, "keep-last", keepLast, "must be >= 1");
        Check.that(keepRollouts >= 0, "keep-rollouts", keepRollouts, "must be >= 0");
    }

    /** Returns the criterion that selects the best checkpoint. */
    public Criterion criterion() {
        return best.isEmpty() && result == Result.AUTO
                ? new Criterion("loss", Criterion.Better.AUTO)
                : new Criterion(best, better);
    }

    /**
     * Returns whether a run that ends with this phase always yields its best checkpoint, provided that it evaluates.
     */
    public boolean yieldsBestAfter(PhaseRecipe last) {
        return result == Result.BEST
                || (result == Result.AUTO && !last.signals().contains(TrainingSignal.REWARDS));
    }

    /**
     * Returns whether later phases use this phase's best checkpoint, as a run that began from its result would. A phase
     * that trains on rollouts has no validation loss, and one whose optimizer goes on has not ended the training.
     */
    public boolean handsOnBest(PhaseRecipe phase, Recipe run) {
        List<PhaseRecipe> phases = run.phases();
        int next = phases.indexOf(phase) + 1;
        return result == Result.AUTO
                && next < phases.size()
                && yieldsBestAfter(phase)
                && phase.sampling().isEmpty()
                && !phase.validationMetrics(run).isEmpty()
                && (phases.get(next).optimizer().moments() == OptimizerRecipe.Moments.FRESH
                        || !phases.get(next).model().equals(phase.model()));
    }

    /** Returns a copy that does without the metric {@code best}. */
    CheckpointRecipe withoutBest() {
        return new CheckpointRecipe(
                every, keepLast, "", better, result == Result.AUTO ? result : Result.LAST, keepRollouts);
    }
}
