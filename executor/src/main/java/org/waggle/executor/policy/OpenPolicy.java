package org.waggle.executor.policy;

import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.NativeModel;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.tokenizer.Tokenizer;

/**
 * A model loaded in native memory, with its tokenizer, ready for sampling and training. Thread-safe.
 *
 * @param spec the model's description
 * @param policy the loaded weights
 * @param prompts encodes problems as token ids; not closed with the policy
 */
public record OpenPolicy(ModelSpec spec, Policy policy, Prompts prompts) implements NativeModel {
    /** Opens a model; the weights are read once. */
    public static OpenPolicy of(ModelSpec spec, ComputeSettings settings, WeightSource weights) {
        return new OpenPolicy(spec, spec.shape().open(settings, weights), TokenizerCache.prompts(spec));
    }

    /**
     * Opens a frozen model, for inference or as an adapter's base. Models opened from equal sources share the memory of
     * their weights.
     */
    public static OpenPolicy frozen(ModelSpec spec, ComputeSettings settings, FrozenSource weights) {
        Prompts prompts = TokenizerCache.prompts(spec);
        return new OpenPolicy(
                spec, spec.shape().openFrozen(settings, weights, spec.adapter() instanceof Lora), prompts);
    }

    /** Returns the model's tokenizer. */
    public Tokenizer tokenizer() {
        return prompts.tokenizer();
    }

    /** Opens a decoding session, which the caller closes; see {@link DecodingSpec}. */
    public DecodingSession decoding(int slots, int maxLength) {
        return policy.session(new DecodingSpec(tokenizer(), slots, maxLength));
    }

    /** Opens the model {@code other} by applying its adapter to this base model. */
    public OpenPolicy adapted(ModelSpec other, Lora lora, WeightSource weights) {
        return new OpenPolicy(other, policy.adapted(lora, weights), prompts);
    }

    /** Returns a view whose chat template uses the current date, for inference on the user's prompts. */
    public OpenPolicy today() {
        return new OpenPolicy(spec, policy, prompts.today());
    }

    @Override
    public void close() {
        policy.close();
    }
}
