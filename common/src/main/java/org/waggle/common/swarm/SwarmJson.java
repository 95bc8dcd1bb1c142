package org.waggle.common.swarm;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.waggle.common.data.RejectedException;
import org.waggle.common.data.Rejection;
import org.waggle.common.storage.Json;

/** The swarm's JSON: snake case, with no missing or unknown fields. Untrusted input is parsed with size limits. */
final class SwarmJson {
    private static final int MAX_NAME_LENGTH = 64;
    private static final ObjectMapper OWN = mapper(StreamReadConstraints.defaults());
    private static final ObjectMapper FOREIGN = mapper(StreamReadConstraints.builder()
            .maxNestingDepth(2)
            .maxStringLength(4096)
            .maxNumberLength(20)
            .build());

    private SwarmJson() {}

    private static ObjectMapper mapper(StreamReadConstraints constraints) {
        JsonFactory factory = JsonFactory.builder()
                .streamReadConstraints(constraints)
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .build();
        return JsonMapper.builder(factory)
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                .build();
    }

    static byte[] bytes(Object value) {
        return Json.line(value).getBytes(StandardCharsets.UTF_8);
    }

    static <T> T own(byte[] json, Class<T> type) throws IOException {
        return OWN.readValue(json, type);
    }

    static <T> T foreign(byte[] json, Class<T> type) throws RejectedException {
        try {
            requireShortNames(json);
            return FOREIGN.readValue(json, type);
        } catch (IOException | RuntimeException e) {
            throw new RejectedException(Rejection.ENVELOPE, "the header is invalid");
        }
    }

    /**
     * Rejects JSON with an overlong field name, which Spark 3.5's Jackson cannot limit itself. Uses a temporary
     * factory, because a factory caches the names that it reads.
     */
    private static void requireShortNames(byte[] json) throws IOException {
        JsonFactory factory = JsonFactory.builder()
                .streamReadConstraints(FOREIGN.getFactory().streamReadConstraints())
                .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
                .build();
        try (JsonParser parser = factory.createParser(json)) {
            while (parser.nextToken() != null) {
                if (parser.hasToken(JsonToken.FIELD_NAME)
                        && parser.currentName().length() > MAX_NAME_LENGTH) {
                    throw new IOException("A name is longer than %d characters".formatted(MAX_NAME_LENGTH));
                }
            }
        }
    }
}
