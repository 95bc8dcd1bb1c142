package org.waggle.common.recipe;

/**
 * The length of a phase that states none and trains on a table: {@link #USUAL_STEPS}, unless that would leave rows out
 * or repeat them too often.
 *
 * @param mostPasses over the rows, unless they take fewer than {@link PhaseRecipe#minSteps}
 * @param mostSteps even if one pass takes more
 */
public record TableLength(int mostPasses, long mostSteps) {
    /** The length on a generated task, and on a table of middling size. */
    public static final int USUAL_STEPS = 200;

    private static final TableLength SUPERVISED = new TableLength(10, Long.MAX_VALUE);

    /** Each pass draws new completions, so a small table pays for any number of them, and a step costs far more. */
    private static final TableLength REINFORCED = new TableLength(1, 2_000);

    /** Returns whether a phase's length is still to be derived by this rule. */
    public static boolean isOpen(PhaseRecipe phase) {
        return phase.steps() == PhaseRecipe.BY_PASSES && phase.passes() == 0;
    }

    /** Returns the steps of a phase whose rows have been counted. */
    public static long steps(PhaseRecipe phase, Passes passes) {
        if (passes.rows() == Passes.ENDLESS) {
            return USUAL_STEPS;
        }
        TableLength rule = phase.signals().contains(TrainingSignal.REWARDS) ? REINFORCED : SUPERVISED;
        long steps = Math.max(passes.steps(1), Math.min(USUAL_STEPS, passes.steps(rule.mostPasses)));
        return Math.max(phase.minSteps(), Math.min(steps, rule.mostSteps));
    }
}
