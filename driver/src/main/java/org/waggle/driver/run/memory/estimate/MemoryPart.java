package org.waggle.driver.run.memory.estimate;

import java.util.Locale;

/**
 * One part of what a run holds in memory.
 *
 * @param remark may be empty
 * @param onGpu whether it is in device memory, and not in host memory
 * @param base identifies the frozen base that it belongs to, which a process holds once; otherwise empty
 */
public record MemoryPart(When when, Owner owner, String what, double bytes, String remark, boolean onGpu, String base) {
    private static final double MEBIBYTE = 1 << 20;

    /** The stage during which the memory is held. */
    enum When {
        ALWAYS,
        GENERATION,
        GRADIENT
    }

    /**
     * The scope that holds one copy of an allocation, such as a process or a lane. Memory is off-heap for all scopes
     * except {@link #RUN}.
     */
    public enum Owner {
        /** One copy per run, sharded across the executors' heaps. */
        RUN("all heaps"),
        PROCESS("per process"),
        LANE("per lane"),
        ROLLOUT_LANE("per rollout lane");

        private final String text;

        Owner(String text) {
            this.text = text;
        }
    }

    /** Creates a memory plan entry for host memory. */
    MemoryPart(When when, Owner owner, String what, double bytes, String remark) {
        this(when, owner, what, bytes, remark, false, "");
    }

    MemoryPart on(Device device) {
        return new MemoryPart(when, owner, what, bytes, remark, device.isGpu(), base);
    }

    MemoryPart during(When other) {
        return new MemoryPart(other, owner, what, bytes, remark, onGpu, base);
    }

    MemoryPart named(String other) {
        return new MemoryPart(when, owner, other, bytes, remark, onGpu, base);
    }

    MemoryPart times(int copies) {
        return new MemoryPart(when, owner, what, bytes * copies, remark, onGpu, base);
    }

    MemoryPart sharedAs(String key) {
        return new MemoryPart(when, owner, what, bytes, remark, onGpu, key);
    }

    boolean isHeldDuring(When work) {
        return when == work || when == When.ALWAYS;
    }

    String line() {
        String head = when == When.ALWAYS ? "" : when.name().toLowerCase(Locale.ROOT);
        return "  %-11s %-40s %14s  %s%s%s"
                .formatted(
                        head,
                        what,
                        mebibytes(bytes),
                        owner.text,
                        onGpu ? " on a GPU" : "",
                        remark.isEmpty() ? "" : "; " + remark);
    }

    /** Formats bytes as in {@code 1,024.0 MiB}. */
    public static String mebibytes(double bytes) {
        return String.format(Locale.ROOT, "%,.1f MiB", bytes / MEBIBYTE);
    }

    /** Formats bytes in GiB, without the unit: as in {@code 22.5}, or {@code 0.031} where one decimal would show 0. */
    public static String gibibytes(double bytes) {
        double size = bytes / MEBIBYTE / 1024;
        return String.format(Locale.ROOT, size > 0 && size < 0.05 ? "%.3f" : "%.1f", size);
    }
}
