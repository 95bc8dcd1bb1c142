package org.waggle.executor.learn.gradient;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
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
        sequences.forEach(sequence ->
                CompletionEncoder.requireFit("SFT example", sequence, shown.problem(), shape.maxPositions()));
        return new TrainingItem(id, IntStream.range(0, sequences.size()).toArray(), sequences, 1, 1);
    }
}
