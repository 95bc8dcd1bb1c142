package org.waggle.executor.learn.gradient;

import java.util.List;
import java.util.Map;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.objective.SquaredError;
import org.waggle.executor.prompt.Prompts;

/**
 * Turns a task's rated completions into training items. Only the last token is trained.
 *
 * @param maxPositions the model's context length
 * @param attributes columns of a problem that hold the ratings
 */
public record RatingWorker(Guarded<Task> task, Seed runSeed, int maxPositions, List<String> attributes)
        implements ItemMaker {

    @Override
    public TrainingItem item(Prompts prompts, GroupId id, long index) {
        Rated rated = task.callWithoutTimeout("training problem " + index, it -> {
            Problem problem = it.problem(runSeed, Split.TRAIN, index);
            return new Rated(
                    problem,
                    it.demonstration(problem, runSeed.at("demonstration").at(index)));
        });
        TrainingSequence reply = new CompletionEncoder(prompts).completion(rated.problem(), rated.text(), maxPositions);
        boolean[] last = new boolean[reply.tokens().length];
        last[last.length - 1] = true;
        Map<String, Attachment> ratings =
                Map.of(SquaredError.RATINGS, Attachment.of(ratings(rated.problem(), attributes)));
        TrainingSequence sequence = new TrainingSequence(
                reply.promptTokens(),
                reply.tokens(),
                reply.oldLogp(),
                reply.advantage(),
                last,
                ValueTargets.NONE,
                ratings);
        return new TrainingItem(id, new int[] {0}, List.of(sequence.with(reply.attachments())), 1, 1);
    }

    private record Rated(Problem problem, String text) {}

    @Override
    public boolean hasOneToken() {
        return true;
    }

    /**
     * Returns a problem's ratings, [attributes]; NaN for a missing one.
     *
     * @throws RunException if one is not a finite number, or all are missing
     */
    public static float[] ratings(Problem problem, List<String> attributes) {
        if (attributes.stream()
                .allMatch(name -> problem.extra().getOrDefault(name, "").isBlank())) {
            throw RunException.input("Missing value: ratings (must have at least one of %s)", attributes);
        }
        float[] ratings = new float[attributes.size()];
        for (int k = 0; k < ratings.length; k++) {
            String text = problem.extra().getOrDefault(attributes.get(k), "");
            ratings[k] = text.isBlank() ? Float.NaN : rating(attributes.get(k), text);
        }
        return ratings;
    }

    private static float rating(String attribute, String text) {
        try {
            float rating = Float.parseFloat(text);
            if (!Float.isFinite(rating)) {
                throw new NumberFormatException(text);
            }
            return rating;
        } catch (NumberFormatException e) {
            throw RunException.input("Invalid %s: %s (must be a finite number)", attribute, text);
        }
    }
}
