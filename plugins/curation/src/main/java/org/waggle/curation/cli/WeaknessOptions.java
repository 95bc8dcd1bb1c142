package org.waggle.curation.cli;

import java.util.List;
import java.util.Set;
import org.waggle.common.failure.RunException;
import org.waggle.curation.reward.FalsePositiveRates;
import org.waggle.curation.reward.FilterReliability;
import org.waggle.curation.reward.MasterKeys;
import org.waggle.driver.cli.evaluation.RewardEvaluation;
import org.waggle.driver.cli.evaluation.RewardMeasurement;
import picocli.CommandLine.Option;

/** The options of {@code evaluate} that look for a reward's weaknesses. */
final class WeaknessOptions implements RewardMeasurement {
    private static final String FOOL = "--fool";
    private static final String FILTERS = "--filters";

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

    @Override
    public boolean isGiven() {
        return fool || filters;
    }

    @Override
    public String measure(RewardEvaluation evaluation) {
        if (evaluation.isRanked()) {
            // This rejects --fool, which does not apply to a file.
            return evaluation.ranked(Set.of(FILTERS), List.of(new FilterReliability()));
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
}
