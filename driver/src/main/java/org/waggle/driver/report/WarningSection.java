package org.waggle.driver.report;

import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.warning.RunWarning;
import org.waggle.driver.observe.progress.WarningList;
import org.waggle.driver.report.chart.Markup;

/** The warnings at the top of a report. */
final class WarningSection {
    private WarningSection() {}

    /** Returns the section, or nothing for a run without warnings. */
    static String html(List<RunWarning> warnings) {
        String items = WarningList.condensed(warnings).stream()
                .map(WarningSection::item)
                .collect(Collectors.joining());
        return items.isEmpty() ? "" : "<h2>Warnings</h2>\n<ul class=\"warnings\">\n" + items + "</ul>\n";
    }

    private static String item(RunWarning warning) {
        String name = warning.name().isEmpty() ? "" : "<code>%s</code> ".formatted(Markup.escape(warning.name()));
        return "<li>%s%s</li>\n".formatted(name, Markup.escape(warning.located()));
    }
}
