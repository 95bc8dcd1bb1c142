package org.waggle.integration.reference;

import java.util.Comparator;
import java.util.stream.Collectors;
import org.waggle.common.warning.WarningKind;
import org.waggle.common.warning.WarningKinds;

/** Generates docs/reference/warnings.md from the catalog of warnings. */
final class WarningsPage {
    private static final String INTRODUCTION = """
            <!-- Generated from the enums in org.waggle.common.warning; see CONTRIBUTING.md. -->
            # Troubleshooting: warnings by name

            A warning's name is in the closing summary, the report, `warnings.jsonl` and the output of `waggle check`.
            The guide to runs explains how to [make warnings errors](../guides/runs.md#warnings).
            """;

    private WarningsPage() {}

    static String markdown() {
        return WarningKinds.TOPICS.stream()
                .map(WarningsPage::section)
                .collect(Collectors.joining("", INTRODUCTION, ""));
    }

    private static String section(WarningKinds.Topic topic) {
        return topic.kinds().stream()
                .sorted(Comparator.comparing(WarningKind::id))
                .map(kind -> "\n### %s\n\n%s\n".formatted(kind.id(), kind.explanation()))
                .collect(Collectors.joining("", "\n## %s\n".formatted(topic.title()), ""));
    }
}
