package org.waggle.driver.observe.metrics;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.RunException;

/** Reads a whole {@code metrics.jsonl}. */
public final class MetricsFile {
    private MetricsFile() {}

    /**
     * Parses all lines in order. Text after the last newline is ignored, because the run is still writing it or was
     * killed while doing so.
     *
     * @param source the file name, for error messages
     * @param text the whole file
     * @throws RunException if a complete line is malformed; the message names the file and line
     */
    public static List<MetricsLine> parse(String source, String text) {
        List<MetricsLine> lines = new ArrayList<>();
        String[] texts = text.split("\n", -1);
        for (int i = 0; i < texts.length - 1; i++) {
            if (!texts[i].isEmpty()) {
                lines.add(parse(source, i + 1, texts[i]));
            }
        }
        return List.copyOf(lines);
    }

    private static MetricsLine parse(String source, int number, String line) {
        try {
            return MetricsLine.parse(line);
        } catch (RunException e) {
            throw new RunException(e.kind(), "%s, %s line %d".formatted(e.getMessage(), source, number), e);
        }
    }
}
