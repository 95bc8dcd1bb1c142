package org.waggle.curation.preference;

import org.waggle.curation.preference.Decision.Action;

/**
 * The second stage of Skywork-Reward-V2's curation (arXiv:2507.01352). A pair is kept if the gold reward model agrees
 * with its label, and so does the main reward or the judge. Any other pair is tested again with its label flipped, and
 * dropped if that fails too. A verified label overrides all rewards.
 */
record ConsistencyRule() implements Rule {
    /** Returns whether the decision depends on the judge, which is the most expensive to call. */
    static boolean needsJudge(double strength, double gold) {
        return gold != 0 && !agree(gold, strength);
    }

    @Override
    public Decision decide(Evidence pair) {
        if (!Double.isNaN(pair.verified())) {
            return new Decision(pair.verified() > 0 ? Action.KEPT : Action.FLIPPED, "the pair is verified");
        }
        boolean byReward = agree(pair.gold(), pair.strength());
        if (!byReward && !agree(pair.gold(), pair.judge())) {
            return new Decision(Action.DROPPED, "no other reward agrees with gold");
        }
        String voters = byReward ? "gold and the reward" : "gold and the judge";
        return pair.gold() > 0
                ? new Decision(Action.KEPT, voters + " confirm the label")
                : new Decision(Action.FLIPPED, voters + " contradict the label");
    }

    /** Returns whether two margins have the same sign; false if either is 0 or NaN. */
    private static boolean agree(double margin, double other) {
        return Math.signum(margin) * Math.signum(other) > 0;
    }
}
