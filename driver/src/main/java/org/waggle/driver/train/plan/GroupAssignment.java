package org.waggle.driver.train.plan;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.waggle.common.data.GroupId;

/**
 * Assigns whole groups to the tasks of a stage: largest first, each to the task with the least work so far. So no task
 * gets more than the mean plus one group, and groups of equal size are assigned round-robin in the order of their ids.
 * A function of the id alone could not promise that, because later sampling rounds and swarms use arbitrary ordinals.
 *
 * @param tasks number of tasks, at least 1 and otherwise at most the number of groups
 * @param taskByGroup each group's task, from 0
 */
public record GroupAssignment(int tasks, SortedMap<GroupId, Integer> taskByGroup) implements Serializable {
    /**
     * Assigns groups to at most {@code maxTasks} tasks. The result does not depend on the order of the parts.
     *
     * @param parts groups, or parts of groups; parts with the same id get the same task
     * @param size the work of a part, such as its number of completions; at least 1
     */
    public static <T> GroupAssignment of(
            Collection<T> parts, Function<T, GroupId> id, ToIntFunction<T> size, int maxTasks) {
        SortedMap<GroupId, Integer> sizes = new TreeMap<>();
        parts.forEach(part -> sizes.merge(id.apply(part), size.applyAsInt(part), Integer::sum));
        int tasks = Math.max(1, Math.min(maxTasks, sizes.size()));
        TaskLoads loads = new TaskLoads(tasks);
        SortedMap<GroupId, Integer> taskByGroup = new TreeMap<>();
        sizes.entrySet().stream()
                .sorted(Map.Entry.<GroupId, Integer>comparingByValue().reversed())
                .forEachOrdered(group -> taskByGroup.put(group.getKey(), loads.add(group.getValue())));
        return new GroupAssignment(tasks, taskByGroup);
    }

    /** Assigns groups of equal size to at most {@code maxTasks} tasks. */
    public static GroupAssignment of(Collection<GroupId> groups, int maxTasks) {
        return of(groups, id -> id, id -> 1, maxTasks);
    }

    /** Returns the task of an assigned group. */
    public int task(GroupId group) {
        return Objects.requireNonNull(taskByGroup.get(group), group::toString);
    }

    /** Returns each task's groups, ordered by id, [tasks]. */
    public List<List<GroupId>> groupsByTask() {
        List<List<GroupId>> groups =
                Stream.<List<GroupId>>generate(ArrayList::new).limit(tasks).toList();
        taskByGroup.forEach((group, task) -> groups.get(task).add(group));
        return groups;
    }
}
