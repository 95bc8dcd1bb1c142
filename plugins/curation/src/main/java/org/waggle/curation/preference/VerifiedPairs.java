package org.waggle.curation.preference;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The pairs whose labels people have checked: the gold set of Skywork-Reward-V2 (arXiv:2507.01352). Thread-safe. */
final class VerifiedPairs {
    private static final int MAX_EXAMPLES = 8;

    private final List<PairText> pairs;
    private final Set<PairText> known;
    private final WordIndex prompts;

    VerifiedPairs(List<PairText> pairs) {
        this.pairs = pairs;
        this.known = new HashSet<>(pairs);
        this.prompts = new WordIndex(pairs.stream().map(PairText::prompt).toList());
    }

    /**
     * Returns 1 if a pair is verified as it is labelled, -1 if it is verified the other way round, and otherwise NaN.
     */
    double margin(PairText pair) {
        return known.contains(pair) ? 1 : known.contains(pair.flipped()) ? -1 : Double.NaN;
    }

    /**
     * Returns the k pairs with the most similar prompts, the nearest first. With p = σ(strength), the reward model's
     * probability of the pair's label, k is 8 if p ≤ 0.5, and otherwise ⌈8 (1 - p)⌉.
     */
    List<PairText> examples(PairText pair, double strength) {
        // The lower bound is for a strength at which 1 - p underflows.
        int count =
                strength <= 0 ? MAX_EXAMPLES : Math.max(1, (int) Math.ceil(MAX_EXAMPLES / (1 + Math.exp(strength))));
        return prompts.nearest(pair.prompt(), count).stream().map(pairs::get).toList();
    }
}
