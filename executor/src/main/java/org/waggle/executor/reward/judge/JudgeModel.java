package org.waggle.executor.reward.judge;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.ModelConfig;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.reward.judge.ModelReward.Prompting;
import org.waggle.executor.tokenizer.ChatTemplate;

/**
 * A model that judges, and how it is opened: judges that say the same here share one open model.
 *
 * @param source name of a model of the recipe, a run or a folder
 * @param answer what it judges by
 * @param prompting how it is given a text
 * @param variables further variables of its chat template, each as JSON
 * @param precision type of its weights
 * @param threads threads of a call on the processor
 */
public record JudgeModel(
        String source,
        Answer answer,
        Prompting prompting,
        Map<String, String> variables,
        Precision precision,
        int threads) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** What a model judges by. */
    public enum Answer {
        /** The values of a classifier. */
        VALUES,
        /** What a language model writes. */
        WORDS
    }

    /**
     * The model without its weights.
     *
     * @throws RunException if it isn't there, or doesn't answer so
     */
    public Model read(Storage storage) {
        Model model = new RunFolders(storage).model(source, ModelChoice.NEWEST, new PromptRecipe.Plain());
        ModelSpec spec = model.spec();
        if (answer == Answer.VALUES && spec.shape().speaks()) {
            throw RunException.input(
                    "Cannot judge with model %s: it has no values (must be trained by a phase reward-model, or be a classifier; one that answers in words is a reward of type judge)",
                    source);
        }
        if (answer == Answer.WORDS && !spec.shape().speaks()) {
            throw RunException.input(
                    "Cannot judge with model %s: it has no words, only values (it is a reward of type model)", source);
        }
        PromptRecipe prompts = isChat(spec) ? new PromptRecipe.Chat("", variables) : new PromptRecipe.Plain();
        return new Model(spec.with(prompts), model.weights(), model.base());
    }

    /** The same that lies elsewhere. */
    public JudgeModel at(String folder) {
        return new JudgeModel(folder, answer, prompting, variables, precision, threads);
    }

    private boolean isChat(ModelSpec spec) {
        JsonNode config = config(spec);
        return switch (prompting) {
            case CHAT -> true;
            case PLAIN -> false;
            case AUTO ->
                config.has(ModelConfig.PROMPTS)
                        ? config.path(ModelConfig.PROMPTS).asText().equals("chat")
                        : ChatTemplate.of(spec.files()).isPresent();
        };
    }

    /** What {@code config.json} says. */
    static JsonNode config(ModelSpec spec) {
        try {
            return JSON.readTree(spec.files().getOrDefault(ModelFolder.CONFIG, "{}"));
        } catch (JsonProcessingException e) {
            throw RunException.input("Cannot read %s: not JSON (%s)", ModelFolder.CONFIG, e.getOriginalMessage());
        }
    }
}
