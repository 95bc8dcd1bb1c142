package org.waggle.sql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.ToolEpisode;
import org.waggle.common.storage.Json;
import org.waggle.sql.database.Database;
import org.waggle.sql.database.QueryException;

/**
 * The environment {@code sql}, bound to its database.
 *
 * @param system the instruction and the table schemas
 */
record SqlEpisodes(Database database, String system, int shownRows) implements Environment {
    private static final String TOOL = Chats.toolSchema(
            "query",
            "Runs one SELECT.",
            "{\"type\": \"object\", \"properties\": {\"sql\": {\"type\": \"string\"}}, \"required\": [\"sql\"]}");

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        return new ToolEpisode(opening(problem)) {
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

    /** A system message of the problem comes first. */
    private Chat opening(Problem problem) {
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

    /** Queries have their own limit, which excludes the import and the wait for a free connection. */
    @Override
    public boolean hasTimeLimit() {
        return false;
    }
}
