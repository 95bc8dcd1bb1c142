package own;

import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.spi.Evaluator;

@Doc("Mean tokens of a completion.")
public record Brevity(
        @Doc("Held-out problems.") int problems,
        @Doc("How to draw.") SamplingSettings sampling) implements Evaluator {
    @Override
    public int samples() {
        return 2;
    }

    @Override
    public SortedSet<String> metrics() {
        return new TreeSet<>(java.util.Set.of("tokens"));
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        return new TreeMap<>(java.util.Map.of(
                "tokens",
                group.group().completions().stream()
                        .mapToInt(Completion::length)
                        .average()
                        .orElseThrow()));
    }
}
