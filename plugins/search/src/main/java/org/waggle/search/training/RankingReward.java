package org.waggle.search.training;

import java.util.Set;
import java.util.function.Predicate;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/**
 * The reward of ReRe (arXiv:2510.12211), for a group ordered by rank i = 0, 1, …. The completion that equals the answer
 * gets 1. If the group has such a completion, every other gets −w(i) / Σ w with w(i) = 1 / log₂(i + 2), so
 * higher-ranked wrong items are penalized more.
 */
@Doc("For ranked completions, as of label-beams: 1 for the answer, and a penalty for each other that grows with its"
        + " rank (ReRe).")
public record RankingReward() implements Reward {
    /** Returns the discount of a rank from 0, as in NDCG. */
    static double discount(int rank) {
        return Math.log(2) / Math.log(rank + 2.0);
    }

    @Override
    public Scores score(Group group, StepContext context) {
        String answer = group.problem().answerFor("ranking").strip();
        Predicate<Completion> isHit = completion -> completion.text().strip().equals(answer);
        boolean isFound = group.completions().stream().anyMatch(isHit);
        double total = group.completions().stream()
                .mapToDouble(each -> discount(each.sample()))
                .sum();
        return Scores.of(group.completions().stream()
                .mapToDouble(each -> isHit.test(each) ? 1 : isFound ? -discount(each.sample()) / total : 0)
                .toArray());
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }
}
