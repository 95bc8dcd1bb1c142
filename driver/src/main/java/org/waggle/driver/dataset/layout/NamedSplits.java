package org.waggle.driver.dataset.layout;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.layout.DataFile.Use;

/** Chooses among the splits of a Python DatasetDict, as {@link FolderLayout} does among those of a folder. */
public record NamedSplits(List<String> names) {
    /**
     * Returns the splits to train on, in the given order.
     *
     * @throws RunException if another split may have rows to train on
     */
    public List<String> train() {
        List<String> train = with(Use.TRAIN);
        for (String name : names) {
            boolean isKnown =
                    train.contains(name) || new SplitName(name).isHeldOut() || name.matches(FolderLayout.SIDE_NAMES);
            if (!train.isEmpty() && !isKnown) {
                throw RunException.input(
                        "Cannot infer whether to train on the split %s beside %s (remove it from the dict, or join the two with datasets.concatenate_datasets)",
                        name, train.get(0));
            }
        }
        return train;
    }

    /** Returns the splits to hold out, in the given order. */
    public List<String> heldOut() {
        return with(Use.HELD_OUT);
    }

    /** Returns the test splits, held out or not, in the given order. */
    public List<String> tests() {
        return names.stream().filter(name -> new SplitName(name).isTest()).toList();
    }

    private List<String> with(Use use) {
        Map<SplitName, Use> uses =
                FolderLayout.uses(names.stream().map(SplitName::new).collect(Collectors.toSet()));
        return names.stream()
                .filter(name -> uses.get(new SplitName(name)) == use)
                .toList();
    }
}
