package org.waggle.executor.score.reward;

import java.util.List;
import java.util.Map;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;

/** Wraps texts that no policy sampled, so that a reward can score them. They have no real tokens. */
public final class Unsampled {
    private Unsampled() {}

    /** Returns a text as a finished completion. */
    public static Completion completion(int sample, String text) {
        return new Completion(
                sample, new int[1], text, TokenTrace.untrained(1), StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of());
    }

    /** Wraps unsampled completions in a group. */
    public static Group group(Problem problem, List<Completion> completions) {
        SamplingSettings settings = new SamplingSettings(1, 0, 1, 0, 0, 1, List.of());
        return new Group(new GroupId(0, 0, 0), problem, new int[0], 0, settings, completions);
    }
}
