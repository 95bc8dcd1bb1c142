package org.waggle.executor.engine.loaded;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.Device;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.SessionSpec;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.image.ImageTable;
import org.waggle.executor.engine.runtime.TorchArchive;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/** A policy that scores and trains on the CPU by the scripts' CUDA branches in float32, in blocks of a few tokens. */
final class CudaBranches extends TorchPolicy {
    private static final Set<String> ABSENT = Set.of("recording", "onednn", "cpu_kernels");
    private static final Map<TorchScript, TorchScript> SCRIPTS = new ConcurrentHashMap<>();

    private final TorchPolicy policy;

    /** Shares the weights of a policy, and closes it in the end. */
    CudaBranches(Policy policy) {
        super(((TorchPolicy) policy).loaded());
        this.policy = (TorchPolicy) policy;
    }

    @Override
    public TorchScript script() {
        return SCRIPTS.computeIfAbsent(policy.script(), original -> {
            Map<String, String> files = new HashMap<>(TorchArchive.script(
                    TorchArchive.NETWORK_API, shape().network().script(), ABSENT));
            files.replaceAll((name, text) -> text.replace(".is_cuda", ".is_cpu"));
            files.compute("query_blocks", (name, text) -> replaced(text, "return 512", "return 7"));
            files.compute("layers", (name, text) -> replaced(text, "return 1 << 25", "return 400"));
            return new TorchScript(TorchScript.load(TorchRuntime.instance().manager(Device.cpu()), files));
        });
    }

    private static String replaced(String text, String old, String with) {
        assertThat(text).containsOnlyOnce(old);
        return text.replace(old, with);
    }

    @Override
    public Policy adapted(Lora lora, WeightSource source) {
        return new CudaBranches(policy.adapted(lora, source));
    }

    @Override
    public <S> S session(SessionSpec<S> spec) {
        return policy.session(spec);
    }

    @Override
    public Optional<ImageTable> images() {
        return policy.images();
    }

    @Override
    protected Map<String, PtNDArray> reused(TokenBatch batch, PtNDManager scope) {
        return Map.of();
    }
}
