package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.SizeLimit;

/** Converts a problem's extra values to and from a JSON object. */
public final class ExtraText {
    private static final ObjectMapper JSON = new ObjectMapper(SizeLimit.jsonFactory());
    private static final TypeReference<Map<String, String>> TEXTS = new TypeReference<>() {};

    private ExtraText() {}

    /** Encodes the values as JSON. */
    public static String of(Map<String, String> extra) {
        return Json.line(extra);
    }

    /** Decodes what {@link #of} returned. */
    public static Map<String, String> parse(String json) {
        try {
            return JSON.readValue(json, TEXTS);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot read %s as JSON".formatted(json), e);
        }
    }
}
