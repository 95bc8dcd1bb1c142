package org.waggle.executor.model.policy;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.engine.LogitRules;
import org.waggle.executor.engine.NativeModel;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.Policy.ShownImages;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.prompt.image.SequenceImages;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * A model loaded in native memory, with its tokenizer, ready for sampling and training. Thread-safe.
 *
 * @param spec the model's description
 * @param policy the loaded weights
 * @param prompts encodes problems as token ids; not closed with the policy
 * @param tower embeds images, if the model reads any; empty unless {@link #with} has added it
 * @param rules what its decoding sessions do to the logits; none unless {@link #with} has added them
 */
public record OpenPolicy(ModelSpec spec, Policy policy, Prompts prompts, Optional<ImageTower> tower, LogitRules rules)
        implements NativeModel {
    /** Creates a policy that samples from the unchanged model. */
    public OpenPolicy(ModelSpec spec, Policy policy, Prompts prompts, Optional<ImageTower> tower) {
        this(spec, policy, prompts, tower, LogitRules.NONE);
    }

    /** Opens a model; the weights are read once. */
    public static OpenPolicy of(ModelSpec spec, ComputeSettings settings, WeightSource weights) {
        return new OpenPolicy(
                spec, spec.shape().open(settings, weights), TokenizerCache.prompts(spec), Optional.empty());
    }

    /**
     * Opens a frozen model, for inference or as an adapter's base. Models opened from equal sources share the memory of
     * their weights.
     */
    public static OpenPolicy frozen(ModelSpec spec, ComputeSettings settings, FrozenSource weights) {
        Prompts prompts = TokenizerCache.prompts(spec);
        return new OpenPolicy(
                spec,
                spec.shape().openFrozen(settings, weights, spec.adapter() instanceof Lora),
                prompts,
                Optional.empty());
    }

    /** Returns the model's tokenizer. */
    public Tokenizer tokenizer() {
        return prompts.tokenizer();
    }

    /** Opens a decoding session, which the caller closes; see {@link DecodingSpec}. */
    public DecodingSession decoding(int slots, int maxLength) {
        return policy.session(new DecodingSpec(tokenizer(), slots, maxLength, KvCache.NO_LIMIT, rules));
    }

    /** Opens the model {@code other} by applying its adapter to this base model. */
    public OpenPolicy adapted(ModelSpec other, Lora lora, WeightSource weights) {
        return new OpenPolicy(other, policy.adapted(lora, weights), prompts, tower, rules);
    }

    /** Returns a view whose chat template uses the current date, for inference on the user's prompts. */
    public OpenPolicy today() {
        return new OpenPolicy(spec, policy, prompts.today(), tower, rules);
    }

    /** Returns a view that embeds images with this tower. */
    public OpenPolicy with(ImageTower other) {
        return new OpenPolicy(spec, policy, prompts, Optional.of(other), rules);
    }

    /** Returns a view that samples with these rules. */
    public OpenPolicy with(LogitRules other) {
        return new OpenPolicy(spec, policy, prompts, tower, other);
    }

    /**
     * Returns a view that scores another model's tokens, and so scales images as that model's processor does. It still
     * embeds them with its own tower.
     */
    public OpenPolicy readingTokensOf(ModelSpec other) {
        ImageProcessor processor = new ImageProcessor(ImageProcessor.replaced(spec.files(), other.files()));
        return new OpenPolicy(spec, policy, prompts.with(processor), tower, rules);
    }

    /**
     * Runs work that scores sequences, while the policy can read their images.
     *
     * @throws org.waggle.common.failure.RunException if they have images that the model cannot read
     */
    public <R> R seeing(List<TrainingSequence> sequences, Supplier<R> work) {
        ShownImages images = show(SequenceImages.of(sequences));
        try (images) {
            return work.get();
        }
    }

    /** Embeds image files and shows them to the policy. */
    ShownImages show(List<byte[]> files) {
        if (files.isEmpty()) {
            return () -> {};
        }
        Vision vision = prompts.processor().vision();
        ImageTower own = tower.orElseThrow(() -> new IllegalStateException("This policy was opened without its tower"));
        Map<ByteBuffer, EmbeddedImage> distinct = new LinkedHashMap<>();
        files.forEach(file -> distinct.computeIfAbsent(ByteBuffer.wrap(file), any -> own.embedded(vision, file)));
        return policy.show(List.copyOf(distinct.values()));
    }

    @Override
    public void close() {
        policy.close();
    }
}
