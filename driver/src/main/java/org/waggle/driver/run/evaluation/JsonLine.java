package org.waggle.driver.run.evaluation;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.LocalFiles;
import org.waggle.common.storage.TextFiles;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * One object of a JSON Lines stream.
 *
 * @param place its location for error messages: the line, and the file if there is one
 * @param number the one-based line number
 */
public record JsonLine(String place, int number, ObjectNode fields) {
    /** The name of the JSON field that holds plain text, as opposed to a prompt or a conversation. */
    public static final String TEXT = "text";

    private static final ObjectMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    /** Passes each non-blank line to the consumer as it arrives. */
    public static void each(InputStream in, Consumer<JsonLine> consumer) {
        try {
            each(in, "line ", consumer);
        } catch (IOException e) {
            throw RunException.input("Cannot read standard input: %s", e);
        }
    }

    /** Passes each non-blank line of a file to the consumer. Error messages include the file name. */
    public static void each(Path file, Consumer<JsonLine> consumer) {
        try (InputStream in = Files.newInputStream(file)) {
            each(in, file + " line ", consumer);
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: %s", file, LocalFiles.reason(file, e));
        }
    }

    private static void each(InputStream in, String before, Consumer<JsonLine> consumer) throws IOException {
        BufferedReader lines = new BufferedReader(TextFiles.reader(in));
        int number = 0;
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            number++;
            if (!line.isBlank()) {
                consumer.accept(new JsonLine(before + number, number, parse(before + number, line)));
            }
        }
    }

    private static ObjectNode parse(String location, String line) {
        if (!TextFiles.isDecoded(line) || TextFiles.faultOfStart(line).isPresent()) {
            throw RunException.input("Cannot read %s: it %s", location, TextFiles.NOT_UTF8);
        }
        try {
            if (MAPPER.readTree(line) instanceof ObjectNode fields) {
                return requireText(location, fields);
            }
        } catch (MismatchedInputException e) {
            throw RunException.input("Cannot read %s: it has more than one JSON value", location);
        } catch (JsonProcessingException e) {
            throw RunException.input("Cannot read %s: it is not JSON (%s)", location, reason(e));
        }
        throw RunException.input("Cannot read %s: it is not a JSON object (must be {…})", location);
    }

    /** Returns the parser's message, replacing the one for NaN and Infinity, whose advice is meant for programmers. */
    private static String reason(JsonProcessingException failure) {
        String text = failure.getOriginalMessage();
        return text.startsWith("Non-standard token")
                ? "JSON has neither NaN nor Infinity: write a finite number, or remove the line"
                : text;
    }

    /** Rejects unpaired surrogates, which JSON can express but which are not valid text. */
    private static ObjectNode requireText(String location, ObjectNode fields) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(fields.toString())) {
            throw RunException.input("Cannot read %s: it has an unpaired surrogate (\\ud800 to \\udfff)", location);
        }
        return fields;
    }

    /**
     * Tokenizes the {@code text} field, adding the tokenizer's special tokens unless {@code add_special_tokens} is
     * false.
     */
    public int[] tokens(Tokenizer tokenizer) {
        String text = text(TEXT);
        boolean special = fields.path("add_special_tokens").asBoolean(true);
        return worked(() -> special ? tokenizer.encodeSequence(text) : tokenizer.encode(text));
    }

    /**
     * Returns the error for an invalid field.
     *
     * @param rule the constraint that the value violates
     */
    public RunException invalid(String name, JsonNode value, String rule) {
        return RunException.input("Invalid %s: %s (%s), %s", name, value, rule, place);
    }

    /**
     * Returns the error for a missing field.
     *
     * @param meaning a description of the field
     */
    public RunException missing(String name, String meaning) {
        return RunException.input("Missing value: %s (%s), %s", name, meaning, place);
    }

    /** Returns the result of {@code work}, appending this line's location to any {@code RunException}. */
    public <T> T worked(Supplier<T> work) {
        try {
            return work.get();
        } catch (RunException e) {
            throw e.withSuffix(", " + place);
        }
    }

    /** Returns a required string field. */
    public String text(String name) {
        if (!fields.hasNonNull(name)) {
            throw RunException.input("Missing value: %s, %s", name, place);
        }
        return text(name, "");
    }

    /**
     * Returns a field as rewards receive dataset columns: strings unchanged, null or missing as empty, others as JSON.
     */
    public String shown(String name) {
        return shown(fields.path(name));
    }

    static String shown(JsonNode value) {
        return value.isContainerNode() ? value.toString() : value.asText("");
    }

    /** Names of the fields that are null. */
    Set<String> nulls() {
        Set<String> nulls = new TreeSet<>();
        fields.properties().forEach(field -> {
            if (field.getValue().isNull()) {
                nulls.add(field.getKey());
            }
        });
        return nulls;
    }

    /** Returns a string field, or the default if it is missing or null. */
    public String text(String name, String otherwise) {
        JsonNode value = fields.get(name);
        if (value == null || value.isNull()) {
            return otherwise;
        }
        if (!value.isTextual()) {
            throw invalid(name, value, "must be text");
        }
        return value.textValue();
    }
}
