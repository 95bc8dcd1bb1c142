package org.waggle.executor.model.lora;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.OptimizerRecipe.Moments;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.SavedModules;
import org.waggle.executor.engine.optimizer.FlatRange;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Prompt tuning (arXiv:2104.08691) for a phase with {@link SoftPrompts}. The vectors are the embeddings of tokens that
 * no other text uses, so checkpoints, exports and inference need to know nothing about them.
 */
public record PromptTuning(PhaseRecipe phase, ModelSpec spec) {
    /**
     * Validates the soft prompts of a model's phases.
     *
     * @throws RunException if training them would change anything else, or if they cannot be trained
     */
    public static void validate(Recipe recipe, ModelSpec spec) {
        List<String> previous = List.of();
        for (PhaseRecipe phase : recipe.phases()) {
            if (phase.model().equals(spec.name()) && phase.trains()) {
                List<String> prompts = SoftPrompts.of(phase);
                if (!prompts.isEmpty()) {
                    ModelRecipe model = Objects.requireNonNull(recipe.model(spec.name()));
                    new PromptTuning(phase, spec).requireTrainable(prompts, previous, model);
                }
                previous = prompts;
            }
        }
    }

    private void requireTrainable(List<String> prompts, List<String> previous, ModelRecipe model) {
        if (!new FrozenParameters(model.frozen(), List.of(embeddings()))
                .ranges()
                .isEmpty()) {
            throw refusal("the embeddings are frozen (remove them from models.%s.frozen)".formatted(spec.name()));
        }
        SortedSet<Integer> unused = tokens(prompts);
        if (phase.optimizer().moments() == Moments.KEPT && !prompts.equals(previous)) {
            throw refusal("the previous phase's momentum would move other weights (set optimizer.moments: fresh)");
        }
    }

    /**
     * Returns the ranges of the flat vector that are neither a soft prompt nor the value head, in order; none if the
     * phase has no soft prompts.
     */
    public List<FlatRange> frozen() {
        List<String> prompts = SoftPrompts.of(phase);
        if (prompts.isEmpty()) {
            return List.of();
        }
        Parameter embeddings = embeddings();
        List<FlatRange> ranges = new ArrayList<>();
        long from = 0;
        for (int token : tokens(prompts)) {
            long row = embeddings.offset() + token * embeddings.columns();
            ranges.add(new FlatRange(from, row));
            from = row + embeddings.columns();
        }
        ranges.add(new FlatRange(from, spec.valueHeadOffset()));
        return ranges.stream().filter(range -> range.from() < range.to()).toList();
    }

    private SortedSet<Integer> tokens(List<String> prompts) {
        Tokenizer tokenizer = TokenizerCache.prompts(spec).tokenizer();
        SortedSet<Integer> tokens = new TreeSet<>();
        for (String prompt : prompts) {
            for (int token : tokenizer.encode(prompt)) {
                String text = tokenizer.decodeVerbatim(new int[] {token});
                if (token >= spec.text().vocabulary()) {
                    throw refusal("the token '%s' has no embedding (resize the model's embeddings)".formatted(text));
                }
                if (!tokens.add(token)) {
                    throw refusal("the token '%s' occurs twice (use a different reserved token for each vector)"
                            .formatted(text));
                }
            }
        }
        return tokens;
    }

    private Parameter embeddings() {
        boolean isTied = spec.text().tiedHead().isPresent()
                && !(spec.adapter() instanceof Lora lora
                        && new SavedModules(spec.shape(), lora).untiedHead().isPresent());
        return embeddings(spec.trained()).filter(trained -> !isTied).orElseThrow(() -> {
            String module =
                    embeddings(spec.shape().layout().parameters()).orElseThrow().module();
            return refusal(
                    "the embeddings must be trainable and not tied to the LM head (set models.%s.adapter: {type: lora, modules-to-save: [%s]})"
                            .formatted(spec.name(), module.substring(module.lastIndexOf('.') + 1)));
        });
    }

    private Optional<Parameter> embeddings(List<Parameter> parameters) {
        return parameters.stream()
                .filter(parameter -> parameter.role() == Role.EMBEDDING
                        && parameter.rows() == spec.text().vocabulary())
                .findFirst();
    }

    private RunException refusal(String reason) {
        return RunException.input("Cannot train the soft prompts of phase %s: %s", phase.name(), reason);
    }
}
