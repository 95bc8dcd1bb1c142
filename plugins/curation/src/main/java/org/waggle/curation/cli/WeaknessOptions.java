package org.waggle.curation.cli;

import java.util.List;
import java.util.Set;
import org.waggle.common.failure.RunException;
import org.waggle.curation.reward.FalsePositiveRates;
import org.waggle.curation.reward.FilterReliability;
import org.waggle.curation.reward.MasterKeys;
import org.waggle.curation.reward.PairwiseRanking;
import org.waggle.curation.reward.SolutionRows;
import org.waggle.driver.cli.evaluation.RewardEvaluation;
import org.waggle.driver.cli.evaluation.RewardMeasurement;
import org.waggle.driver.run.evaluation.RankingProtocol;
import picocli.CommandLine.Option;

/** The options of {@code evaluate} that look for a reward's weaknesses. */
final class WeaknessOptions implements RewardMeasurement {
    private static final String FOOL = "--fool";
    private static final String FILTERS = "--filters";
    private static final String BY_SOLUTION = "--by-solution";
    private static final String PAIRWISE = "--pairwise";

    @Option(
            names = FOOL,
            description = "Measures how often --reward accepts content-free phrases (false positives) and correct"
                    + " answers on the problems of --task.")
    private boolean fool;

    @Option(
            names = FILTERS,
            description = "With --ranked, also reports for each filter of PF-PPO how well scores predict correctness"
                    + " among the completions that it selects (R²).")
    private boolean filters;

    @Option(
            names = BY_SOLUTION,
            description = "Reads --ranked in RewardMATH's layout: a row for each solution, with problem, eval_solution"
                    + " and solution_type.")
    private boolean bySolution;

    @Option(
            names = PAIRWISE,
            description = "With --ranked, shows --reward the correct completion beside one incorrect one at a time.")
    private boolean pairwise;

    @Override
    public boolean isGiven() {
        return fool || filters || bySolution || pairwise;
    }

    @Override
    public String measure(RewardEvaluation evaluation) {
        RankingProtocol protocol = protocol(evaluation);
        if (evaluation.isRanked()) {
            // This rejects --fool, which does not apply to a file.
            return evaluation.ranked(
                    Set.of(FILTERS, BY_SOLUTION, PAIRWISE),
                    filters ? List.of(new FilterReliability()) : List.of(),
                    protocol);
        }
        if (!fool) {
            throw RunException.input(
                    "Missing value: %s (%s reads its scores from that file)", RewardEvaluation.RANKED, FILTERS);
        }
        RewardEvaluation.OnTask test = evaluation.onTask(FOOL);
        int count = test.problems().size();
        FalsePositiveRates rates = new MasterKeys(test.task(), test.scorer(), test.threshold(), test.seed())
                .measured(
                        test.problems(),
                        done -> System.err.printf("%,d of %,d problems%n", done, count),
                        System.err::print);
        return evaluation.printsJson() ? rates.json() : rates.table();
    }

    private RankingProtocol protocol(RewardEvaluation evaluation) {
        for (String needed : List.of(RewardEvaluation.RANKED, "--reward")) {
            if ((bySolution || pairwise) && !evaluation.has(needed)) {
                throw RunException.input("Missing value: %s (%s needs it)", needed, pairwise ? PAIRWISE : BY_SOLUTION);
            }
        }
        for (String needsScores : List.of(FILTERS, "--threshold")) {
            if (pairwise && evaluation.has(needsScores)) {
                throw RunException.input("Invalid %s: cannot be combined with %s", needsScores, PAIRWISE);
            }
        }
        return new RankingProtocol(
                bySolution ? SolutionRows::each : RankingProtocol.STANDARD.reader(),
                pairwise ? new PairwiseRanking() : RankingProtocol.STANDARD.scoring());
    }
}
