package org.waggle.executor.prompt.task;

import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.spi.Task;

/** An opened task whose held-out split may consist of {@link HeldOut.Named named sets}. */
public interface HeldOutSets {
    /** Returns, for each set, this task with only that set held out; empty if the split has no sets. */
    SortedMap<String, Task> heldOutSets();

    /** Returns the {@link #heldOutSets} of any task, including one that derives its problems from another. */
    static SortedMap<String, Task> of(Task task) {
        SortedMap<String, Task> sets = new TreeMap<>();
        if (DerivedTask.source(task) instanceof HeldOutSets source) {
            source.heldOutSets().forEach((name, set) -> sets.put(name, DerivedTask.withSource(task, set)));
        }
        return sets;
    }
}
