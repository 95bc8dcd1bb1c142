package org.waggle.executor.learn.gradient;

import java.util.List;
import java.util.Objects;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.prompt.Prompts;

/**
 * Turns a task's preference pairs into training items of two sequences: chosen, then rejected.
 *
 * @param maxPositions the model's context length
 */
public record PreferenceWorker(Guarded<Task> task, Seed runSeed, int maxPositions) implements ItemMaker {
    @Override
    public TrainingItem item(Prompts prompts, GroupId id, long index) {
        Compared compared = task.callWithoutTimeout("training problem " + index, it -> {
            Problem problem = it.problem(runSeed, Split.TRAIN, index);
            Preference preference =
                    it.preference(problem, runSeed.at("preference").at(index));
            return new Compared(problem, Objects.requireNonNull(preference, "preference"));
        });
        Problem problem = compared.problem();
        Preference preference = compared.preference();
        List<TrainingSequence> pair = new CompletionEncoder(prompts).pair(problem, preference);
        pair.forEach(sequence -> CompletionEncoder.requireFit("preference pair", sequence, problem, maxPositions));
        return new TrainingItem(id, new int[] {0, 1}, pair, 1, preference.probability(), preference.margin());
    }

    private record Compared(Problem problem, Preference preference) {}
}
