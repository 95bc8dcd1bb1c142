package org.waggle.driver.report.audit;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.checkpoint.LedgerEntry;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.driver.observe.metrics.MetricsLine;

/**
 * A run's recorded history, which is committed up to its newest checkpoint. Later lines and entries come from a running
 * or killed driver, and a resume repeats those steps.
 *
 * @param checkpoints committed checkpoints with a readable manifest, oldest first
 * @param lines all metrics lines
 * @param ledger entries by the step of their checkpoint, ascending
 */
record RunHistory(List<Manifest> checkpoints, List<MetricsLine> lines, SortedMap<Integer, List<LedgerEntry>> ledger) {
    /** Returns the last committed step, 0 for none. */
    int lastStep() {
        return checkpoints.isEmpty()
                ? 0
                : checkpoints.get(checkpoints.size() - 1).step();
    }

    /** Returns the committed ledger entries. */
    List<LedgerEntry> entries() {
        return ledger.headMap(lastStep() + 1).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the cumulative number of optimizer updates by step; 0 at step 0. */
    SortedMap<Integer, Long> updates() {
        SortedMap<Integer, Long> updates = new TreeMap<>();
        updates.put(0, 0L);
        lines.forEach(line -> updates.put(line.step(), line.updates()));
        return updates;
    }
}
