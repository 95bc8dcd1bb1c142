package org.waggle.driver.report.audit;

import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.waggle.common.checkpoint.LedgerEntry;
import org.waggle.driver.train.store.ConsumedSample;
import org.waggle.driver.train.store.RolloutReader;

/**
 * Checks that samples and ledger agree on which updates consumed each group, and that no sample is duplicated. Skips
 * steps whose samples were removed.
 */
final class SampleCheck {
    private final RolloutReader reader;
    private final List<AuditFinding> findings = new ArrayList<>();
    private long samples;

    private SampleCheck(RolloutReader reader) {
        this.reader = reader;
    }

    /** The findings, and the number of samples read. */
    record Checked(List<AuditFinding> findings, long samples) {}

    private record Consumption(int node, String group, long update) implements Comparable<Consumption> {
        @Override
        public int compareTo(Consumption other) {
            return toString().compareTo(other.toString());
        }

        @Override
        public String toString() {
            return "group %s of node %d by update %d".formatted(group, node, update);
        }
    }

    /**
     * Checks the committed steps among those given.
     *
     * @param steps the steps with stored samples
     */
    static Checked of(RunHistory history, RolloutReader reader, List<Integer> steps) {
        SampleCheck check = new SampleCheck(reader);
        Map<Integer, List<LedgerEntry>> entries =
                history.entries().stream().collect(Collectors.groupingBy(LedgerEntry::step));
        steps.stream()
                .filter(step -> step <= history.lastStep())
                .forEach(step -> check.step(step, entries.getOrDefault(step, List.of())));
        return new Checked(check.findings, check.samples);
    }

    private void step(int step, List<LedgerEntry> entries) {
        List<ConsumedSample> rows = reader.consumed(step);
        samples += rows.size();
        Set<String> names = new HashSet<>();
        rows.stream()
                .map(row -> "sample %d of group %s of node %d".formatted(row.sample(), row.group(), row.node()))
                .filter(name -> !names.add(name))
                .forEach(name -> add(step, name + " is duplicated"));
        Set<Consumption> said = rows.stream()
                .flatMap(row -> row.updates().stream().map(update -> new Consumption(row.node(), row.group(), update)))
                .collect(Collectors.toCollection(TreeSet::new));
        Set<Consumption> written = entries.stream()
                .map(entry -> new Consumption(entry.node(), entry.group(), entry.update()))
                .collect(Collectors.toCollection(TreeSet::new));
        Sets.difference(said, written).forEach(one -> add(step, "the ledger lacks " + one));
        Sets.difference(written, said).forEach(one -> add(step, "no sample matches the ledger entry: " + one));
    }

    private void add(int step, String what) {
        findings.add(new AuditFinding("rollouts/step=%06d".formatted(step), what));
    }
}
