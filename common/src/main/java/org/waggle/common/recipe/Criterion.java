package org.waggle.common.recipe;

/**
 * A metric that ranks the evaluated steps of a run.
 *
 * @param metric one of {@link Recipe#measured}, or train/NAME for a metric of the training step; empty for none
 */
public record Criterion(String metric, Better better) {
    private static final String TRAIN = "train/";

    /** The direction in which a metric improves. */
    public enum Better {
        /** Lower for the validation loss and the training losses, else higher. */
        AUTO,
        /** Higher is better, as for a reward. */
        HIGHER,
        /** Lower is better, as for a loss. */
        LOWER
    }

    /** Returns whether training logs the metric, rather than evaluation. */
    public boolean isOfTraining(Recipe recipe) {
        return metric.startsWith(TRAIN) && !recipe.measured().contains(metric);
    }

    /** Returns the metric's name in {@code metrics.jsonl}. */
    public String loggedName(Recipe recipe) {
        return isOfTraining(recipe) ? metric.substring(TRAIN.length()) : "eval/" + metric;
    }

    /** Returns the metric's value, negated if lower is better, so that a higher result is always better. */
    public double score(double value) {
        boolean isLoss = metric.matches("(train/.*|set/[^/]+/)?loss");
        return better == Better.LOWER || (better == Better.AUTO && isLoss) ? -value : value;
    }
}
