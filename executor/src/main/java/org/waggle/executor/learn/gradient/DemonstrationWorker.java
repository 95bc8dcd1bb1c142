package org.waggle.executor.learn.gradient;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.prompt.Prompts;

/** Turns a task's demonstrations into a language model's SFT items. */
public record DemonstrationWorker(Guarded<Task> task, Seed runSeed, TextShape shape) implements ItemMaker {
    @Override
    public TrainingItem item(Prompts prompts, GroupId id, long index) {
        Demonstration shown = Demonstration.of(task, prompts, runSeed, index);
        List<TrainingSequence> sequences = new CompletionEncoder(prompts).demonstration(shown.problem(), shown.text());
        sequences.forEach(sequence -> check(sequence, shown));
        return new TrainingItem(id, IntStream.range(0, sequences.size()).toArray(), sequences, 1, 1);
    }

    private void check(TrainingSequence sequence, Demonstration shown) {
        int maxPositions = shape.maxPositions();
        int prompt = sequence.promptTokens().length;
        if (prompt == 0 || sequence.totalLength() > maxPositions) {
            throw RunException.input(
                    "Invalid SFT example: %d + %d tokens of problem %s (must fit in the context length %d)",
                    prompt, sequence.tokens().length, shown.problem().id(), maxPositions);
        }
    }
}
