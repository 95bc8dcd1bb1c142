package org.waggle.executor.gradient;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.guard.Guarded;
import org.waggle.executor.policy.MediaShape;
import org.waggle.executor.prompt.Prompts;

/** Turns a task's demonstrations into SFT training items. */
public record DemonstrationWorker(Guarded<Task> task, Seed runSeed, ModelShape shape) implements ItemMaker {
    @Override
    public TrainingItem item(Prompts prompts, GroupId id, long index) {
        Seed seed = runSeed.at("demonstration").at(index);
        Demonstration shown = task.askPatiently("training problem " + index, it -> {
            Problem problem = it.problem(runSeed, Split.TRAIN, index);
            String text = it.demonstration(problem, seed);
            return new Demonstration(problem, Objects.requireNonNull(text, "demonstration"));
        });
        List<TrainingSequence> sequences = sequences(prompts, shown, seed);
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

    private List<TrainingSequence> sequences(Prompts prompts, Demonstration shown, Seed seed) {
        if (!(shape instanceof MediaShape media)) {
            return new CompletionEncoder(prompts).demonstration(shown.problem(), shown.text());
        }
        try {
            return List.of(media.demonstration(prompts.tokens(shown.problem()), shown.text(), seed.at("noise")));
        } catch (RunException e) {
            throw e.withSuffix(" (problem %s)".formatted(shown.problem().id()));
        }
    }

    @Override
    public boolean hasOneToken() {
        return shape instanceof MediaShape;
    }

    private record Demonstration(Problem problem, String text) {}
}
