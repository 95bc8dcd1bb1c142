package org.waggle.driver.report.audit;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.List;
import org.waggle.common.storage.Json;

/**
 * The result of an audit.
 *
 * @param run the run folder, formatted for display
 * @param checkpoints number of committed checkpoints with a readable manifest
 * @param lastStep step of the newest of them, where the committed history ends; 0 for none
 * @param steps number of metrics lines
 * @param entries number of ledger entries up to the last step
 * @param samples number of sample rows up to the last step
 * @param samplesFrom the first step with retained samples if earlier ones were removed; otherwise 0
 * @param findings empty for a clean run
 */
@JsonPropertyOrder({"run", "clean"})
public record AuditReport(
        String run,
        int checkpoints,
        int lastStep,
        int steps,
        long entries,
        long samples,
        int samplesFrom,
        List<AuditFinding> findings) {
    public AuditReport {
        findings = List.copyOf(findings);
    }

    /** Returns whether there are no findings. */
    public boolean isClean() {
        return findings.isEmpty();
    }

    /** Formats a summary line and one line per finding, each ending in a newline. */
    public String text() {
        StringBuilder text = new StringBuilder("%s: %s. %d checkpoints, the latest after step %d; "
                .formatted(
                        run,
                        isClean() ? "clean" : findings.size() == 1 ? "1 finding" : findings.size() + " findings",
                        checkpoints,
                        lastStep));
        text.append("%d steps, %,d ledger entries and %,d samples were read%s%n"
                .formatted(
                        steps,
                        entries,
                        samples,
                        samplesFrom == 0 ? "" : "; samples before step %d are not retained".formatted(samplesFrom)));
        findings.forEach(finding -> text.append("%s: %s%n".formatted(finding.where(), finding.what())));
        return text.toString();
    }

    /** Formats the report as a JSON object with a trailing newline. */
    public String json() {
        return Json.tree(this).toPrettyString() + System.lineSeparator();
    }
}
