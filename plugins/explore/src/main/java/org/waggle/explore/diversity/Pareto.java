package org.waggle.explore.diversity;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** Ranks by two criteria that are both maximized. */
final class Pareto {
    private Pareto() {}

    /** Returns the indices by front, the non-dominated ones first. Within a front, the first criterion descends. */
    static List<List<Integer>> fronts(double[] first, double[] second) {
        List<Integer> order = IntStream.range(0, first.length)
                .boxed()
                .sorted(Comparator.<Integer>comparingDouble(i -> -first[i]).thenComparingDouble(i -> -second[i]))
                .toList();
        List<List<Integer>> fronts = new ArrayList<>();
        for (int index : order) {
            int rank = 0;
            // In this order, a front dominates a point if its latest member does.
            while (rank < fronts.size() && dominates(last(fronts.get(rank)), index, first, second)) {
                rank++;
            }
            if (rank == fronts.size()) {
                fronts.add(new ArrayList<>());
            }
            fronts.get(rank).add(index);
        }
        return fronts;
    }

    private static int last(List<Integer> front) {
        return front.get(front.size() - 1);
    }

    private static boolean dominates(int one, int other, double[] first, double[] second) {
        return second[one] >= second[other] && (first[one] > first[other] || second[one] > second[other]);
    }
}
