package own;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.waggle.common.data.Doc;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.StepContext;

@Doc("As many completions in a second round as in the first.")
public record InTwoRounds(
        @Doc("Completions of a problem and round.") int samples) implements Allocator {
    @Override
    public List<Allotment> next(int problems, List<List<GroupSummary>> drawn, StepContext context) {
        return drawn.size() == 2
                ? List.of()
                : IntStream.range(0, problems)
                        .mapToObj(problem -> new Allotment(problem, samples))
                        .toList();
    }

    @Override
    public OptionalInt sizeOfEveryGroup() {
        return OptionalInt.of(2 * samples);
    }
}
