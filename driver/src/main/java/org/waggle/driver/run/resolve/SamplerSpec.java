package org.waggle.driver.run.resolve;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.SamplerFit;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.preflight.MediaCheck;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.phase.RunRules;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.rollout.inference.ComponentModels;
import org.waggle.executor.score.SamplerRunner;
import org.waggle.executor.score.ScoreWorker;

/**
 * A sampler and its rewards, as the user names them outside a training run.
 *
 * @param samplerName the name of the sampler argument, for messages
 * @param sampler inline YAML, or the name of a YAML file
 * @param rewardName the name of the reward argument, for messages
 * @param reward inline YAML, or the name of a YAML file; empty for none
 */
public record SamplerSpec(String samplerName, String sampler, String rewardName, String reward) {
    private static final int REWARD_SECONDS = 600;

    /**
     * Reads and validates the sampler and the rewards.
     *
     * @param settings defaults for the sampler's {@code settings}
     * @param samples completions per prompt
     * @throws RunException if the sampler or a reward is invalid, or they do not work with each other or the model
     */
    public SamplerRunner read(
            RunResolutionContext context, ModelSpec model, SamplingSettings settings, int samples, Seed seed) {
        RecipeReader reader = new RecipeReader(PhasePlugin.components(), context);
        Sampler read =
                yaml(context.storage(), samplerName, sampler, (source, text) -> reader.sampler(source, text, settings));
        requireSupport(samplerName, read, model);
        String error = read.objection(model.mediaType());
        if (!error.isEmpty()) {
            throw RunException.input("Invalid %s: %s", samplerName, error);
        }
        model.modality().validate(read.settings());
        if (reward.isEmpty() && read.usesRewards()) {
            throw RunException.input("Missing value: %s (the sampler needs one)", rewardName);
        }
        if (!reward.isEmpty()) {
            RunRules.of(model).requireRewardUse(read, rewardName);
        }
        Optional<RewardRecipe> rewards = Optional.of(reward)
                .filter(spec -> !spec.isEmpty())
                .map(spec -> yaml(context.storage(), rewardName, spec, reader::rewards));
        Set<String> channels = rewards.map(recipe -> recipe.rewards().keySet()).orElse(Set.of());
        new SamplerFit(SlotPlanner.MAX_SLOTS, samples, channels)
                .contradictions(samplerName, read).stream().findFirst().ifPresent(sentence -> {
                    throw RunException.input("%s", sentence);
                });
        return new SamplerRunner(
                read,
                rewards.map(recipe -> worker(recipe, model, context.storage(), seed))
                        .orElse(null));
    }

    /** Returns whether the sampler chooses among labels. */
    public boolean hasLabels(Storage storage) {
        return CompletionLimits.hasLabels(yaml(storage, samplerName, sampler, RecipeReader::parsed));
    }

    /** Returns the kind of the sampler's limit: that of its default settings, unless it states its own. */
    public LimitKind limitKind(Storage storage, LimitKind ofSettings) {
        return YamlPath.at(yaml(storage, samplerName, sampler, RecipeReader::parsed), "settings.max-tokens")
                        .isPresent()
                ? LimitKind.STATED
                : ofSettings;
    }

    private static <T> T yaml(Storage storage, String name, String spec, BiFunction<String, String, T> reader) {
        return EnvironmentSpec.isFile(spec)
                ? reader.apply(spec, EnvironmentSpec.text(storage, spec))
                : reader.apply(name, spec);
    }

    private ScoreWorker worker(RewardRecipe recipe, ModelSpec model, Storage storage, Seed seed) {
        recipe.rewards().values().forEach(each -> requireSupport(rewardName, each, model));
        new ComponentModels(recipe).validated(storage);
        return ScoreWorker.of(recipe, REWARD_SECONDS, FailedReward.STOP, seed).forPolicies(List.of(model.prompts()));
    }

    private static void requireSupport(String name, Component component, ModelSpec model) {
        if (!component.supports(model.mediaType())) {
            throw RunException.input("%s", MediaCheck.unsupported(name, model.mediaType()));
        }
    }
}
