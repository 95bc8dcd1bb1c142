package org.waggle.driver.observe;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.stream.Stream;

/**
 * Tracks the resident memory (RSS) of this process and its descendants, such as local executors and Python reward
 * workers. Shared pages count once per process. It works only on Linux and excludes executors on other machines.
 */
public final class ResidentMemory implements AutoCloseable {
    private static final String NOW = "VmRSS:";
    private static final String HIGHEST = "VmHWM:";

    /**
     * The polling interval. Listing descendants scans all of /proc, which takes several milliseconds of CPU from
     * training.
     */
    private static final Duration EVERY = Duration.ofSeconds(1);

    private static final long KIBIBYTE = 1024;

    private final Timer watch = new Timer("waggle-memory", true);
    private long peak;

    private ResidentMemory() {}

    /** Starts polling in the background. */
    public static ResidentMemory watched() {
        ResidentMemory memory = new ResidentMemory();
        TimerTask poll = new TimerTask() {
            @Override
            public void run() {
                memory.sample();
            }
        };
        memory.watch.schedule(poll, 0, EVERY.toMillis());
        return memory;
    }

    /** Returns the current and peak RSS in bytes, by metric name; empty if the OS does not report them. */
    public Map<String, Double> resident() {
        long now = sample();
        return now == 0 ? Map.of() : Map.of("memory/rss", (double) now, "memory/peak_rss", (double) peak());
    }

    /**
     * Samples the total RSS and updates the peak. The kernel's high-water mark catches peaks between samples, for this
     * process only.
     */
    private synchronized long sample() {
        ProcessHandle self = ProcessHandle.current();
        long now = Stream.concat(Stream.of(self), self.descendants())
                .mapToLong(process -> bytes(process, NOW))
                .sum();
        peak = Math.max(peak, Math.max(now, bytes(self, HIGHEST)));
        return now;
    }

    private synchronized long peak() {
        return peak;
    }

    /** Reads a size from a process's /proc status, or returns 0 if the process has exited. */
    private static long bytes(ProcessHandle process, String name) {
        try {
            return Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), "status")).stream()
                    .map(line -> List.of(line.split("\\s+", -1)))
                    .filter(words -> words.get(0).equals(name))
                    .mapToLong(words -> KIBIBYTE * Long.parseLong(words.get(1)))
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public void close() {
        watch.cancel();
    }
}
