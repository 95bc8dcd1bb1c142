package org.waggle.executor.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.VectorDivision.Duplicate;
import org.waggle.executor.engine.VectorDivision.Run;
import org.waggle.executor.engine.optimizer.FlatRange;

class VectorDivisionTest {
    private static final int SIZE = 24;
    private static final int PARTS = 4;

    /** Returns the indices that each part holds. Every index is in one part, and some are in more. */
    private static List<List<Long>> randomParts(Seed seed) {
        return IntStream.range(0, PARTS)
                .mapToObj(part -> LongStream.range(0, SIZE)
                        .filter(index -> Math.floorMod(seed.at(index / 3).bits(), PARTS) == part
                                || Math.floorMod(
                                                seed.at("copy")
                                                        .at(part)
                                                        .at(index / 2)
                                                        .bits(),
                                                3)
                                        == 0)
                        .boxed()
                        .toList())
                .toList();
    }

    private static List<Long> values(List<List<Long>> parts, Run run) {
        return parts.get(run.part()).subList((int) run.offset(), (int) (run.offset() + run.length()));
    }

    @Test
    void everyValueHasOneOriginalInItsFirstPartAndAllOtherPlacesAreItsDuplicates() {
        for (int seed = 0; seed < 200; seed++) {
            List<List<Long>> parts = randomParts(new Seed(seed));
            VectorDivision division = new VectorDivision(parts.stream()
                    .map(own ->
                            own.stream().map(at -> new FlatRange(at, at + 1)).toList())
                    .toList());

            List<Long> read = new ArrayList<>();
            for (Run run : division.originals(0, SIZE)) {
                read.addAll(values(parts, run));
                parts.subList(0, run.part())
                        .forEach(earlier -> assertThat(earlier).noneMatch(values(parts, run)::contains));
            }
            long copies = 0;
            for (Duplicate duplicate : division.duplicates()) {
                assertThat(values(parts, duplicate.copy())).isEqualTo(values(parts, duplicate.original()));
                copies += duplicate.copy().length();
            }

            assertThat(read).isEqualTo(LongStream.range(0, SIZE).boxed().toList());
            assertThat(SIZE + copies)
                    .isEqualTo(parts.stream().mapToLong(List::size).sum());
        }
    }

    @Test
    void aPartAlignsEachWeightAsTheWholeVectorDoes() {
        ParameterLayout.Builder builder = new ParameterLayout.Builder();
        IntStream.range(0, 6).forEach(i -> builder.fused(new Weight("w" + i, List.of(7, 3 + i), Role.OTHER)));
        ParameterLayout whole = builder.build();
        List<ParameterLayout> parts = Stream.of("w[0-2]", "w[0345]")
                .map(names -> whole.select(group -> group.get(0).name().matches(names)))
                .toList();

        VectorDivision division = VectorDivision.of(parts);

        assertThat(parts.get(1).cuts()).containsExactly(0, 7, 3, 84, 7, 6, 126, 7, 7, 175, 7, 8);
        assertThat(division.originals(0, whole.size())).containsExactly(new Run(0, 0, 84, 0), new Run(1, 84, 231, 84));
        assertThat(division.size(1)).isEqualTo(parts.get(1).size());
    }

    @Test
    void offsetsMayExceedThirtyTwoBits() {
        long half = 16_000_000_000L;
        VectorDivision division =
                new VectorDivision(List.of(List.of(new FlatRange(0, half)), List.of(new FlatRange(half, 2 * half))));

        assertThat(division.originals(half - 1, 2 * half))
                .containsExactly(new Run(0, half - 1, half, half - 1), new Run(1, half, 2 * half, 0));
    }
}
