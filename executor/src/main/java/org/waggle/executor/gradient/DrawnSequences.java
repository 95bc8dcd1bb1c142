package org.waggle.executor.gradient;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.TrainingSequence;

/** Completions as sequences that are only scored. */
final class DrawnSequences {
    private DrawnSequences() {}

    /** Those of all groups, one after the other. */
    static List<TrainingSequence> of(List<Group> groups) {
        return groups.stream()
                .flatMap(group -> group.completions().stream()
                        .map(completion -> new TrainingSequence(
                                group.promptTokens(),
                                completion.tokens(),
                                new float[completion.length()],
                                new float[completion.length()],
                                completion.trace().trained())))
                .toList();
    }

    /** The groups with what is noted of each completion, given its place in {@link #of}. */
    static List<Group> noted(List<Group> groups, BiFunction<Integer, Completion, Completion> note) {
        List<Group> noted = new ArrayList<>();
        int next = 0;
        for (Group group : groups) {
            List<Completion> completions = new ArrayList<>();
            for (Completion completion : group.completions()) {
                completions.add(note.apply(next, completion));
                next++;
            }
            noted.add(group.with(completions));
        }
        return noted;
    }
}
