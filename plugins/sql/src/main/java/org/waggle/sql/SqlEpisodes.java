package org.waggle.sql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.TableReader.OwnSchemas;
import org.waggle.common.spi.ToolEpisode;
import org.waggle.common.storage.Json;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.QueryException;

/**
 * The environment {@code sql}, bound to its databases.
 *
 * @param sharedSchemas the table schemas, if all problems have the same
 */
record SqlEpisodes(Databases databases, String instruction, String sharedSchemas, int shownRows)
        implements Environment, OwnSchemas {
    private static final String OBSERVATION = "<observation>";
    private static final String TOOL = Chats.toolSchema(
            "query",
            "Runs one SELECT.",
            "{\"type\": \"object\", \"properties\": {\"sql\": {\"type\": \"string\"}}, \"required\": [\"sql\"]}");

    static SqlEpisodes of(Databases databases, String instruction, int shownRows) {
        String schemas =
                databases instanceof Databases.Shared shared ? shared.database().schemas() : "";
        return new SqlEpisodes(databases, instruction, schemas, shownRows);
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        Database database = databases.of(problem);
        String schemas = sharedSchemas.isEmpty() ? database.schemas() : sharedSchemas;
        boolean exploresInTags = exploresInTags(problem);
        return new ToolEpisode(opening(problem, (instruction + "\n" + schemas).strip())) {
            @Override
            public Outcome step(Action action) {
                return FinalQuery.exploratory(action.text())
                        .filter(sql -> exploresInTags && action.calls().isEmpty())
                        .map(sql -> Outcome.of(List.of(observation(database, sql))))
                        .orElseGet(() -> super.step(action));
            }

            @Override
            protected Observation call(ToolCall call) throws JsonProcessingException, QueryException {
                JsonNode sql = Json.parse(call.arguments()).path("sql");
                return sql.isTextual()
                        ? Observation.result(
                                call.name(), database.query(sql.textValue()).text(shownRows))
                        : error(call, "the argument sql must be a string");
            }
        };
    }

    /**
     * Returns whether the prompt requests SkyRL-SQL's format: queries in {@code <sql>} tags, and the answer in
     * {@code <solution>} tags.
     */
    private boolean exploresInTags(Problem problem) {
        String asked = instruction + Chats.of(problem).json();
        return asked.contains("<sql>") && asked.contains("<solution>");
    }

    /** Returns whether a turn's {@code <sql>} tag was run as a query. */
    static boolean exploredInTags(Trajectory.Turn turn) {
        return FinalQuery.exploratory(turn.action().text()).isPresent()
                && turn.observations().stream().anyMatch(seen -> seen.content().startsWith(OBSERVATION));
    }

    private Observation observation(Database database, String sql) {
        String template = OBSERVATION + "\n%s\n</observation>";
        try {
            return Observation.user(template.formatted(database.query(sql).text(shownRows)));
        } catch (QueryException e) {
            return new Observation("user", "", template.formatted("Error: " + e.getMessage()), true);
        }
    }

    @Override
    public Optional<Problem> withLongestSchemas(Stream<Problem> problems) {
        if (databases instanceof Databases.Shared) {
            return Optional.empty();
        }
        Map<Database, Integer> lengths = new HashMap<>();
        return problems.max(Comparator.comparingInt(problem -> lengths.computeIfAbsent(
                databases.of(problem), database -> database.schemas().length())));
    }

    /**
     * Returns the problem's chat with the query tool added, and with {@code system} appended to its system message,
     * which is created if missing.
     */
    private static Chat opening(Problem problem, String system) {
        ObjectNode chat = Chats.tree(Chats.of(problem));
        ArrayNode messages = chat.withArray(Chats.MESSAGES);
        ObjectNode first = messages.get(0).path(Chats.ROLE).asText().equals("system")
                ? (ObjectNode) messages.get(0)
                : messages.insertObject(0).put(Chats.ROLE, "system");
        if (first.path(Chats.CONTENT) instanceof ArrayNode parts) {
            parts.addObject().put("type", "text").put("text", "\n\n" + system);
        } else {
            first.put(Chats.CONTENT, (first.path(Chats.CONTENT).asText("") + "\n\n" + system).strip());
        }
        return Chats.withTools(new Chat(chat.toString()), List.of(TOOL));
    }

    /**
     * Returns false: queries have their own timeout, which excludes importing the tables and waiting for a free
     * connection.
     */
    @Override
    public boolean hasTimeLimit() {
        return false;
    }
}
