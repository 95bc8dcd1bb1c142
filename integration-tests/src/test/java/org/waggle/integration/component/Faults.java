package org.waggle.integration.component;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.scheduler.LiveListenerBus;
import org.apache.spark.scheduler.SparkListenerExecutorRemoved;

/**
 * Injects faults through files in a folder that all JVMs of a run share. Each fires once, in the JVM that deletes its
 * file.
 */
public final class Faults {
    /** The system property that holds the folder. */
    public static final String FOLDER = "waggle.test.faults";

    private static final int POLL_MILLIS = 5;

    private Faults() {}

    /** What happens at an injection point. */
    public enum Kind {
        /** It throws. */
        THROW,
        /** The process exits immediately, as with kill -9. */
        HALT,
        /** Spark drops the blocks of the training state; only in local mode. */
        DROP_STATE,
        /** As {@link #DROP_STATE}, and it plants itself again. */
        ALWAYS_DROP_STATE,
        /** As {@link #ALWAYS_DROP_STATE}, after Spark has announced an executor that ran out of heap memory. */
        ALWAYS_LACK_HEAP,
        /** The call blocks forever, after creating the file {@code PLACE.paused}. */
        PAUSE,
        /** As {@link #PAUSE}, until somebody {@linkplain Faults#release releases} it. */
        WAIT;

        Path file(Path folder, String location) {
            return folder.resolve(location + "." + name());
        }
    }

    /** Plants a failure. */
    public static void plant(Path folder, String location, Kind kind) throws IOException {
        Files.createDirectories(folder);
        Files.createFile(kind.file(folder, location));
    }

    /** Returns the file that appears when an injected pause is reached. */
    public static Path paused(Path folder, String location) {
        return folder.resolve(location + ".paused");
    }

    /** Unblocks the call that waits at an injection point. */
    public static void release(Path folder, String location) throws IOException {
        Files.createFile(released(folder, location));
    }

    private static Path released(Path folder, String location) {
        return folder.resolve(location + ".released");
    }

    static void strike(String location) {
        String folder = System.getProperty(FOLDER);
        if (folder != null) {
            for (Kind kind : Kind.values()) {
                strike(Path.of(folder), location, kind);
            }
        }
    }

    private static void strike(Path folder, String location, Kind kind) {
        try {
            if (!Files.deleteIfExists(kind.file(folder, location))) {
                return;
            }
            switch (kind) {
                case THROW -> throw new IllegalStateException("planted at " + location);
                case HALT -> Runtime.getRuntime().halt(1);
                case DROP_STATE -> dropState();
                case ALWAYS_DROP_STATE -> {
                    dropState();
                    plant(folder, location, kind);
                }
                case ALWAYS_LACK_HEAP -> {
                    announceLoss("Command exited with code 52");
                    dropState();
                    plant(folder, location, kind);
                }
                case PAUSE -> pause(paused(folder, location));
                case WAIT -> await(folder, location);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void announceLoss(String reason) {
        LiveListenerBus events = SparkContext.getOrCreate().listenerBus();
        events.post(new SparkListenerExecutorRemoved(0, "planted", reason));
        try {
            events.waitUntilEmpty(TimeUnit.MINUTES.toMillis(1));
        } catch (TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void dropState() {
        new JavaSparkContext(SparkContext.getOrCreate())
                .getPersistentRDDs().values().stream()
                        .filter(rdd -> rdd.isCheckpointed())
                        .forEach(rdd -> SparkEnv.get().blockManager().master().removeRdd(rdd.id(), true));
    }

    private static void await(Path folder, String location) throws IOException, InterruptedException {
        Files.createFile(paused(folder, location));
        while (!Files.exists(released(folder, location))) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static void pause(Path sign) throws IOException, InterruptedException {
        Files.createFile(sign);
        new CountDownLatch(1).await();
    }
}
