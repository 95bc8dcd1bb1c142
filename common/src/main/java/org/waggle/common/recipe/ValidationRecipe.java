package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** How a run evaluates on held-out examples, and which phases compute their loss on them. */
@Doc(
        "How a run evaluates, and the validation loss of sft, pairs and labelled phases and of distillation, logged as eval/loss at each evaluation.")
public record ValidationRecipe(
        @Default("datasets")
        @Doc("When to compute it: for datasets and tables, always (also for generated tasks), or never.")
        Scope loss,

        @Default("512") @Doc("Number of held-out examples to evaluate, from the start of the set; 0 for all.")
        int examples,

        @Default("0")
        @Doc(
                "Number of a dataset's held-out examples to evaluate at the end of a phase; 0 for all. If that is more than examples, the result is logged as eval/final/loss.")
        int finalExamples,

        @Default("8")
        @Doc(
                "Examples per batch. As in transformers, the loss is the mean of the batches' losses, weighted by their sizes.")
        int batchSize,

        @Default("examples")
        @Doc("How the other metrics are averaged: over all examples or their tokens, or over batches, as in TRL.")
        Average average,

        @Default("auto")
        @Doc(
                "Whether to evaluate before the first update. With auto, a run does so if it trains and has other evaluations.")
        Initial beforeTraining,

        @Default("0.5")
        @Doc(
                "Stops a rewarded phase before its first update, and an evaluation outside a run, if more than this share of the"
                        + " completions is cut off inside their reasoning, or before an answer that a reward could judge. If max-tokens is stated, the default is 1, which never stops.")
        double maxCutReasoning)
        implements Serializable {

    /** When to compute a validation loss: only for datasets and tables, also for generated tasks, or never. */
    public enum Scope {
        DATASETS,
        ALWAYS,
        NEVER
    }

    /** Whether metrics other than the loss are averaged over examples or over batches. */
    public enum Average {
        EXAMPLES,
        BATCHES
    }

    /** Whether the model is evaluated before its first update. */
    public enum Initial {
        AUTO,
        ALWAYS,
        NEVER
    }

    public ValidationRecipe {
        Check.that(examples >= 0, "examples", examples, "must be >= 0");
        Check.that(
                examples > 0 || loss != Scope.ALWAYS,
                "examples",
                examples,
                "must be >= 1 with loss: always, because a generated task may never end");
        Check.that(finalExamples >= 0, "final-examples", finalExamples, "must be >= 0");
        Check.that(batchSize >= 1, "batch-size", batchSize, "must be >= 1");
        Check.that(
                maxCutReasoning >= 0 && maxCutReasoning <= 1,
                "max-cut-reasoning",
                maxCutReasoning,
                "must be in [0, 1]");
    }

    /** Returns how many of the held-out examples each evaluation uses. */
    public long examplesOf(long heldOut) {
        return examples == 0 ? heldOut : Math.min(examples, heldOut);
    }

    /** Returns how many of a dataset's held-out examples are evaluated at the end of a phase. */
    public long finalExamplesOf(long heldOut) {
        return finalExamples == 0 ? heldOut : Math.min(finalExamples, heldOut);
    }
}
