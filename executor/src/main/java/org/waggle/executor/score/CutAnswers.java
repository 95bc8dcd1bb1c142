package org.waggle.executor.score;

import java.io.Serializable;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.StopReason;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.executor.score.reward.Finished;
import org.waggle.executor.score.reward.Length;
import org.waggle.executor.score.reward.answer.FinalAnswer;

/**
 * Counts the completions that reached the token limit before their answer. Verifiers score those 0 whatever the model
 * can do, so a score says little if they are many, and training would only teach brevity.
 *
 * @param cut the number of such completions
 * @param all the number of all completions
 */
public record CutAnswers(int cut, int all) implements Serializable {
    /** The count of no completions. */
    public static final CutAnswers NONE = new CutAnswers(0, 0);

    /**
     * Returns, for each channel that judges more than the length, the score up to which a completion is not paid for an
     * answer. That of a reward model is infinite, since it scores a fragment like any reply.
     */
    public static Map<String, Double> unpaid(Map<String, Reward> rewards) {
        Map<String, Double> unpaid = new HashMap<>();
        rewards.forEach((name, reward) -> {
            if (!(reward instanceof Finished || reward instanceof Length)) {
                unpaid.put(name, reward.kind().isScore() ? Double.POSITIVE_INFINITY : 0);
            }
        });
        return unpaid;
    }

    /**
     * Counts the completions of a group.
     *
     * @param unpaid what {@link #unpaid} returns. Without any channel, whatever follows the reasoning is an answer.
     */
    public static CutAnswers of(ScoredGroup scored, Map<String, Double> unpaid) {
        List<Completion> completions = scored.group().completions();
        long cut = IntStream.range(0, completions.size())
                .filter(place -> completions.get(place).stop() == StopReason.LENGTH)
                .filter(place -> completions.get(place).endsInReasoning()
                        || (isUnpaid(scored, place, unpaid) && statesNoAnswer(completions.get(place))))
                .count();
        return new CutAnswers((int) cut, completions.size());
    }

    private static boolean isUnpaid(ScoredGroup scored, int place, Map<String, Double> unpaid) {
        List<Double> excesses = unpaid.entrySet().stream()
                .flatMap(channel -> Stream.ofNullable(scored.channels().get(channel.getKey()))
                        .map(scores -> scores.values()[place] - channel.getValue()))
                .filter(excess -> !excess.isNaN())
                .toList();
        return !excesses.isEmpty() && Collections.max(excesses) <= 0;
    }

    /** An episode also counts as cut off when it runs out of turns, which more tokens would not change. */
    private static boolean statesNoAnswer(Completion completion) {
        return !completion.extra().containsKey(Completion.EPISODE)
                && FinalAnswer.of(completion.reply()).isEmpty();
    }

    /** Returns the sum of two counts. */
    public CutAnswers plus(CutAnswers other) {
        return new CutAnswers(cut + other.cut, all + other.all);
    }

    /**
     * Fails if more than a share of the completions was cut off.
     *
     * @param work what cannot be done, such as {@code evaluate}
     * @param limit the name of the setting to raise
     * @param tokens that setting's value
     */
    public void requireAtMost(double share, String work, String limit, int tokens) {
        if (cut > share * all) {
            throw RunException.input(
                    "Cannot %s: %d of %d completions were cut off before their answer (raise %s above its default of"
                            + " %d, or state that value to accept this)",
                    work, cut, all, limit, tokens);
        }
    }
}
