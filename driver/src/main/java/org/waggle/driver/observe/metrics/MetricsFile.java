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
        int number = 1;
        int start = 0;
        for (int end = text.indexOf('\n'); end >= 0; end = text.indexOf('\n', start)) {
            if (end > start) {
                lines.add(parse(source, number, text.substring(start, end)));
            }
            number++;
            start = end + 1;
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
