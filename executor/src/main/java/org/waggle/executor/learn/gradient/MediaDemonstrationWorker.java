package org.waggle.executor.learn.gradient;

import java.util.List;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.MediaShape;
import org.waggle.executor.prompt.Prompts;

/** Turns a task's demonstrations, such as images, into a media model's SFT items. */
public record MediaDemonstrationWorker(Guarded<Task> task, Seed runSeed, MediaShape shape) implements ItemMaker {
    @Override
    public TrainingItem item(Prompts prompts, GroupId id, long index) {
        Demonstration shown = Demonstration.of(task, prompts, runSeed, index);
        try {
            TrainingSequence sequence = shape.demonstration(
                    prompts.tokens(shown.problem()), shown.text(), shown.seed().at("noise"));
            return new TrainingItem(id, new int[] {0}, List.of(sequence), 1, 1);
        } catch (RunException e) {
            throw e.withSuffix(" (problem %s)".formatted(shown.problem().id()));
        }
    }

    @Override
    public boolean hasOneToken() {
        return true;
    }
}
