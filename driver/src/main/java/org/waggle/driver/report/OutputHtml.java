package org.waggle.driver.report;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Pattern;
import org.waggle.driver.chart.Markup;

/** Shows an output that is not text. */
final class OutputHtml {
    private static final Pattern IMAGE = Pattern.compile("data:image/[a-z]+;base64,[A-Za-z0-9+/=]*");
    private static final int SHOWN_CHARACTERS = 200;

    private OutputHtml() {}

    /** Returns the HTML for an output given as a data URI: an embedded image, or the beginning of any other content. */
    static String of(String uri, String description) {
        if (IMAGE.matcher(uri).matches()) {
            return "<img class=\"output\" alt=\"%s\" src=\"%s\"/>".formatted(Markup.escape(description), uri);
        }
        byte[] bytes = Base64.getMimeDecoder().decode(uri.substring(uri.indexOf(',') + 1));
        return Markup.escape(new String(bytes, 0, Math.min(bytes.length, SHOWN_CHARACTERS), StandardCharsets.UTF_8));
    }
}
