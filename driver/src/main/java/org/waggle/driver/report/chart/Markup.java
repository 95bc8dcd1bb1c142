package org.waggle.driver.report.chart;

/** HTML escaping. */
public final class Markup {
    private Markup() {}

    /** Escapes text for HTML content and quoted attributes. */
    public static String escape(String text) {
        StringBuilder escaped = new StringBuilder(text.length());
        text.codePoints().forEach(point -> append(escaped, point));
        return escaped.toString();
    }

    private static void append(StringBuilder escaped, int point) {
        switch (point) {
            case '&' -> escaped.append("&amp;");
            case '<' -> escaped.append("&lt;");
            case '>' -> escaped.append("&gt;");
            case '"' -> escaped.append("&quot;");
            case '\'' -> escaped.append("&#39;");
            case '\n', '\t' -> escaped.appendCodePoint(point);
            default -> escaped.appendCodePoint(isAllowed(point) ? point : 0xFFFD);
        }
    }

    /**
     * Returns false for control characters and lone surrogates. Models do emit them, and they would make the page
     * invalid.
     */
    private static boolean isAllowed(int point) {
        return !Character.isISOControl(point) && (point < 0xD800 || point > 0xDFFF);
    }
}
