package org.waggle.testbeds.tool;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Partial credit for tool calls against the expected calls G. Out of a maximum of {@code 1 + Σ_G (1 + |parameters|)},
 * they earn
 *
 * <pre>J(names) + Σ_G max over unmatched calls of the same tool (J(parameter names) + equal values)</pre>
 *
 * where J is the Jaccard index, which is 1 for two empty sets. Tool names may repeat, and are compared as multisets.
 * Paper: ToolRL (arXiv:2504.13958).
 */
final class ToolCredit {
    private ToolCredit() {}

    /** Returns the fraction of the maximum credit, in [0, 1]; 1 only for exactly the expected calls, in any order. */
    static double of(List<SyntheticCall> calls, List<SyntheticCall> right) {
        double earned = jaccard(names(calls), names(right));
        double max = 1;
        List<SyntheticCall> free = new ArrayList<>(calls);
        for (SyntheticCall wanted : right) {
            max += 1 + wanted.parameters().size();
            Optional<SyntheticCall> best = free.stream()
                    .filter(call -> call.name().equals(wanted.name()))
                    .max(Comparator.comparingDouble(call -> match(call, wanted)));
            if (best.isPresent()) {
                earned += match(best.get(), wanted);
                free.remove(best.get());
            }
        }
        return earned / max;
    }

    private static List<String> names(List<SyntheticCall> calls) {
        return calls.stream().map(SyntheticCall::name).toList();
    }

    private static double match(SyntheticCall call, SyntheticCall wanted) {
        Map<String, JsonNode> values = call.parameters();
        long equal = wanted.parameters().entrySet().stream()
                .filter(value -> values.containsKey(value.getKey())
                        && value.getValue().equals(ToolCredit::compare, values.get(value.getKey())))
                .count();
        return jaccard(
                        List.copyOf(values.keySet()),
                        List.copyOf(wanted.parameters().keySet()))
                + equal;
    }

    /** Compares JSON values: 7 equals 7.0, but not "7". */
    private static int compare(JsonNode one, JsonNode other) {
        if (one.isIntegralNumber() && other.isIntegralNumber()) {
            return one.bigIntegerValue().compareTo(other.bigIntegerValue());
        }
        return one.isNumber() && other.isNumber()
                ? Double.compare(one.doubleValue(), other.doubleValue())
                : one.equals(other) ? 0 : 1;
    }

    /** Returns the multiset Jaccard index: Σ min / Σ max of the element counts. */
    private static double jaccard(List<String> some, List<String> others) {
        List<String> left = new ArrayList<>(others);
        long common = some.stream().filter(left::remove).count();
        long all = some.size() + others.size() - common;
        return all == 0 ? 1 : (double) common / all;
    }
}
