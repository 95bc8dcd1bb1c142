package org.waggle.driver.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Action;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.episode.Trajectory.End;
import org.waggle.common.episode.Trajectory.Turn;
import org.waggle.common.storage.Json;

class EndingTest {
    @ParameterizedTest
    @CsvSource({"MAX_TURNS, 2 turns", "TRUNCATED, its environment", "MAX_TOKENS, 0 tokens"})
    void theReasonNamesTheLimitThatEndedAnEpisode(End end, String limit) {
        Turn turn = new Turn(new Action("go north", List.of()), List.of(), Map.of());
        Trajectory episode =
                new Trajectory(JsonNodeFactory.instance.objectNode(), List.of(turn, turn), Map.of(), end, "");
        TokenTrace trace = new TokenTrace(new float[0], new float[0], new float[0], new boolean[0]);
        Map<String, String> extra = Map.of(Completion.EPISODE, Json.line(episode));

        String reason =
                Ending.reason(new Completion(0, new int[0], "", trace, StopReason.LENGTH, Origin.PROMPT, extra));

        assertThat(reason).isEqualTo("cut off at the limit of " + limit);
    }
}
