package org.waggle.driver.chart;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Self-contained CSS for chart pages, in light and dark mode, on desktop and mobile. */
public final class ChartStyle {
    private ChartStyle() {}

    /** Returns the style sheet to inline in the page. */
    public static String css() {
        try (InputStream in = Objects.requireNonNull(ChartStyle.class.getResourceAsStream("style.css"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
