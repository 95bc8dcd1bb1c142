package org.waggle.executor.policy;

import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.waggle.executor.engine.NativeModel;

/**
 * The policies of this JVM, opened once for each version and shared by all its lanes. Opening a policy first closes
 * unused ones that it replaces, so two are in memory only while both are in use.
 */
public final class PolicyCache {
    private static final PolicyCache SHARED = new PolicyCache();

    private final Map<PolicyKey, Entry> entries = new HashMap<>();
    private String currentRun = "";

    /** A policy and its reference count. */
    private static final class Entry {
        private final NativeModel policy;
        private int users;

        Entry(NativeModel policy) {
            this.policy = policy;
        }
    }

    /** The cache of this JVM. */
    public static PolicyCache shared() {
        return SHARED;
    }

    /**
     * Calls a function with a policy, which stays open during the call.
     *
     * @param open opens the policy; called under a lock, so that lanes that need the same version gather it once
     */
    public <R> R use(PolicyKey key, Supplier<OpenPolicy> open, Function<OpenPolicy, R> work) {
        try (Held<OpenPolicy> held = hold(key, open)) {
            return work.apply(held.model());
        }
    }

    /** Returns a handle that keeps a policy open. After the handle is closed, the policy stays cached until evicted. */
    public Held<OpenPolicy> hold(PolicyKey key, Supplier<OpenPolicy> open) {
        return new Held<>(acquire(key, open), OpenPolicy.class);
    }

    /** Holds a model that is not trained, such as a reward model. It is closed with the current run's policies. */
    public synchronized <T extends NativeModel> Held<T> holdFrozen(String name, Class<T> type, Supplier<T> open) {
        return new Held<>(acquire(new PolicyKey(currentRun, name, 0, 0, false), open), type);
    }

    /**
     * Records the run that now uses this cache, and closes the unused models of all other runs. Acquiring a policy from
     * the cache also records its run.
     */
    public synchronized void enter(String run) {
        currentRun = run;
        closeIf(entries.entrySet().iterator(), entry -> !entry.getKey().run().equals(run));
    }

    /** A handle that keeps a model open. Close it exactly once. */
    public final class Held<T> implements AutoCloseable {
        private final Entry entry;
        private final Class<T> type;

        private Held(Entry entry, Class<T> type) {
            this.entry = entry;
            this.type = type;
        }

        /** The open model. */
        public T model() {
            return type.cast(entry.policy);
        }

        @Override
        public void close() {
            release(entry);
        }
    }

    /** Closes a run's unused models; called when its driver finishes in this JVM. */
    public synchronized void forget(String run) {
        closeIf(entries.entrySet().iterator(), entry -> entry.getKey().run().equals(run));
    }

    private synchronized Entry acquire(PolicyKey key, Supplier<? extends NativeModel> open) {
        currentRun = key.run();
        Entry entry = entries.get(key);
        if (entry == null) {
            closeIf(entries.entrySet().iterator(), held -> held.getKey().isOutdatedBy(key));
            entry = new Entry(open.get());
            entries.put(key, entry);
        }
        entry.users++;
        return entry;
    }

    private synchronized void release(Entry entry) {
        entry.users--;
    }

    private static void closeIf(
            Iterator<Map.Entry<PolicyKey, Entry>> held, java.util.function.Predicate<Map.Entry<PolicyKey, Entry>> old) {
        while (held.hasNext()) {
            Map.Entry<PolicyKey, Entry> entry = held.next();
            if (entry.getValue().users == 0 && old.test(entry)) {
                held.remove();
                entry.getValue().policy.close();
            }
        }
    }
}
