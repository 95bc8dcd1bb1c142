package org.waggle.executor.policy;

import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.NativeModel;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.tokenizer.Prompts;
import org.waggle.executor.tokenizer.Tokenizer;

/**
 * A model with its weights in native memory and its tokenizer, ready to sample and to train. Safe for several threads.
 *
 * @param spec what it is
 * @param policy weights
 * @param prompts problem → ids, with the tokenizer; not closed with the policy
 */
public record OpenPolicy(ModelSpec spec, Policy policy, Prompts prompts) implements NativeModel {
    /** Opens a model; the weights are read once. */
    public static OpenPolicy of(ModelSpec spec, ComputeSettings settings, WeightSource weights) {
        return new OpenPolicy(spec, spec.shape().open(settings, weights), TokenizerCache.prompts(spec));
    }

    /** Opens a model for inference, or the base of one with an adapter. Equal sources share their memory. */
    public static OpenPolicy frozen(ModelSpec spec, ComputeSettings settings, FrozenSource weights) {
        Prompts prompts = TokenizerCache.prompts(spec);
        return new OpenPolicy(
                spec, spec.shape().openFrozen(settings, weights, spec.adapter() instanceof Lora), prompts);
    }

    /** Text ↔ ids. */
    public Tokenizer tokenizer() {
        return prompts.tokenizer();
    }

    /** Opens a decoding session, which the caller closes; see {@link DecodingSpec}. */
    public DecodingSession decoding(int slots, int maxLength) {
        return policy.session(new DecodingSpec(tokenizer(), slots, maxLength));
    }

    /** Opens this model, which is the base of the given one, with the adapter of that. */
    public OpenPolicy adapted(ModelSpec other, Lora lora, WeightSource weights) {
        return new OpenPolicy(other, policy.adapted(lora, weights), prompts);
    }

    /** The same open model, whose chat template writes the real day: for what a person asks. */
    public OpenPolicy today() {
        return new OpenPolicy(spec, policy, prompts.today());
    }

    @Override
    public void close() {
        policy.close();
    }
}
