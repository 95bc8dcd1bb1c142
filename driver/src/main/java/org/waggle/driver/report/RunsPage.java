package org.waggle.driver.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.driver.observe.status.RunColumn;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.RunStatus;
import org.waggle.driver.report.chart.Markup;
import org.waggle.driver.report.chart.Page;

/** The page that lists runs, for a server and for a folder alike. Like a report, it has no scripts. */
public final class RunsPage {
    /** The query parameter that names a run by its id. */
    public static final String RUN = "run";

    private final Links links;
    private final List<RunStatus> newestFirst;

    /** Where the page leads. */
    public interface Links {
        /** Returns the URL of a run's report, if it has one. */
        Optional<String> report(RunStatus run);

        /** Returns the URL of a run's log, if it has one. */
        Optional<String> log(RunStatus run);

        /** Returns the command that chooses other runs to compare; empty if a server takes them as parameters. */
        Optional<String> choosingCommand();
    }

    /** Creates the page of some runs, which are given oldest first. */
    public RunsPage(List<RunStatus> runs, Links links) {
        this.links = links;
        this.newestFirst = new ArrayList<>(runs);
        Collections.reverse(newestFirst);
    }

    /** Returns the whole page, with all text from the runs escaped. */
    public String html(RunComparison chosen) {
        String choosing = links.choosingCommand()
                .map(command -> "To compare runs: <code>" + Markup.escape(command) + "</code>")
                .orElse("<button>Compare the selected runs</button> <a href=\"../jobs/\">Spark's jobs</a>");
        String list = newestFirst.isEmpty()
                ? "<p>There are no runs yet.</p>\n"
                : "<form><p class=\"choosing\">%s</p>\n%s</form>\n".formatted(choosing, table(chosen));
        return Page.of(
                "Runs · Waggle",
                "<h1>Runs</h1>\n<p class=\"note\">%s</p>\n%s%s".formatted(counts(), chosen.html(), list));
    }

    private String counts() {
        return Stream.of(RunState.values())
                .map(state -> Map.entry(
                        state,
                        newestFirst.stream().filter(run -> run.state() == state).count()))
                .filter(count -> count.getValue() > 0)
                .map(count -> count.getValue() + " " + count.getKey())
                .collect(Collectors.joining(" · "));
    }

    private String table(RunComparison chosen) {
        HtmlTable<RunStatus> table = new HtmlTable<>();
        for (RunColumn column : RunColumn.values()) {
            switch (column) {
                case RUN -> table.markup(column.title(), run -> checkbox(run, chosen) + name(run));
                case STATE -> table.markup(column.title(), RunsPage::state);
                case PROGRESS, REWARD, SCORE -> table.number(column.title(), column::of);
                default -> table.text(column.title(), column::of);
            }
        }
        return table.html("runs", newestFirst);
    }

    private String checkbox(RunStatus run, RunComparison chosen) {
        return links.choosingCommand().isPresent()
                ? ""
                : "<input type=\"checkbox\" name=\"%s\" value=\"%2$s\" aria-label=\"Compare %2$s\"%3$s/> "
                        .formatted(RUN, Markup.escape(run.id()), chosen.has(run.id()) ? " checked=\"\"" : "");
    }

    private String name(RunStatus run) {
        return links.report(run).map(url -> link(url, run.id())).orElse(Markup.escape(run.id()))
                + links.log(run)
                        .map(url -> " <small>" + link(url, "log") + "</small>")
                        .orElse("");
    }

    private static String link(String url, String text) {
        return "<a href=\"%s\">%s</a>".formatted(Markup.escape(url), Markup.escape(text));
    }

    private static String state(RunStatus run) {
        String reason = run.message()
                .lines()
                .findFirst()
                .map(line -> "\n<small>" + Markup.escape(line) + "</small>")
                .orElse("");
        return "<b class=\"%s\">%s</b>%s".formatted(run.state(), RunColumn.STATE.of(run), reason);
    }
}
