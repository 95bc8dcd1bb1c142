package org.waggle.executor.score.evaluator;

import java.util.List;

/**
 * Computes the accuracy of a majority vote among k of n completions, averaged over all subsets of size k:
 *
 * <pre>maj@k = Σ_a right(a) Σ_j C(c_a, j) Σ_t W(k - j, t) / (t + 1) / C(n, k)</pre>
 *
 * Here c_a is the number of votes for answer a among all n, and right(a) the fraction of them that are correct. W(m, t)
 * is the number of ways to choose m of the other completions so that no other answer has more than j votes and exactly
 * t have j.
 *
 * <p>Sampling subsets instead would add noise that the standard error over problems does not show. Counts are float64,
 * which suffices for n = 1000.
 *
 * @param completions n, including completions without an answer
 * @param answers the distinct answers, with their votes
 */
record MajorityVoteEstimator(int completions, List<Answer> answers) {
    /**
     * An answer.
     *
     * @param votes completions that give it
     * @param right how many of them are correct
     */
    record Answer(int votes, int right) {
        /** Adds another completion's votes. */
        Answer and(Answer other) {
            return new Answer(votes + other.votes, right + other.right);
        }
    }

    /** Returns the probability that a correct answer wins among k completions sampled without replacement. */
    double correct(int k) {
        double favourable = 0;
        for (int winner = 0; winner < answers.size(); winner++) {
            Answer answer = answers.get(winner);
            for (int votes = 1; answer.right() > 0 && votes <= Math.min(answer.votes(), k); votes++) {
                favourable += binomial(answer.votes(), votes)
                        * won(winner, votes, k - votes)
                        * answer.right()
                        / answer.votes();
            }
        }
        return favourable / binomial(completions, k);
    }

    /**
     * Counts the ways to choose {@code rest} other completions so that the answer at index {@code winner} wins with
     * {@code votes} votes. Ties count fractionally.
     */
    private double won(int winner, int votes, int rest) {
        double[][] ways = new double[rest + 1][answers.size() + 1];
        ways[0][0] = 1;
        for (int other = 0; other < answers.size(); other++) {
            if (other != winner) {
                ways = with(ways, answers.get(other).votes(), votes);
            }
        }
        int silent = completions - answers.stream().mapToInt(Answer::votes).sum();
        double won = 0;
        for (int spoken = Math.max(0, rest - silent); spoken <= rest; spoken++) {
            for (int ties = 0; ties < answers.size(); ties++) {
                won += ways[spoken][ties] * binomial(silent, rest - spoken) / (ties + 1);
            }
        }
        return won;
    }

    /**
     * Adds one rival answer to the table of subset counts, [completions chosen][answers tied with the winner]. At most
     * {@code max} of the rival's {@code votes} completions may be chosen.
     */
    private static double[][] with(double[][] before, int votes, int max) {
        double[][] after = new double[before.length][before[0].length];
        for (int chosen = 0; chosen < before.length; chosen++) {
            for (int own = 0; own <= Math.min(Math.min(votes, max), chosen); own++) {
                int tie = own == max ? 1 : 0;
                for (int ties = tie; ties < before[0].length; ties++) {
                    after[chosen][ties] += before[chosen - own][ties - tie] * binomial(votes, own);
                }
            }
        }
        return after;
    }

    private static double binomial(int n, int k) {
        double ways = 1;
        for (int i = 1; i <= k; i++) {
            ways = ways * (n - k + i) / i;
        }
        return ways;
    }
}
