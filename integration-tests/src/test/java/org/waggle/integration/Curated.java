package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.testbeds.letter.GoldValues;

/**
 * The result of {@code waggle curate}.
 *
 * @param printed its standard output
 */
record Curated(Path folder, String printed) {
    private static final ObjectMapper JSON = new ObjectMapper();

    static Waggle.Outcome tried(String data, Path out, String... options) {
        return Waggle.spark(
                SharedSpark.MASTER,
                Stream.concat(Stream.of("curate", data, "--out", out.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    static Curated run(String data, Path out, String... options) {
        Waggle.Outcome outcome = tried(data, out, options);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new Curated(out, outcome.out());
    }

    /** Returns the rows in {@code kept} or {@code dropped}, in order. */
    List<JsonNode> rows(String kind) {
        try (Stream<Path> files = Files.list(folder.resolve(kind))) {
            List<JsonNode> rows = new ArrayList<>();
            for (Path file : files.filter(path -> path.toString().endsWith(".jsonl"))
                    .sorted()
                    .toList()) {
                for (String line : Files.readAllLines(file)) {
                    rows.add(JSON.readTree(line));
                }
            }
            return rows;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the task that the command suggests for training. */
    String task() {
        return printed.substring(printed.indexOf("task: ") + "task: ".length()).strip();
    }

    /** Counts the outcomes on {@link LetterPairs}, where the gold reward shows which labels were wrong. */
    Noise noise() {
        List<JsonNode> kept = rows("kept");
        List<JsonNode> dropped = rows("dropped");
        List<JsonNode> flipped = kept.stream()
                .filter(row -> row.at("/curation/action").asText().equals("flipped"))
                .toList();
        long found = flipped.size() - wrong(flipped) + wrong(dropped);
        long missed = wrong(kept) - wrong(flipped);
        return new Noise(
                (double) found / (flipped.size() + dropped.size()),
                (double) found / (found + missed),
                (double) wrong(kept) / kept.size(),
                (double) kept.size() / (kept.size() + dropped.size()));
    }

    private static long wrong(List<JsonNode> rows) {
        return rows.stream().filter(Curated::isMislabelled).count();
    }

    static boolean isMislabelled(JsonNode row) {
        return GoldValues.score(row.path("chosen").asText())
                < GoldValues.score(row.path("rejected").asText());
    }

    /**
     * Shares of pairs.
     *
     * @param precision of the flipped or dropped ones, those that were mislabelled
     * @param recall of the mislabelled ones, those that were flipped or dropped
     * @param remaining of the kept ones, those that are mislabelled now
     * @param kept of all, the kept ones
     */
    record Noise(double precision, double recall, double remaining, double kept) {}
}
