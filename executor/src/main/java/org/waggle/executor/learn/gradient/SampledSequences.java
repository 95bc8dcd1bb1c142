package org.waggle.executor.learn.gradient;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;
import org.waggle.executor.prompt.image.SequenceImages;

/** Converts sampled completions to sequences for scoring without gradients. */
final class SampledSequences {
    private SampledSequences() {}

    /** Returns the sequences of all groups' completions, in order. */
    static List<TrainingSequence> of(List<Group> groups) {
        return groups.stream().flatMap(SampledSequences::sequences).toList();
    }

    private static Stream<TrainingSequence> sequences(Group group) {
        Map<String, Attachment> images = SequenceImages.attachments(group.problem());
        return group.completions().stream()
                .map(completion -> new TrainingSequence(
                        group.promptTokens(),
                        completion.tokens(),
                        new float[completion.length()],
                        new float[completion.length()],
                        completion.trace().trained(),
                        ValueTargets.NONE,
                        images));
    }

    /** Returns the groups with each completion mapped by a function that also gets its index in {@link #of}. */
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
