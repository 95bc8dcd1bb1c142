package org.waggle.driver.observe.status;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.NumberText;

/** The columns of a list of runs as text, for terminals and pages alike. */
public enum RunColumn {
    RUN("Run"),
    STATE("State"),
    OWNER("Owner"),
    TAGS("Tags"),
    MODEL("Model"),
    PROGRESS("Step"),
    REWARD("Reward"),
    SCORE("Held-out"),
    WARNINGS("Warnings"),
    SUBMITTED("Submitted (UTC)");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final String title;

    RunColumn(String title) {
        this.title = title;
    }

    /** Returns the column's heading. */
    public String title() {
        return title;
    }

    /** Returns a run's cell, which may be empty. */
    public String of(RunStatus run) {
        RunProgress progress = run.progress();
        Labels labels = run.labels();
        return switch (this) {
            case RUN -> run.id();
            case STATE ->
                Objects.toString(run.state(), "unreadable")
                        + (run.goesOn() && labels.priority() != 0 ? ", priority " + labels.priority() : "");
            case OWNER -> labels.owner();
            case TAGS -> String.join(", ", labels.tags());
            case MODEL -> shortName(progress.model());
            case PROGRESS -> progress.step() + (progress.steps() > 0 ? "/" + progress.steps() : "");
            case REWARD -> number(progress.reward());
            case SCORE ->
                (progress.metric().equals(MetricsLine.VALIDATION_LOSS) ? "loss " : "") + number(progress.score());
            case WARNINGS -> String.join(", ", progress.warnings());
            case SUBMITTED -> run.submitted() == 0 ? "" : TIME.format(Instant.ofEpochMilli(run.submitted()));
        };
    }

    /** Returns a Hub id without its commit, or the end of the path of a model or of the run that trained it. */
    private static String shortName(String model) {
        List<String> parts = List.of(model.replaceFirst("@[0-9a-f]{40}.*|/checkpoints/step-\\d+/[^/]+$", "")
                .split("/"));
        return String.join("/", parts.subList(Math.max(0, parts.size() - 2), parts.size()));
    }

    private static String number(@Nullable Double value) {
        return value == null ? "" : NumberText.fixed(value, 3);
    }
}
