package org.waggle.executor.model.policy;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.executor.engine.NativeModel;
import org.waggle.executor.engine.WeightSource;

/**
 * The policies of this JVM, opened once for each version and device, and shared by all its lanes. Opening a policy
 * first closes unused ones that it replaces, or refills its previous version, so two are in memory only while both are
 * in use. Only the lanes that need a policy wait while it is opened.
 */
public final class PolicyCache {
    private static final PolicyCache SHARED = new PolicyCache();

    private final Map<PolicyKey, Entry> entries = new HashMap<>();
    private String currentRun = "";

    /** A policy and its reference count. Its monitor is held while the policy is opened. */
    private static final class Entry {
        /** Held while the weights are gathered. The entries of the same weights on all devices share it. */
        private final Object gathering;

        private volatile @Nullable NativeModel policy;
        /** An earlier version that no other entry has any more, until it is refilled or closed. */
        private volatile @Nullable OpenPolicy outdated;

        private int users;

        /** How many of the users only copy its weights to other GPUs. */
        private int copiers;

        Entry(Object gathering) {
            this.gathering = gathering;
        }

        synchronized void fill(Runnable open) {
            if (policy == null) {
                open.run();
            }
        }

        /** Sets the policy to the refilled earlier version, or else to a new one. */
        void load(WeightSource source, Function<WeightSource, OpenPolicy> open) {
            OpenPolicy earlier = outdated;
            outdated = null;
            try {
                if (earlier != null && earlier.policy().refill(source)) {
                    policy = earlier;
                    return;
                }
            } finally {
                if (earlier != null && policy == null) {
                    earlier.close();
                }
            }
            policy = open.apply(source);
        }
    }

    /** The cache of this JVM. */
    public static PolicyCache shared() {
        return SHARED;
    }

    /**
     * Calls a function with a policy, which stays open during the call.
     *
     * @param open opens the policy; called once, however many lanes need it at the same moment
     */
    public <R> R use(PolicyKey key, Supplier<OpenPolicy> open, Function<OpenPolicy, R> work) {
        try (Held<OpenPolicy> held = hold(key, open)) {
            return work.apply(held.model());
        }
    }

    /**
     * Like {@link #use(PolicyKey, Supplier, Function)}, for trained weights, which a JVM gathers only once: the first
     * device reads {@code gathered}, and the others copy from a device that has them.
     *
     * @param open opens the policy on the key's device from either source
     */
    public <R> R use(
            PolicyKey key,
            WeightSource gathered,
            Function<WeightSource, OpenPolicy> open,
            Function<OpenPolicy, R> work) {
        Entry entry = reserveForRefill(key);
        try (Held<OpenPolicy> held = new Held<>(entry, OpenPolicy.class)) {
            entry.fill(() -> copyOrGather(key, entry, gathered, open));
            return work.apply(held.model());
        }
    }

    private void copyOrGather(
            PolicyKey key, Entry entry, WeightSource gathered, Function<WeightSource, OpenPolicy> open) {
        Optional<Entry> original;
        synchronized (entry.gathering) {
            original = reserveOpenCopy(key);
            if (original.isEmpty()) {
                entry.load(gathered, open);
                return;
            }
        }
        try {
            OpenPolicy source = (OpenPolicy) Objects.requireNonNull(original.get().policy);
            entry.load(source.policy().trainedWeights(), open);
        } finally {
            endCopy(original.get());
        }
    }

    /** Returns a handle that keeps a policy open. After the handle is closed, the policy stays cached until evicted. */
    public Held<OpenPolicy> hold(PolicyKey key, Supplier<OpenPolicy> open) {
        return opened(reserve(key), OpenPolicy.class, open);
    }

    /**
     * Holds a model that is not trained, such as a reward model. It is closed with the current run's policies.
     *
     * @param name identifies the model and its device
     */
    public <T extends NativeModel> Held<T> holdFrozen(String name, Class<T> type, Supplier<T> open) {
        return holdFrozen(name, List.of(), type, open);
    }

    /** Like {@link #holdFrozen}, for a model that gives way when its GPUs are needed for a differently divided one. */
    public <T extends NativeModel> Held<T> holdFrozen(
            String name, List<Integer> gpus, Class<T> type, Supplier<T> open) {
        return opened(reserveFrozen(name, gpus), type, open);
    }

    /** Like {@link #holdFrozen}, but first {@linkplain #enter enters} a run. */
    public Held<OpenPolicy> holdFrozenIn(String run, String name, Supplier<OpenPolicy> open) {
        enter(run);
        return hold(PolicyKey.frozen(run, name, List.of()), open);
    }

    /**
     * Records the run that now uses this cache, and closes the unused models of all other runs. Acquiring a policy from
     * the cache also records its run.
     */
    public synchronized void enter(String run) {
        currentRun = run;
        closeIf(key -> !key.run().equals(run));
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
            return type.cast(Objects.requireNonNull(entry.policy));
        }

        @Override
        public void close() {
            release(entry);
        }
    }

    /** Closes a run's unused models; called when its driver finishes in this JVM. */
    public synchronized void forget(String run) {
        closeIf(key -> key.run().equals(run));
    }

    private <T extends NativeModel> Held<T> opened(Entry entry, Class<T> type, Supplier<T> open) {
        try {
            entry.fill(() -> entry.policy = open.get());
            return new Held<>(entry, type);
        } catch (Throwable e) {
            release(entry);
            throw e;
        }
    }

    private synchronized Entry reserveFrozen(String name, List<Integer> gpus) {
        return reserve(PolicyKey.frozen(currentRun, name, gpus));
    }

    /** Like {@link #reserve}, but a new entry takes over an unused earlier version of its policy. */
    private synchronized Entry reserveForRefill(PolicyKey key) {
        awaitCopies(key);
        Optional<Entry> earlier = entries.entrySet().stream()
                .filter(held -> held.getKey().isOlderThan(key) && !entries.containsKey(key))
                .filter(held -> held.getValue().users == 0)
                .map(Map.Entry::getKey)
                .findAny()
                .map(entries::remove);
        Entry entry = reserve(key);
        earlier.ifPresent(old -> entry.outdated = (OpenPolicy) old.policy);
        return entry;
    }

    /** Returns a key's entry, which is not evicted until it is released. Its policy may not be open yet. */
    private synchronized Entry reserve(PolicyKey key) {
        awaitCopies(key);
        currentRun = key.run();
        Entry entry = entries.get(key);
        if (entry == null) {
            entry = new Entry(
                    copies(key).map(other -> other.gathering).findFirst().orElseGet(Object::new));
            entries.put(key, entry);
        }
        if (entry.policy == null) {
            closeIf(held -> held.isOutdatedBy(key) || held.isDisplacedBy(key));
        }
        entry.users++;
        return entry;
    }

    private synchronized Optional<Entry> reserveOpenCopy(PolicyKey key) {
        Optional<Entry> open = copies(key).filter(entry -> entry.policy != null).findFirst();
        open.ifPresent(entry -> {
            entry.users++;
            entry.copiers++;
        });
        return open;
    }

    private synchronized void endCopy(Entry entry) {
        entry.users--;
        entry.copiers--;
        notifyAll();
    }

    /** Waits until no other GPU is copying from a model that the key displaces, which could not be closed meanwhile. */
    private synchronized void awaitCopies(PolicyKey key) {
        try {
            while (entries.entrySet().stream()
                    .anyMatch(
                            held -> held.getValue().copiers > 0 && held.getKey().isDisplacedBy(key))) {
                wait();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The task was interrupted while it waited for GPU memory");
        }
    }

    private Stream<Entry> copies(PolicyKey key) {
        return entries.keySet().stream().filter(key::hasWeightsOf).map(entries::get);
    }

    private synchronized void release(Entry entry) {
        entry.users--;
    }

    private void closeIf(Predicate<PolicyKey> old) {
        Iterator<Map.Entry<PolicyKey, Entry>> held = entries.entrySet().iterator();
        while (held.hasNext()) {
            Map.Entry<PolicyKey, Entry> next = held.next();
            Entry entry = next.getValue();
            if (entry.users == 0 && old.test(next.getKey())) {
                held.remove();
                Optional.ofNullable(entry.policy).ifPresent(NativeModel::close);
            }
        }
    }
}
