package org.waggle.executor.model;

import java.util.List;
import java.util.Map;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EncoderInput;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Objective;
import org.waggle.executor.engine.ScoredToken;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Decides the scored token and the padding token of the reward models that a run trains. */
public final class RewardModels {
    private RewardModels() {}

    /**
     * Records a recipe's input settings in an encoder's configuration.
     *
     * @throws RunException if they are set for a decoder
     */
    static Model withInput(Model model, Pretrained recipe, Recipe run) {
        if (model.spec().isEncoder()) {
            // TRL trains on one text, so the model must later be given one.
            boolean isJoined = recipe.input() == EncoderInput.AUTO
                    && run.phases().stream()
                            .filter(phase -> phase.model().equals(model.spec().name()))
                            .anyMatch(phase -> run.of(phase).task() instanceof RowTask rows
                                    && rows.preprocessing() instanceof Preprocessing.Trl);
            ClassifierConfig config = ClassifierConfig.of(model.spec().files())
                    .withInput(isJoined ? EncoderInput.JOINED : recipe.input());
            return model.with(recipe.truncate() ? config.truncating() : config);
        }
        if (recipe.truncate() || recipe.input() != EncoderInput.AUTO) {
            throw RunException.input(
                    "Invalid models.%s.%s: %s is a decoder (remove the key: it applies only to encoders, such as BERT)",
                    model.spec().name(), recipe.truncate() ? "truncate" : "input", recipe.path());
        }
        return model;
    }

    /**
     * Names a reward model's outputs after the rated attributes, such as helpfulness, that its objectives regress on,
     * if any.
     *
     * @throws RunException if the objectives list different attributes
     */
    static Model withAttributes(Model model, List<Objective> objectives) {
        List<List<String>> attributes =
                objectives.stream().map(Objective::attributes).distinct().toList();
        if (attributes.size() > 1) {
            throw RunException.input(
                    "Invalid phases: they train model %s on the attributes %s (must be the same in all of them)",
                    model.spec().name(), attributes);
        }
        return attributes.stream()
                .filter(names -> !names.isEmpty())
                .findFirst()
                .map(names ->
                        model.with(ClassifierConfig.of(model.spec().files()).withAttributes(names)))
                .orElse(model);
    }

    /**
     * Returns a classifier configured for training. A model that was trained to score at the end-of-turn token keeps
     * scoring there.
     */
    static Model forTraining(Model model, ScoredToken ofRun) {
        ModelSpec spec = model.spec();
        ClassifierConfig config = ClassifierConfig.of(spec.files());
        if (spec.isEncoder()) {
            return model.with(config.trained(spec.prompts()));
        }
        ScoredToken token = config.isTrainedHere() ? config.scoredToken() : ofRun;
        ClassifierConfig trained = config.trained(spec.prompts(), token);
        if (token == ScoredToken.END_OF_TURN) {
            return model.with(trained);
        }
        Map<String, String> files = trained.withPadding(padding(spec)).into(Tokenizer.withPaddingToken(spec.files()));
        return new Model(spec.with(spec.adapter(), files), model.weights(), model.base(), model.hints());
    }

    /** Returns the padding token that TRL's RewardTrainer uses: the tokenizer's, else EOS. */
    static int padding(ModelSpec spec) {
        Tokenizer tokenizer = TokenizerCache.prompts(spec).tokenizer();
        return tokenizer.padding() < spec.text().vocabulary() ? tokenizer.padding() : tokenizer.endOfSequence();
    }
}
