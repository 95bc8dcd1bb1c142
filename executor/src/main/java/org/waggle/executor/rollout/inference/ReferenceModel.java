package org.waggle.executor.rollout.inference;

import java.io.Serializable;
import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.text.tokenizer.Vocabulary;

/**
 * A reference that is a model of its own, such as a teacher. It computes as the policy does, and a process holds one
 * copy of it for each device.
 *
 * @param threads CPU threads of one call
 */
public record ReferenceModel(ReferenceRecipe.Model recipe, Precision precision, int threads) implements Serializable {
    /** Returns the model of a phase's reference; empty if that is derived from the policy. */
    public static Optional<ReferenceModel> of(ReferenceRecipe reference, EngineRecipe engine) {
        return reference instanceof ReferenceRecipe.Model model
                ? Optional.of(new ReferenceModel(model, engine.precision(), engine.threadsPerLane()))
                : Optional.empty();
    }

    /**
     * Reads the model without its weights.
     *
     * @throws RunException if it is missing, or is no language model
     */
    public InferenceModel read(Storage storage) {
        InferenceModel model = new ModelLoader(storage).read(recipe.model(), ModelChoice.NEWEST);
        if (!model.spec().mediaType().equals(Attachment.TEXT) || model.spec().isClassifier()) {
            throw invalid("it does not generate text (name a language model)");
        }
        return model.in(precision).in(recipe.quantization());
    }

    /**
     * Checks that the model, as {@link #read} describes it, can score a policy's tokens.
     *
     * @param longest tokens of the longest prompt with its completion
     * @param isTeacher whether only the two distributions are compared, which leaves out rows of padding that one lacks
     * @throws RunException if their vocabularies differ, or its context is too short
     */
    public void requireFits(ModelSpec own, ModelSpec policy, int longest, boolean isTeacher) {
        String remedy = " (use two models of one family, with the same tokenizer)";
        Vocabulary its = Vocabulary.of(own.files());
        Vocabulary wanted = Vocabulary.of(policy.files());
        int shared = Math.min(own.text().vocabulary(), policy.text().vocabulary());
        boolean sharesAllTokens = its.tokens().tailMap(shared).isEmpty()
                && wanted.tokens().tailMap(shared).isEmpty();
        if (own.text().vocabulary() != policy.text().vocabulary() && !(isTeacher && sharesAllTokens)) {
            throw invalid("its vocabulary has %,d tokens, and the policy's %,d"
                            .formatted(own.text().vocabulary(), policy.text().vocabulary())
                    + remedy);
        }
        its.firstConflict(wanted).ifPresent(id -> {
            throw invalid("token %d is '%s' in its vocabulary, and '%s' in the policy's"
                            .formatted(id, its.tokens().get(id), wanted.tokens().get(id))
                    + remedy);
        });
        if (longest > own.text().maxPositions()) {
            throw invalid(
                    "its context length is %,d, and a prompt with its completion may have %,d tokens (lower max-tokens of the task or the sampler)"
                            .formatted(own.text().maxPositions(), longest));
        }
    }

    private RunException invalid(String reason) {
        return RunException.input("Cannot use %s as the teacher or reference model: %s", recipe.model(), reason);
    }

    /** Calls a function with the open model, on the calling task's device, to score a policy's tokens. */
    public <R> R use(ModelSpec policy, Function<? super OpenPolicy, R> work) {
        try (PolicyCache.Held<OpenPolicy> held = SharedModels.ofProcess().hold(toString(), threads, this::read)) {
            return work.apply(held.model().readingTokensOf(policy));
        }
    }
}
