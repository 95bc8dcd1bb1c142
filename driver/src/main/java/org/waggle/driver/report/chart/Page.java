package org.waggle.driver.report.chart;

import org.waggle.common.storage.JarText;

/** Builds self-contained HTML pages, without scripts or external fonts and images. They are also well-formed XML. */
public final class Page {
    private Page() {}

    /**
     * Returns a complete page.
     *
     * @param title plain text
     * @param body HTML whose text is already escaped
     */
    public static String of(String title, String body) {
        return """
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8"/>
            <meta name="viewport" content="width=device-width, initial-scale=1"/>
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; img-src data:; style-src 'unsafe-inline'"/>
            <title>%s</title>
            <style>
            %s</style>
            </head>
            <body>
            %s</body>
            </html>
            """.formatted(Markup.escape(title), JarText.of(Page.class, "style.css"), body);
    }

    /** Renders a collapsed block of preformatted text. */
    public static String collapsed(String summary, String preformatted) {
        return "<details><summary>%s</summary><pre>%s</pre></details>\n"
                .formatted(Markup.escape(summary), Markup.escape(preformatted));
    }

    /**
     * Renders a name and value for the page's summary.
     *
     * @param note a smaller line below; may be empty
     */
    public static String fact(String name, String value, String note) {
        String small = note.isEmpty() ? "" : "<small>" + Markup.escape(note) + "</small>";
        return "<div><dt>%s</dt><dd>%s%s</dd></div>\n".formatted(Markup.escape(name), Markup.escape(value), small);
    }
}
