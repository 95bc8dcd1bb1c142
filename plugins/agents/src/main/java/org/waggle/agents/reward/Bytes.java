package org.waggle.agents.reward;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;

/** Stores the states and observations of learned rewards, which are records of plain values, as JSON. */
final class Bytes {
    private Bytes() {}

    static byte[] of(Object value) {
        return Json.line(value).getBytes(StandardCharsets.UTF_8);
    }

    static <T> T read(byte[] bytes, Class<T> type) {
        try {
            return Json.as(Json.parse(bytes), type);
        } catch (IOException e) {
            throw RunException.input("Cannot read the state of a learned reward: %s", e);
        }
    }
}
