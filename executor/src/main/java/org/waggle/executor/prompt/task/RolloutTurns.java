package org.waggle.executor.prompt.task;

/**
 * The table {@code turns}: one row for each turn of each episode. An episode that failed before its first turn has one
 * row, with turn 0.
 */
public final class RolloutTurns {
    /**
     * The Spark SQL type of a {@link org.waggle.common.episode.Trajectory}. The episode's opening messages are kept as
     * JSON text.
     */
    public static final String TRAJECTORY = """
        STRUCT<opening: STRING,
               turns: ARRAY<STRUCT<
                 action: STRUCT<text: STRING, calls: ARRAY<STRUCT<name: STRING, arguments: STRING, error: STRING>>>,
                 observations: ARRAY<STRUCT<role: STRING, name: STRING, content: STRING, failed: BOOLEAN>>,
                 rewards: MAP<STRING, DOUBLE>>>,
               rewards: MAP<STRING, DOUBLE>, `end`: STRING, failure: STRING>\
        """;

    /** The query that derives the table {@code turns} from {@code rollouts}. */
    public static final String SQL = """
        SELECT run, step, phase, node, problem_id, group_id, sample, prompt, answer,
               coalesce(place + 1, 0) AS turn, array_size(episode.turns) AS turn_count,
               played.action.text AS text, played.action.calls AS tool_calls, played.observations AS observations,
               played.rewards AS turn_rewards, episode.rewards AS final_rewards, reward,
               episode.`end` AS end_reason, nullif(episode.failure, '') AS failure
        FROM (SELECT *, from_json(extra['episode'], '%s') AS episode
              FROM rollouts WHERE map_contains_key(extra, 'episode'))
        LATERAL VIEW OUTER posexplode(episode.turns) AS place, played
        """.formatted(TRAJECTORY);

    private RolloutTurns() {}
}
