package org.waggle.driver.report;

import java.util.List;
import java.util.Optional;
import org.waggle.driver.observe.metrics.NumberText;
import org.waggle.driver.report.chart.Markup;
import org.waggle.driver.report.chart.Page;
import org.waggle.driver.train.store.StoredSample;

/** The report section that shows one group with its rewards and advantages. */
final class GroupSection {
    private static final String NONE = "–";

    private GroupSection() {}

    static String html(SampleGroup group) {
        StoredSample first = group.samples().get(0);
        HtmlTable<StoredSample> table = new HtmlTable<>();
        ChatHtml chats = new ChatHtml(List.copyOf(group.episodes().values()));
        table.markup(
                group.episodes().isEmpty() ? "Completion" : "Episode",
                sample -> Optional.ofNullable(group.episodes().get(sample.sample()))
                        .map(chats::of)
                        .or(() -> Optional.ofNullable(group.outputs().get(sample.sample()))
                                .map(output -> OutputHtml.of(output.uri(), group.prompt())))
                        .orElseGet(() -> Markup.escape(sample.completion())));
        if (first.rewards().size() > 1) {
            first.rewards()
                    .keySet()
                    .forEach(name ->
                            table.number(name, sample -> number(sample.rewards().getOrDefault(name, Double.NaN))));
        }
        table.number("Reward", sample -> number(sample.reward()));
        table.number(
                "Advantage",
                sample -> sample.isTrained() ? (sample.advantage() > 0 ? "+" : "") + number(sample.advantage()) : NONE);
        return """
            <h2>One training group</h2>
            <p class="note">Training makes a completion with a positive advantage more likely, and one with a negative \
            advantage less likely. “–” as advantage: not trained on, or the method uses no advantages. As reward: not scored.</p>
            <h3>Step %d (group %s)</h3>
            <dl class="setup text">
            %s%s</dl>
            %s\
            """.formatted(
                        first.step(),
                        Markup.escape(first.group()),
                        "<div><dt>Prompt</dt><dd>" + OutputHtml.ofPrompt(group.images()) + chats.prompt(group.prompt())
                                + "</dd></div>",
                        first.answer().isEmpty()
                                ? ""
                                : Page.fact("Answer", first.answer(), "").strip(),
                        table.html("group", group.samples()));
    }

    private static String number(double value) {
        return Double.isFinite(value) ? NumberText.fixed(value, 2) : NONE;
    }
}
