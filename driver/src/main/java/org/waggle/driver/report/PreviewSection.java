package org.waggle.driver.report;

import java.util.List;
import java.util.Optional;
import org.waggle.driver.report.chart.Markup;

/** The report section that shows completions of the same held-out prompts before and after training, side by side. */
final class PreviewSection {
    private PreviewSection() {}

    static String html(List<Preview> previews) {
        String heading = "<h2>Held-out prompts before and after training</h2>\n";
        if (previews.isEmpty()) {
            return heading + "<p class=\"note\">This run stored no completions of held-out prompts.</p>\n";
        }
        Preview last = previews.get(previews.size() - 1);
        HtmlTable<Preview.Row> table = new HtmlTable<>();
        table.markup(
                "Prompt",
                row -> OutputHtml.ofPrompt(row.images())
                        + (row.episode().isEmpty()
                                ? Markup.escape(row.prompt())
                                : chats(previews, row).prompt(row.prompt())));
        if (last.rows().stream().anyMatch(row -> !row.answer().isEmpty())) {
            table.text("Answer", Preview.Row::answer);
        }
        previews.forEach(preview -> table.markup(
                preview.phase().isEmpty()
                        ? "Before training"
                        : "After %s (step %d)".formatted(preview.phase(), preview.step()),
                row -> same(preview, row).map(own -> completion(previews, own)).orElse("–")));
        return heading
                + "<p class=\"note\">Greedy completions of %s%s.</p>\n"
                        .formatted(
                                Markup.escape(last.model()),
                                last.rows().stream()
                                                .allMatch(row -> row.episode().isEmpty()
                                                        && row.output().isEmpty())
                                        ? "; […] marks the token limit"
                                        : "")
                + table.html("previews", last.rows());
    }

    private static Optional<Preview.Row> same(Preview preview, Preview.Row problem) {
        return preview.rows().stream()
                .filter(row -> row.index() == problem.index() && row.prompt().equals(problem.prompt()))
                .findFirst();
    }

    private static String completion(List<Preview> previews, Preview.Row row) {
        if (!row.output().isEmpty()) {
            return OutputHtml.of(row.output(), row.prompt());
        }
        return row.trajectory()
                .map(episode -> chats(previews, row).of(episode))
                .orElseGet(() -> Markup.escape(row.completion() + (row.truncated() ? " […]" : "")));
    }

    private static ChatHtml chats(List<Preview> previews, Preview.Row problem) {
        return new ChatHtml(previews.stream()
                .flatMap(preview -> same(preview, problem).flatMap(Preview.Row::trajectory).stream())
                .toList());
    }
}
