package org.waggle.driver.report.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Ledger;
import org.waggle.common.checkpoint.LedgerEntry;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.train.store.RolloutReader;
import org.waggle.driver.train.store.RolloutTable;

/**
 * Verifies a run from its files alone, without its recipe, Spark or a model. Every checkpoint must match its manifest,
 * and the ledger, metrics and samples must agree that no step or group was lost or trained on twice. The audit reads
 * everything once and writes nothing, so the run may be active.
 */
public final class Audit {
    private final Storage storage;
    private final RunFolder folder;
    private final List<AuditFinding> findings = new ArrayList<>();

    public Audit(Storage storage, RunFolder folder) {
        this.storage = storage;
        this.folder = folder;
    }

    /** Runs all checks and returns the report. */
    public AuditReport run() {
        // Read the ledger after the checkpoints: a running driver writes it before their manifests.
        List<Manifest> checkpoints = checkpoints();
        RunHistory history = new RunHistory(checkpoints, lines(), ledger());
        findings.addAll(MetricsCheck.of(history));
        findings.addAll(LedgerCheck.of(history));
        long samples = samples(history);
        return new AuditReport(
                Storage.shown(folder.root()),
                history.checkpoints().size(),
                history.lastStep(),
                history.lines().size(),
                history.entries().size(),
                samples,
                samplesFrom(history),
                findings);
    }

    private List<Manifest> checkpoints() {
        CheckpointStore store = new CheckpointStore(storage, folder.checkpoints());
        List<Manifest> all = store.list();
        store.damage()
                .forEach((step, what) -> findings.add(new AuditFinding("checkpoints/step-%06d".formatted(step), what)));
        return all;
    }

    private List<MetricsLine> lines() {
        return readable(
                "metrics.jsonl",
                List.of(),
                () -> JsonLinesLog.lines(storage, folder.metrics()).stream()
                        .map(MetricsLine::parse)
                        .toList());
    }

    private SortedMap<Integer, List<LedgerEntry>> ledger() {
        return readable("ledger", new TreeMap<>(), new Ledger(storage, folder.ledger())::byCheckpoint);
    }

    private long samples(RunHistory history) {
        RolloutTable table = new RolloutTable(storage, folder.rollouts());
        return readable("rollouts", 0L, () -> {
            SampleCheck.Checked checked = SampleCheck.of(history, new RolloutReader(table), table.steps());
            findings.addAll(checked.findings());
            return checked.samples();
        });
    }

    /**
     * Returns the first step whose samples are still stored, or 0 if none were removed. The retention policy deletes a
     * step's samples together with the checkpoint that follows the step, but keeps its ledger entries.
     */
    private int samplesFrom(RunHistory history) {
        List<Integer> kept = new RolloutTable(storage, folder.rollouts()).steps();
        int first = kept.isEmpty() ? history.lastStep() + 1 : kept.get(0);
        return history.entries().stream().anyMatch(entry -> entry.step() < first) ? first : 0;
    }

    private <T> T readable(String where, T otherwise, Supplier<T> read) {
        try {
            return read.get();
        } catch (RunException e) {
            findings.add(new AuditFinding(where, String.valueOf(e.getMessage())));
            return otherwise;
        }
    }
}
