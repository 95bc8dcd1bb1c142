package own;

import java.util.Map;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Task;

@Doc("A number plus itself.")
public record Doubles(@Doc("Numbers up to this one.") int most) implements Task {
    public Doubles {
        Check.that(most >= 20, "most", most, "must be >= 20");
    }

    @Override
    public long size(Split split) {
        return split == Split.TRAIN ? most - 16 : 16;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        long number = split == Split.TRAIN ? 16 + index % size(split) : index;
        return new Problem("double-" + number, number + "+" + number + "=", String.valueOf(2 * number), Map.of());
    }
}
