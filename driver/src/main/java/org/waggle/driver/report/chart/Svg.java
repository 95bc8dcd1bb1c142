package org.waggle.driver.report.chart;

import java.util.Locale;

/** Writes a chart's SVG elements, which are styled by the page's CSS classes. */
final class Svg {
    private final StringBuilder text = new StringBuilder();

    void open(int width, int height, String label) {
        add(
                "<svg class=\"chart\" viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">\n",
                width, height, Markup.escape(label));
    }

    void line(String style, double x1, double y1, double x2, double y2) {
        add("<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>\n", style, x1, y1, x2, y2);
    }

    void path(String style, String data) {
        if (!data.isEmpty()) {
            add("<path class=\"%s\" d=\"%s\"/>\n", style, data);
        }
    }

    void dot(String style, double x, double y) {
        add("<circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"3\"/>\n", style, x, y);
    }

    void words(String style, double x, double y, String words) {
        add("<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>\n", style, x, y, Markup.escape(words));
    }

    void upwards(double x, double y, String words) {
        add(
                "<text class=\"name\" transform=\"translate(%.1f %.1f) rotate(-90)\">%s</text>\n",
                x, y, Markup.escape(words));
    }

    /** Writes an invisible rectangle with a tooltip. */
    void tip(double x, double y, double width, double height, String words) {
        add(
                "<rect class=\"tip\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"><title>%s</title></rect>\n",
                x, y, width, height, Markup.escape(words));
    }

    String close() {
        return text.append("</svg>\n").toString();
    }

    private void add(String format, Object... arguments) {
        text.append(String.format(Locale.ROOT, format, arguments));
    }
}
