package org.waggle.driver.report;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.driver.report.chart.Markup;

/** Shows an output that is not text, and the images of a prompt. */
final class OutputHtml {
    private static final Pattern IMAGE = Pattern.compile("data:image/[a-z]+;base64,[A-Za-z0-9+/=]*");
    private static final int SHOWN_CHARACTERS = 200;

    private OutputHtml() {}

    /** Returns the HTML for a prompt's images. A data URI is embedded, and a path in the run folder becomes a link. */
    static String ofPrompt(List<String> images) {
        return images.stream()
                .map(image -> IMAGE.matcher(image).matches()
                        ? "<img class=\"input\" alt=\"An image of the prompt\" src=\"%s\"/>".formatted(image)
                        : "<a class=\"input\" href=\"./%1$s\">%1$s</a>".formatted(Markup.escape(image)))
                .collect(Collectors.joining());
    }

    /** Returns the HTML for an output given as a data URI: an embedded image, or the beginning of any other content. */
    static String of(String uri, String description) {
        if (IMAGE.matcher(uri).matches()) {
            return "<img class=\"output\" alt=\"%s\" src=\"%s\"/>".formatted(Markup.escape(description), uri);
        }
        byte[] bytes = Base64.getMimeDecoder().decode(uri.substring(uri.indexOf(',') + 1));
        return Markup.escape(new String(bytes, 0, Math.min(bytes.length, SHOWN_CHARACTERS), StandardCharsets.UTF_8));
    }
}
