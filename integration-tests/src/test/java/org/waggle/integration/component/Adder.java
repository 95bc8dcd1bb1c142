package org.waggle.integration.component;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.ToolEpisode;
import org.waggle.common.storage.Json;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** One tool. The opening shows the row's columns; the problem {@code locked} cannot be opened. */
@Doc("Adds two numbers.")
public record Adder(
        @Default("false") @Doc("Whether every opening differs.")
        boolean ignoresSeed) implements Environment {
    @Override
    public boolean takesSourceColumns() {
        return true;
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        if (problem.prompt().equals("locked")) {
            throw RunException.input("Cannot open the adder");
        }
        String more =
                ignoresSeed ? UUID.randomUUID().toString() : problem.extra().getOrDefault(ReservedExtra.COLUMNS, "");
        Chat opening = Chats.withTools(
                Chats.appended(Chats.of(problem), " ", more),
                List.of(Chats.toolSchema("add", "a + b", "{\"properties\": {\"a\": {}, \"b\": {}}}")));
        return new ToolEpisode(opening) {
            @Override
            protected Observation call(ToolCall call) throws Exception {
                JsonNode numbers = Json.parse(call.arguments());
                return Observation.result(
                        "add",
                        String.valueOf(numbers.required("a").asInt()
                                + numbers.required("b").asInt()));
            }

            @Override
            public Map<String, Double> finish() {
                return Map.of("done", 1.0);
            }
        };
    }
}
