package org.waggle.integration.reference;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.Collectors;
import org.waggle.common.warning.WarningKind;

/** Generates docs/reference/warnings.md from the catalog of warnings. */
final class WarningsPage {
    private static final String INTRODUCTION = """
            <!-- Generated from org.waggle.common.warning.WarningKind; see CONTRIBUTING.md. -->
            # Troubleshooting: warnings by name

            A warning's name is in the closing summary, the report, `warnings.jsonl` and the output of `waggle check`.
            The guide to runs explains how to [make warnings errors](../guides/runs.md#warnings).
            """;

    private WarningsPage() {}

    static String markdown() {
        return Arrays.stream(WarningKind.values())
                .sorted(Comparator.comparing(WarningKind::id))
                .map(kind -> "\n## %s\n\n%s\n".formatted(kind.id(), stops(kind) + kind.explanation()))
                .collect(Collectors.joining("", INTRODUCTION, ""));
    }

    private static String stops(WarningKind kind) {
        if (kind.stopsInference()) {
            return kind.isRefusal() ? "**Stops a new run, inference and an export.** " : "**Stops inference.** ";
        }
        return kind.isRefusal() ? "**Stops a new run.** " : "";
    }
}
