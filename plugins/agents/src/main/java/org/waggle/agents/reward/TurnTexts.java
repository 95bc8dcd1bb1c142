package org.waggle.agents.reward;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Observation;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.RunException;

/** The observations of episodes as one text for each turn. */
final class TurnTexts {
    private TurnTexts() {}

    /** Returns what each turn of an episode observed, [turns]; empty for a turn without an observation. */
    static List<String> of(Completion completion) {
        Trajectory trajectory = Trajectory.of(completion)
                .orElseThrow(() -> RunException.input(
                        "Missing value: environment (an intrinsic reward scores the observations of episodes)"));
        return trajectory.turns().stream()
                .map(turn -> turn.observations().stream()
                        .map(Observation::content)
                        .collect(Collectors.joining("\n"))
                        .strip())
                .toList();
    }

    /** Returns the non-empty observation texts of all turns of a group's episodes, in order. */
    static Stream<String> of(Group group) {
        return group.completions().stream().flatMap(each -> of(each).stream()).filter(text -> !text.isEmpty());
    }
}
