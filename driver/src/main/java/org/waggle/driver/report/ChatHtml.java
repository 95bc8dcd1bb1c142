package org.waggle.driver.report;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.episode.Trajectory;
import org.waggle.driver.report.chart.Markup;

/**
 * Renders the episodes of one problem as HTML chats, escaping all text. Initial messages that all episodes share are
 * shown once.
 */
record ChatHtml(List<Trajectory> episodes) {
    private boolean shareOpening() {
        return episodes.stream().map(Trajectory::opening).distinct().count() == 1;
    }

    /**
     * Returns HTML for the tool schemas and initial messages that all episodes share, or the escaped {@code otherwise}
     * if they share none.
     */
    String prompt(String otherwise) {
        return shareOpening() ? html(TranscriptLine.opening(episodes.get(0).opening())) : Markup.escape(otherwise);
    }

    String of(Trajectory episode) {
        return html(Stream.of(
                        shareOpening() ? List.<TranscriptLine>of() : TranscriptLine.opening(episode.opening()),
                        TranscriptLine.afterOpening(episode),
                        episode.failure().isEmpty()
                                ? List.<TranscriptLine>of()
                                : List.of(new TranscriptLine(TranscriptLine.Kind.ERROR, "failure", episode.failure())))
                .flatMap(List::stream)
                .toList());
    }

    private static String html(List<TranscriptLine> lines) {
        return lines.stream().map(ChatHtml::item).collect(Collectors.joining("", "<ol class=\"chat\">", "</ol>"));
    }

    /**
     * Returns the HTML of a transcript line. Tool schemas are collapsed, because they would push the question out of
     * view.
     */
    private static String item(TranscriptLine line) {
        String label = "<b>" + Markup.escape(line.label()) + "</b>";
        String text = Markup.escape(line.text());
        String content = line.kind() == TranscriptLine.Kind.SCHEMA
                ? "<details><summary>%s</summary>%s</details>".formatted(label, text)
                : label + " " + text;
        return "<li class=\"%s\">%s</li>".formatted(line.kind().name().toLowerCase(Locale.ROOT), content);
    }
}
