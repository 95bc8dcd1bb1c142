package org.waggle.executor.score.reward.model;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.score.reward.model.ModelReward.Heads;
import org.waggle.executor.score.reward.model.ModelReward.Output;

/**
 * Turns a classifier's logits at one token, [labels], into a score.
 *
 * @param label index of the label that is scored; empty combines all of them
 * @param heads how they are combined
 * @param isSoftmax whether probabilities are a softmax over the labels instead of a sigmoid of each
 */
record ScoreHead(OptionalInt label, Heads heads, boolean isSoftmax) {
    /**
     * Resolves a reward's settings against its model.
     *
     * @throws RunException if the label is unknown, or a classifier with several labels needs one
     */
    static ScoreHead of(ModelReward reward, ModelSpec spec) {
        ClassifierConfig config = ClassifierConfig.of(spec.files());
        List<String> names = config.labels(spec.text().values());
        if (reward.label().isEmpty() && reward.heads() == Heads.AUTO && names.size() > 1 && !config.isEnsemble()) {
            throw RunException.input(
                    "Missing value: label of reward model %s (it has the labels %s; set the one to reward, such as label: %s)",
                    reward.model(), String.join(", ", names), names.get(names.size() - 1));
        }
        return new ScoreHead(
                reward.label().isEmpty() ? OptionalInt.empty() : OptionalInt.of(index(reward, names)),
                reward.heads(),
                names.size() > 1 && config.hasExclusiveLabels());
    }

    /**
     * Returns the index of the reward's {@code label}, which is a name or an index. Names take precedence, because
     * labels may be named by numbers.
     */
    private static int index(ModelReward reward, List<String> names) {
        if (names.contains(reward.label())) {
            return names.indexOf(reward.label());
        }
        return IntStream.range(0, names.size())
                .filter(index -> String.valueOf(index).equals(reward.label()))
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Invalid label: %s (must be a label of reward model %s: %s, or an index from 0 to %d)",
                        reward.label(), reward.model(), String.join(", ", names), names.size() - 1));
    }

    double score(double[] logits, Output output) {
        return combined(logits.length, index -> switch (output) {
            case LOGIT -> logits[index];
            case PROBABILITY -> Math.exp(logSigmoid(logOddsOf(logits, index)));
            case LOG_PROBABILITY -> logSigmoid(logOddsOf(logits, index));
        });
    }

    /**
     * Returns the log-odds that the text is correct: the selected label's log-odds, or the heads' combined logits if no
     * label is selected.
     */
    double logOdds(double[] logits) {
        return label.isPresent() ? logOddsOf(logits, label.getAsInt()) : heads.of(logits);
    }

    private double combined(int count, IntToDoubleFunction value) {
        return label.isPresent()
                ? value.applyAsDouble(label.getAsInt())
                : heads.of(IntStream.range(0, count).mapToDouble(value).toArray());
    }

    private double logOddsOf(double[] logits, int index) {
        if (!isSoftmax) {
            return logits[index];
        }
        double[] others = IntStream.range(0, logits.length)
                .filter(other -> other != index)
                .mapToDouble(other -> logits[other])
                .toArray();
        double largest = DoubleStream.of(others).max().orElseThrow();
        return logits[index]
                - largest
                - Math.log(DoubleStream.of(others)
                        .map(logit -> Math.exp(logit - largest))
                        .sum());
    }

    /** Returns log σ(logOdds), computed so that it is finite for every finite argument. */
    static double logSigmoid(double logOdds) {
        return Math.min(logOdds, 0) - Math.log1p(Math.exp(-Math.abs(logOdds)));
    }
}
