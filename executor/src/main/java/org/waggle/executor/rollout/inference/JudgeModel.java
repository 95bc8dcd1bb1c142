package org.waggle.executor.rollout.inference;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.waggle.common.data.Precision;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.runtime.OutOfMemory;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.PolicyCache;

/**
 * A model that a reward loads. Rewards with equal settings share one open copy.
 *
 * @param source name of a model of the recipe, a run or a folder
 * @param answer which head it must have
 * @param prompting its prompt format
 * @param variables further variables of its chat template, each as JSON
 * @param precision type of its weights
 * @param quantization how its linear layers are held
 * @param threads CPU threads of one call
 */
public record JudgeModel(
        String source,
        Answer answer,
        Prompting prompting,
        Map<String, String> variables,
        Precision precision,
        Quantization quantization,
        int threads) {

    /** Tokens of one forward pass of a reward model. */
    public static final int MICRO_BATCH_TOKENS = 4096;

    /** The model output that a score is derived from. */
    public enum Answer {
        /** The logits of a classifier. */
        VALUES,
        /** Text that a language model generates. */
        WORDS
    }

    /**
     * Reads the model without its weights.
     *
     * @throws RunException if it is missing or has the wrong head
     */
    public InferenceModel read(Storage storage) {
        InferenceModel model = withHead(storage).in(precision).in(quantization);
        requireHead(model.spec());
        boolean isChat = prompting == Prompting.AUTO
                ? model.spec().prompts() instanceof PromptRecipe.Chat
                : prompting == Prompting.CHAT;
        return isChat ? model.chat("", variables) : model.plain();
    }

    /**
     * Reads the source's model, preferring a model with the head that the reward needs: a run may have trained both a
     * reward model and a policy.
     */
    private InferenceModel withHead(Storage storage) {
        ModelLoader loader = new ModelLoader(storage);
        InferenceModel first = loader.read(source, ModelChoice.NEWEST);
        return hasHead(first)
                ? first
                : new RunFolders(storage)
                        .choices(source).stream()
                                .map(choice -> loader.read(source, choice))
                                .filter(this::hasHead)
                                .findFirst()
                                .orElse(first);
    }

    private boolean hasHead(InferenceModel model) {
        return model.spec().isClassifier() == (answer == Answer.VALUES);
    }

    /**
     * Validates that a model has the head that the reward needs.
     *
     * @throws RunException if a reward model lacks a value head, or an LLM judge lacks an LM head
     */
    public void requireHead(ModelSpec spec) {
        if (answer == Answer.VALUES && !spec.isClassifier()) {
            throw RunException.input(
                    "Cannot use %s as a reward model: it has no value head (train it in a reward-model phase"
                            + " or use a sequence classifier; for an LLM judge, set type: judge)",
                    source);
        }
        if (answer == Answer.WORDS && !spec.text().hasLmHead()) {
            throw RunException.input(
                    "Cannot use %s as an LLM judge: it is a classifier with no LM head (set type: model)", source);
        }
    }

    /**
     * Validates the lengths of a model's inputs.
     *
     * @param name the model's role and source, for the message
     * @throws RunException if one exceeds its context length
     */
    public static void requireFits(List<TrainingSequence> sequences, String name, TextShape shape) {
        for (TrainingSequence sequence : sequences) {
            if (sequence.totalLength() > shape.maxPositions()) {
                throw RunException.input(
                        "Cannot score %d tokens: %s has a context length of %d tokens (%slower"
                                + " max-tokens of the task or the sampler, or use a model with a longer context)",
                        sequence.totalLength(),
                        name,
                        shape.maxPositions(),
                        shape.isEncoder() ? "set truncate: true, " : "");
            }
        }
    }

    /** Returns a copy that loads the model from the given folder. */
    public JudgeModel at(String folder) {
        return new JudgeModel(folder, answer, prompting, variables, precision, quantization, threads);
    }

    /** Calls a function with the open model, on the calling task's device. */
    public <R> R use(Function<OpenPolicy, R> work) {
        return OutOfMemory.advising(memoryAdvice(), () -> {
            try (PolicyCache.Held<OpenPolicy> held = SharedModels.ofProcess().hold(toString(), threads, this::read)) {
                return work.apply(held.model());
            }
        });
    }

    private String memoryAdvice() {
        return "in the reward that loads %s, %sset %squantization: nf4, or use a smaller model"
                .formatted(
                        source,
                        answer == Answer.WORDS ? "lower slots or sampling.max-tokens, " : "",
                        precision == Precision.FLOAT32 ? "precision: bfloat16 or " : "");
    }
}
