package org.waggle.driver.cli.bench;

/**
 * One benchmark result.
 *
 * @param what its label
 * @param remark a figure for comparison; empty for a hardware limit
 */
public record BenchRow(String what, double value, String unit, String remark) {
    private static final double PERCENT = 100;

    /** Returns a row for a measured hardware peak, which has no figure to compare with. */
    public static BenchRow limit(String what, double value, String unit) {
        return new BenchRow(what, value, unit, "");
    }

    /**
     * Returns a row that also shows a throughput as a percentage of the upper bound {@code bound}.
     *
     * @param target fraction of the bound that should be reached
     */
    public static BenchRow share(String what, double value, String unit, double bound, double target) {
        String remark = "%.0f %% of %,.0f (target %.0f %%%s)"
                .formatted(PERCENT * value / bound, bound, PERCENT * target, missed(value < target * bound));
        return new BenchRow(what, value, unit, remark);
    }

    /** The fastest and the median of several timings. */
    public static BenchRow duration(String what, double bestSeconds, double medianSeconds) {
        return new BenchRow(what, bestSeconds, "s", "(median %.2f s)".formatted(medianSeconds));
    }

    private static String missed(boolean missed) {
        return missed ? ", missed" : "";
    }

    /** The row as text: name, value and remark. */
    public String text() {
        return "%-56s %,10.2f %-8s %s".formatted(what, value, unit, remark).stripTrailing();
    }
}
