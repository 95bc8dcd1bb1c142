package org.waggle.remote.openenv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.remote.ServerFailures;

/** Nothing here connects. */
class OpenEnvMessagesTest {
    private static final String URL = "http://127.0.0.1:8000";
    private static final ObjectNode EMPTY = JsonNodeFactory.instance.objectNode();
    private static final String OBSERVATION = "{\"metadata\": {}, \"run\": {\"out\": \"hi\"}, \"none\": null}";

    private static OpenEnvMessages reading(String field) {
        return new OpenEnvMessages(new OpenEnv(
                URL + "?key=hunter2", "code", field, EMPTY, List.of(), Map.of(), 1, 1, true, ServerFailures.OUTAGES));
    }

    private static JsonNode response(String reward) throws JsonProcessingException {
        return Json.parse(
                "{\"type\": \"observation\", \"data\": {\"observation\": %s, \"reward\": %s, \"done\": false}}"
                        .formatted(OBSERVATION, reward));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        run.out | hi
        run     | {"out":"hi"}
        none    | ''
        ''      | {"run":{"out":"hi"},"none":null}
        """)
    void theRecipeSelectsTheObservation(String field, String text) throws JsonProcessingException {
        assertThat(reading(field).outcome(response("1")).observations()).containsExactly(Observation.user(text));
    }

    @Test
    void anObservationLosesAShortKeyOnlyIfItReadsLikeAnError() throws JsonProcessingException {
        String response = "{\"data\": {\"observation\": {\"out\": \"%s hunter2\"}}}";

        assertThat(reading("out")
                        .outcome(Json.parse(response.formatted("Error:")))
                        .observations())
                .containsExactly(Observation.user("Error: ***"));
        assertThat(reading("out")
                        .outcome(Json.parse(response.formatted("Hello")))
                        .observations())
                .containsExactly(Observation.user("Hello hunter2"));
    }

    @Test
    void aWrongObservationFieldListsTheRightOnes() throws JsonProcessingException {
        JsonNode response = response("1");

        assertThatThrownBy(() -> reading("text").opening(asking(""), response, List.of()))
                .hasMessage(
                        "Cannot call %s: the observation has no text (observation-field); its fields are metadata,"
                                + " run, none",
                        URL);
    }

    private static Problem asking(String prompt) {
        return new Problem("p", prompt, "", Map.of());
    }

    private static String opening(String prompt, String metadata) throws JsonProcessingException {
        JsonNode reset = Json.parse("{\"data\": {\"observation\": {\"metadata\": %s}}}".formatted(metadata));
        return Chats.tree(reading("").opening(asking(prompt), reset, List.of("a tool")))
                .at("/messages/0/content")
                .asText();
    }

    @Test
    void aTaskInMetadataIsShownOnceAndWithoutItsSolution() throws JsonProcessingException {
        String metadata = "{\"question\": \"2+2?\", \"answer\": \"4\", \"task\": {\"answer\": 4}}";

        assertThat(opening("", metadata)).isEqualTo("2+2?");
        assertThat(opening("Solve.", metadata)).isEqualTo("Solve.\n\n2+2?");
        assertThat(opening("What is 2+2?", metadata)).isEqualTo("What is 2+2?");
    }

    @Test
    void aTaskIsNoErrorHoweverItBegins() throws JsonProcessingException {
        assertThat(opening("", "{\"task\": \"Error: hunter2 is lost\"}")).isEqualTo("Error: hunter2 is lost");
    }

    @Test
    void otherMetadataNeedsAPrompt() throws JsonProcessingException {
        String metadata = "{\"status\": \"ready\", \"riddle\": \"2+2?\"}";

        assertThat(opening("Solve.", metadata)).isEqualTo("Solve.");
        assertThatThrownBy(() -> opening("", metadata))
                .hasMessageContaining("the policy would see no task")
                .hasMessageEndingWith("set observation-field to one of metadata.status, metadata.riddle");
    }

    @Test
    void aRewardIsANumberABooleanOrAbsent() throws JsonProcessingException {
        JsonNode text = response("\"hunter2\"");

        assertThat(reading("").outcome(response("true")).rewards()).isEqualTo(Map.of("reward", 1.0));
        assertThat(reading("").outcome(response("null")).rewards()).isEmpty();
        assertThatThrownBy(() -> reading("").outcome(text)).hasMessageEndingWith("the reward is not a number: \"***\"");
    }

    @Test
    void anyResponseIsAnOutcomeOrANamedFailure() throws JsonProcessingException {
        List<String> values =
                List.of("null", "1", "\"error\"", "\"VALIDATION_ERROR\"", "[]", "[{\"loc\": 1}]", OBSERVATION);
        String template =
                "{\"type\": %s, \"data\": {\"observation\": %s, \"reward\": %s, \"code\": %s, \"errors\": %s}}";
        for (int i = 0; i < 2000; i++) {
            Object[] parts = new Object[5];
            for (int part = 0; part < parts.length; part++) {
                parts[part] = values.get((int) new Seed(i).at(part).below(values.size()));
            }
            JsonNode response = Json.parse(template.formatted(parts));
            try {
                assertThat(reading("run").outcome(response).observations()).hasSize(1);
            } catch (RunException e) {
                assertThat(e).hasMessageStartingWith("Cannot call " + URL);
            }
        }
    }

    @Test
    void aResetColumnMustExist() {
        OpenEnv settings =
                new OpenEnv(URL, "", "", EMPTY, List.of("level"), Map.of(), 1, 1, true, ServerFailures.OUTAGES);

        assertThat(settings.resetArguments(new Problem("p", "", "", Map.of("level", "easy")), new Seed(1))
                        .path("level")
                        .asText())
                .isEqualTo("easy");
        assertThatThrownBy(() -> settings.resetArguments(new Problem("p", "", "", Map.of()), new Seed(1)))
                .hasMessage("Missing value: column level (reset-columns names it)");
    }

    @ParameterizedTest
    @CsvSource({
        "http://host:1, ws://host:1/ws",
        "https://host/env/?key=a%20b, wss://host/env/ws?key=a%20b",
        "http://host/ws, ws://host/ws"
    })
    void theWebSocketIsBelowTheBaseUrl(URI base, URI endpoint) {
        assertThat(OpenEnvSession.endpoint(base)).isEqualTo(endpoint);
    }

    @Test
    void invalidSettingsAreRejected() {
        assertThatThrownBy(() -> new OpenEnv(
                        "ws://host", "", "", EMPTY, List.of(), Map.of(), 1, 1, true, ServerFailures.OUTAGES))
                .hasMessage("Invalid url: ws://host (must begin with http:// or https:// and a host)");
        assertThatThrownBy(
                        () -> new OpenEnv(URL, "", "", EMPTY, List.of(), Map.of(), 1, 0, true, ServerFailures.OUTAGES))
                .hasMessage("Invalid queue-seconds: 0 (must be >= 1)");
    }
}
