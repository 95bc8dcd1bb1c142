package org.waggle.driver.report.chart;

import org.waggle.common.storage.JarText;

/** Self-contained CSS for chart pages, in light and dark mode, on desktop and mobile. */
public final class ChartStyle {
    private ChartStyle() {}

    /** Returns the style sheet to inline in the page. */
    public static String css() {
        return JarText.of(ChartStyle.class, "style.css");
    }
}
