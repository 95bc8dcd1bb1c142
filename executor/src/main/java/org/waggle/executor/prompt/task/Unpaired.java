package org.waggle.executor.prompt.task;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * A task's preference pairs as labelled completions: the chosen one is desirable, and the rejected one is not.
 *
 * <p>A pass goes through the pairs twice. It takes their sides alternately, and the other sides the second time. So
 * every batch has both labels, and neighbors have different prompts, which a KL estimate from mismatched completions
 * relies on.
 *
 * @param task has preference pairs
 */
public record Unpaired(Task task) implements DerivedTask {
    @Override
    public TrainingSignal signal() {
        return TrainingSignal.PREFERENCES;
    }

    @Override
    public Unpaired over(Task other) {
        return new Unpaired(other);
    }

    @Override
    public long size(Split split) {
        long pairs = task.size(split);
        return pairs > Long.MAX_VALUE / 2 ? Long.MAX_VALUE : 2 * pairs;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        long pairs = task.size(split);
        long round = index / pairs;
        long place = index % pairs;
        long source = round / 2 * pairs + place;
        Problem pair = task.problem(seed, split, source);
        return side(pair, task.preference(pair, seed.at("preference").at(source)), (place + round) % 2 == 0);
    }

    private static Problem side(Problem pair, Preference preference, boolean isChosen) {
        Map<String, String> extra =
                new TreeMap<>(ReservedExtra.side(pair, isChosen ? ReservedExtra.CHOSEN : ReservedExtra.REJECTED)
                        .extra());
        extra.put(RowTask.COMPLETION, isChosen ? preference.chosen() : preference.rejected());
        extra.put(RowTask.LABEL, Double.toString(isChosen ? preference.probability() : 1 - preference.probability()));
        Problem side = new Problem(pair.id(), pair.prompt(), pair.chat(), pair.answer(), extra);
        List<MaskedTokens> stored = MaskedTokens.storedIn(pair);
        return stored.isEmpty() ? side : MaskedTokens.store(List.of(stored.get(isChosen ? 0 : 1)), side);
    }

    @Override
    public boolean hasDemonstrations() {
        return false;
    }

    @Override
    public boolean hasLabels() {
        return true;
    }

    @Override
    public LabelledReply labelledReply(Problem problem, Seed seed) {
        Map<String, String> extra = problem.extra();
        return new LabelledReply(
                extra.getOrDefault(RowTask.COMPLETION, ""), Labels.parse(extra.getOrDefault(RowTask.LABEL, "")));
    }
}
