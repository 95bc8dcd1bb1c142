package org.waggle.driver.report.audit;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.driver.observe.metrics.MetricsLine;

/** Checks that the metrics have consecutive steps, and update counts that match the checkpoints. */
final class MetricsCheck {
    private static final String WHERE = "metrics.jsonl";

    private final RunHistory history;
    private final List<AuditFinding> findings = new ArrayList<>();

    private MetricsCheck(RunHistory history) {
        this.history = history;
    }

    static List<AuditFinding> of(RunHistory history) {
        MetricsCheck check = new MetricsCheck(history);
        check.lines();
        history.checkpoints().forEach(check::checkpoint);
        return check.findings;
    }

    private void lines() {
        MetricsLine last = null;
        for (MetricsLine line : history.lines()) {
            // A step may have a line for each of its nodes.
            boolean isOfSameStep =
                    last != null && last.step() == line.step() && !last.node().equals(line.node());
            int before = last == null ? 0 : last.step() - (isOfSameStep ? 1 : 0);
            follows(before, last == null ? 0 : last.updates(), line);
            last = line;
        }
    }

    private void follows(int step, long updates, MetricsLine line) {
        if (line.step() != step + 1) {
            add("step %d follows step %d (node %s)".formatted(line.step(), step, line.node()));
        }
        if (line.updates() < updates) {
            add("step %d has an update count of %d, the previous step %d"
                    .formatted(line.step(), line.updates(), updates));
        }
    }

    private void checkpoint(Manifest manifest) {
        Long updates = history.updates().get(manifest.step());
        if (updates == null) {
            add("step %d is missing, although it has a checkpoint".formatted(manifest.step()));
        } else if (updates != manifest.updates()) {
            add("step %d has an update count of %d, but its checkpoint records %d"
                    .formatted(manifest.step(), updates, manifest.updates()));
        }
    }

    private void add(String what) {
        findings.add(new AuditFinding(WHERE, what));
    }
}
