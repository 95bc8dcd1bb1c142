package org.waggle.executor.learn.gradient;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Turns a task's labelled completions into training items. Only the last token of each labelled step is trained, and
 * its advantage holds the label.
 *
 * @param maxPositions the model's context length
 * @param steps splits a completion into steps
 */
public record LabelWorker(Guarded<Task> task, Seed runSeed, int maxPositions, ReasoningSteps steps)
        implements ItemMaker {
    @Override
    public TrainingItem item(Prompts prompts, GroupId id, long index) {
        Labelled labelled = Labelled.of(task, runSeed, index);
        List<String> given = labelled.steps();
        String text = given.isEmpty() ? labelled.reply().text() : String.join(steps.separator(), given);
        TrainingSequence reply = new CompletionEncoder(prompts).completion(labelled.problem(), text, maxPositions);
        return new TrainingItem(id, new int[] {0}, List.of(marked(prompts, reply, labelled)), 1, 1);
    }

    /** A training problem with its labelled completion. */
    record Labelled(Problem problem, LabelledReply reply) {
        static Labelled of(Guarded<Task> task, Seed runSeed, long index) {
            Seed seed = runSeed.at("labelled completion").at(index);
            return task.callWithoutTimeout("training problem " + index, it -> {
                Problem problem = it.problem(runSeed, Split.TRAIN, index);
                return new Labelled(problem, it.labelledReply(problem, seed));
            });
        }

        /**
         * Returns the reasoning steps that the dataset row lists; empty if the completion is split at the step
         * separator instead.
         */
        List<String> steps() {
            List<String> steps = new ArrayList<>();
            ReservedExtra.json(problem, ReservedExtra.STEPS).forEach(step -> steps.add(step.asText()));
            return steps;
        }
    }

    private int[] stepEnds(Tokenizer tokenizer, int[] tokens, Labelled labelled) {
        if (!labelled.steps().isEmpty()) {
            return ReasoningSteps.locate(tokenizer, tokens, labelled.steps());
        }
        return steps.ends(tokenizer, tokens, labelled.reply().text());
    }

    private TrainingSequence marked(Prompts prompts, TrainingSequence reply, Labelled labelled) {
        double[] labels = labelled.reply().labels();
        if (labels.length > 1 && prompts.isEncoder()) {
            throw RunException.input(
                    "Invalid labels: %d of problem %s (must be one: an encoder scores only whole texts; train a decoder on steps and their separator)",
                    labels.length, labelled.problem().id());
        }
        int length = reply.tokens().length;
        int[] ends = labels.length == 1 ? new int[] {length} : stepEnds(prompts.tokenizer(), reply.tokens(), labelled);
        if (ends.length != labels.length) {
            throw RunException.input(
                    "Invalid labels: %d for %d steps of problem %s (must be one, or one for each step;"
                            + " separator sets the step delimiter)",
                    labels.length, ends.length, labelled.problem().id());
        }
        float[] advantage = new float[length];
        boolean[] trained = new boolean[length];
        for (int step = 0; step < ends.length; step++) {
            trained[ends[step] - 1] = true;
            advantage[ends[step] - 1] = (float) labels[step];
        }
        return new TrainingSequence(reply.promptTokens(), reply.tokens(), reply.oldLogp(), advantage, trained)
                .with(reply.attachments());
    }
}
