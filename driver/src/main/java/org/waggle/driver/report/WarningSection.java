package org.waggle.driver.report;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.warning.RunWarning;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.progress.WarningList;
import org.waggle.driver.report.chart.Markup;

/** The warnings at the top of a report. */
final class WarningSection {
    private WarningSection() {}

    /** Returns the section, or nothing for a run without warnings. */
    static String html(List<RunWarning> warnings, List<MetricsLine> lines) {
        String items = Stream.concat(WarningList.condensed(warnings).stream(), unnamed(warnings, lines))
                .map(WarningSection::item)
                .collect(Collectors.joining());
        return items.isEmpty() ? "" : "<h2>Warnings</h2>\n<ul class=\"warnings\">\n" + items + "</ul>\n";
    }

    /** Returns the hints of steps that an earlier release ran, which only the metrics hold. */
    private static Stream<RunWarning> unnamed(List<RunWarning> warnings, List<MetricsLine> lines) {
        Set<Integer> recorded = warnings.stream().map(RunWarning::step).collect(Collectors.toSet());
        return lines.stream()
                .filter(line -> !recorded.contains(line.step()))
                .flatMap(line -> line.hints().stream().map(hint -> new RunWarning("", hint, line.step())));
    }

    private static String item(RunWarning warning) {
        String name = warning.name().isEmpty() ? "" : "<code>%s</code> ".formatted(Markup.escape(warning.name()));
        return "<li>%s%s</li>\n".formatted(name, Markup.escape(warning.located()));
    }
}
