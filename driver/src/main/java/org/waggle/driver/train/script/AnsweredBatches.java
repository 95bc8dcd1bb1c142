package org.waggle.driver.train.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The script's answers since the latest checkpoint, so that it does not score a batch again after a rollback. */
public final class AnsweredBatches {
    private final Map<UUID, Answer> answers = new ConcurrentHashMap<>();

    private record Answer(String attempt, int step, JsonNode json) {}

    AnsweredBatches() {}

    /**
     * Returns the answer that an earlier attempt got to the same call, or else asks.
     *
     * @param attempt changes with each rollback
     */
    JsonNode of(String attempt, int step, String call, Supplier<JsonNode> ask) {
        UUID key = UUID.nameUUIDFromBytes(call.getBytes(UTF_8));
        Answer known = answers.get(key);
        if (known != null && known.step() == step && !known.attempt().equals(attempt)) {
            return known.json();
        }
        JsonNode json = ask.get();
        answers.put(key, new Answer(attempt, step, json));
        return json;
    }

    /** Forgets the answers up to a step that has a checkpoint. */
    public void forgetUpTo(int step) {
        answers.values().removeIf(answer -> answer.step() <= step);
    }
}
