package org.waggle.executor.rollout;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.gradient.CompletionEncoder;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.image.ImageGrid;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Builds groups from a task's own completions: its preference pairs, chosen first, or else its demonstrations. They
 * were not sampled, so their probabilities are unknown and recorded as 1.
 *
 * @param settings nominal sampling settings to record in the groups
 */
public record DatasetCompletions(Guarded<Task> task, Seed runSeed, SamplingSettings settings) implements Serializable {
    /** Key in {@link Completion#extra} that marks a completion as chosen or rejected. */
    private static final String LABEL = "label";

    /** Builds the group of a training problem's own completions. */
    public Group group(Prompts prompts, GroupId id, long index, long version) {
        Given given = task.callWithoutTimeout("training problem " + index, it -> {
            Problem problem = ImageGrid.noted(prompts::processor, it.problem(runSeed, Split.TRAIN, index));
            return new Given(problem, texts(it, problem, index));
        });
        List<TrainingSequence> replies = given.texts().stream()
                .map(text -> new CompletionEncoder(prompts).completion(given.problem(), text))
                .toList();
        List<Completion> completions = new ArrayList<>();
        for (TrainingSequence reply : replies) {
            int sample = completions.size();
            float[] unknown = new float[reply.tokens().length];
            completions.add(new Completion(
                    sample,
                    reply.tokens(),
                    given.texts().get(sample),
                    TokenTrace.sampled(unknown, unknown, unknown),
                    StopReason.END_OF_SEQUENCE,
                    Origin.PROMPT,
                    replies.size() == 1 ? Map.of() : Map.of(LABEL, sample == 0 ? RowTask.CHOSEN : RowTask.REJECTED)));
        }
        return new Group(id, given.problem(), replies.get(0).promptTokens(), version, settings, completions);
    }

    private record Given(Problem problem, List<String> texts) {}

    private List<String> texts(Task it, Problem problem, long index) {
        if (!it.hasPreferences()) {
            return List.of(it.demonstration(problem, runSeed.at("demonstration").at(index)));
        }
        Preference pair = it.preference(problem, runSeed.at("preference").at(index));
        return List.of(pair.chosen(), pair.rejected());
    }
}
