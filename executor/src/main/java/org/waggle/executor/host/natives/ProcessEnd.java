package org.waggle.executor.host.natives;

import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;

/**
 * Prevents a crash at exit in a process that has loaded libtorch. Exit handlers free memory that libtorch's threads may
 * still use, and the crash would hide the final message.
 */
public final class ProcessEnd {
    private ProcessEnd() {}

    /** Skips the exit handlers of all native libraries. Works only with glibc. */
    public static void withoutCleanUp() {
        skipHandlersSoFar();
        try {
            // The newest handler runs first, and libtorch adds more as it builds its caches.
            Runtime.getRuntime().addShutdownHook(new Thread(ProcessEnd::skipHandlersSoFar, "waggle-process-end"));
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
    }

    private static void skipHandlersSoFar() {
        try {
            NativeLibrary libc = NativeLibrary.getProcess();
            libc.getFunction("on_exit").invokeInt(new Object[] {libc.getFunction("_exit"), Pointer.NULL});
        } catch (UnsatisfiedLinkError e) {
            // Not glibc, so the exit handlers will run.
        }
    }
}
