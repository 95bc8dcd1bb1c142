package org.waggle.executor.rollout.inference;

import java.util.List;
import java.util.function.Function;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.model.storage.ModelHost;

/**
 * The inference models that the tasks of this process share, one copy for each device. They are held in the
 * {@link PolicyCache} and closed with the policies of the part of a run that used them.
 *
 * @param host file systems and device of the calling task
 * @param cache holds the open models
 */
public record SharedModels(ModelHost host, PolicyCache cache) {
    private static final SharedModels PROCESS = new SharedModels(ModelHost.find(), PolicyCache.shared());

    /** Returns the models of this process. */
    public static SharedModels ofProcess() {
        return PROCESS;
    }

    /**
     * Returns a model on the calling task's devices, loading it on first use.
     *
     * @param name identifies the model with its prompt settings and precision
     * @param threads CPU threads of one call
     * @param read called only if the model is not open
     */
    public PolicyCache.Held<OpenPolicy> hold(String name, int threads, Function<Storage, InferenceModel> read) {
        List<Integer> gpus = host.gpus();
        return cache.holdFrozen(
                key(name, gpus, threads),
                gpus,
                OpenPolicy.class,
                () -> read.apply(host.storage()).open(gpus, threads));
    }

    /**
     * Returns an open model as {@link #hold} does, for use outside a training run. First closes all other cached models
     * that are not in use.
     */
    public PolicyCache.Held<OpenPolicy> holdAlone(String name, int threads, InferenceModel model) {
        List<Integer> gpus = host.gpus();
        return cache.holdFrozenIn(name, key(name, gpus, threads), () -> model.open(gpus, threads));
    }

    private static String key(String name, List<Integer> gpus, int threads) {
        return "%s on GPUs %s with %d threads".formatted(name, gpus, threads);
    }
}
