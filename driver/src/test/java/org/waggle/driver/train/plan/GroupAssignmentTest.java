package org.waggle.driver.train.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Seed;

class GroupAssignmentTest {
    private record Part(GroupId id, int size) {}

    private static GroupId id(int ordinal) {
        return new GroupId(1, 0, ordinal);
    }

    private static GroupAssignment assigned(List<Part> parts, int tasks) {
        return GroupAssignment.of(parts, Part::id, Part::size, tasks);
    }

    @Test
    void consecutiveGroupsOfEqualSizeAreAssignedRoundRobin() {
        List<GroupId> groups = IntStream.range(0, 7).mapToObj(i -> id(i)).toList();
        assertThat(GroupAssignment.of(groups, 3).groupsByTask())
                .containsExactly(List.of(id(0), id(3), id(6)), List.of(id(1), id(4)), List.of(id(2), id(5)));
    }

    @Test
    @Tag("slow")
    void anyStrideOfOrdinalsIsSpreadEvenlyOverAnyNumberOfTasks() {
        for (int tasks = 1; tasks <= 256; tasks++) {
            for (int stride : new int[] {1, 31, tasks}) {
                List<GroupId> groups = IntStream.range(0, 2 * tasks)
                        .mapToObj(i -> new GroupId(1, i % 3, i / 3 * stride))
                        .toList();
                assertThat(GroupAssignment.of(groups, tasks).groupsByTask())
                        .as("%d tasks, stride %d", tasks, stride)
                        .hasSize(tasks)
                        .allMatch(own -> own.size() == 2);
            }
        }
    }

    @Test
    void thereAreNoMoreTasksThanGroupsButAtLeastOne() {
        assertThat(GroupAssignment.of(List.of(id(5), id(69)), 64).groupsByTask())
                .containsExactly(List.of(id(5)), List.of(id(69)));
        assertThat(GroupAssignment.of(List.of(), 64).groupsByTask()).containsExactly(List.of());
    }

    @Test
    void thePartsOfAGroupCountTogether() {
        List<Part> parts = List.of(new Part(id(0), 3), new Part(id(1), 2), new Part(id(2), 3), new Part(id(1), 4));
        assertThat(assigned(parts, 2).groupsByTask()).containsExactly(List.of(id(1)), List.of(id(0), id(2)));
    }

    @Test
    void tasksDifferByAtMostOneGroupWhateverTheOrderOfTheRequests() {
        for (int trial = 0; trial < 100; trial++) {
            Seed seed = new Seed(trial);
            List<Part> parts = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                parts.add(new Part(id(i), 1 + (int) seed.at(i).below(32)));
            }
            GroupAssignment assignment = assigned(parts, 1 + (int) seed.below(64));
            long[] loads = new long[assignment.tasks()];
            parts.forEach(part -> loads[assignment.task(part.id())] += part.size());
            var range = LongStream.of(loads).summaryStatistics();
            assertThat(range.getMax() - range.getMin()).isLessThanOrEqualTo(32);
            Collections.reverse(parts);
            assertThat(assigned(parts, assignment.tasks())).isEqualTo(assignment);
        }
    }
}
