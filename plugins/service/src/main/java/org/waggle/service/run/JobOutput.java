package org.waggle.service.run;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The latest lines that a job has printed, which any number of clients read at their own pace. */
public final class JobOutput extends OutputStream {
    private static final int KEPT_CHARACTERS = 1 << 20;
    private static final long POLL_MILLIS = 2000;

    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final StringBuilder lines = new StringBuilder();
    private Consumer<String> copy = text -> {};
    private long dropped;
    private boolean isClosed;

    /** Whole lines, the offset after them in characters, and whether they are the last. */
    public record Portion(String text, long offset, boolean isLast) {}

    /** Also gives the later lines to a receiver, in place of any earlier one. */
    synchronized void copyTo(Consumer<String> receiver) {
        copy = receiver;
    }

    @Override
    public synchronized void write(int octet) {
        line.write(octet);
        if (octet == '\n') {
            publish();
        }
    }

    private void publish() {
        if (lines.length() > KEPT_CHARACTERS) {
            int end = lines.indexOf("\n", KEPT_CHARACTERS / 2) + 1;
            lines.delete(0, end);
            dropped += end;
        }
        String text = line.toString(StandardCharsets.UTF_8);
        lines.append(text);
        copy.accept(text);
        line.reset();
        notifyAll();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        publish();
    }

    /** Returns the output after an offset. If there is none yet, it waits for up to two seconds. */
    public synchronized Portion after(long offset) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS);
        while (offset == dropped + lines.length() && !isClosed && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        String text =
                offset < dropped ? "(earlier lines are omitted)\n" + lines : lines.substring((int) (offset - dropped));
        return new Portion(text, dropped + lines.length(), isClosed);
    }
}
