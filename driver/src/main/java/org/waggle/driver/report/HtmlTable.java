package org.waggle.driver.report;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.waggle.driver.report.chart.Markup;

/** Builds a table column by column, escaping all text. On a narrow screen each row is a card. */
final class HtmlTable<T> {
    private record Column<T>(String style, String name, Function<T, String> html) {}

    private final List<Column<T>> columns = new ArrayList<>();

    void text(String name, Function<T, String> value) {
        markup(name, value.andThen(Markup::escape));
    }

    /** Adds a column of text whose cells the caller has escaped. */
    void markup(String name, Function<T, String> html) {
        columns.add(new Column<>("text", Markup.escape(name), html));
    }

    void number(String name, Function<T, String> value) {
        columns.add(new Column<>("number", Markup.escape(name), value.andThen(Markup::escape)));
    }

    String html(String style, List<T> rows) {
        StringBuilder html =
                new StringBuilder("<div class=\"scroll\"><table class=\"cards " + style + "\">\n<thead><tr>");
        columns.forEach(column -> html.append("<th class=\"%s\">%s</th>".formatted(column.style(), column.name())));
        html.append("</tr></thead>\n<tbody>\n");
        for (T row : rows) {
            html.append("<tr>");
            columns.forEach(column -> html.append("<td class=\"%s\" data-name=\"%s\"><div>%s</div></td>"
                    .formatted(column.style(), column.name(), column.html().apply(row))));
            html.append("</tr>\n");
        }
        return html.append("</tbody>\n</table></div>\n").toString();
    }
}
