package org.waggle.driver.cli.evaluation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.data.Records;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.Json;
import org.waggle.driver.run.evaluation.Evaluation;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.inference.InferenceModel;

/**
 * The recipe that the flags of {@code evaluate --task} stand for. Its one phase only samples, so rows are validated as
 * for training.
 *
 * @param path the model as a recipe names it
 * @param model that model, with the prompt settings and the precision to evaluate it with
 */
record FlagRecipe(
        TaskOptions flags,
        String path,
        InferenceModel model,
        Optional<EnvironmentSpec> environment,
        RunResolutionContext context) {
    /** The name of the recipe's only evaluator. */
    static final String EVALUATOR = "task";

    private static final String SOURCE = "--task";

    /**
     * Resolves the recipe, and reads its Python code.
     *
     * @param overrides {@code PATH=VALUE}, which take precedence over the flags
     */
    Evaluation.Inputs inputs(List<String> overrides) {
        SamplingSettings settings = flags.settings(model, context.storage());
        Optional<Sampler> search = flags.sampler(context, model.spec(), settings);
        YamlNode.Mapping root = flags.taskAndRewards();
        root.values().putAll(((YamlNode.Mapping) RecipeReader.parsed(SOURCE, otherKeys(settings, search))).values());
        Recipe read = new RecipeReader(PhasePlugin.components(), context).read(SOURCE, root, overrides);
        Evaluator evaluator = flags.evaluator(read, settings, search);
        Map<String, Reward> rewards = new TreeMap<>(read.rewards());
        rewards.putAll(flags.guide(context));
        Recipe recipe = Records.with(read.withRewards(rewards), "evaluators", Map.of(EVALUATOR, evaluator));
        return environment
                .map(named -> playing(recipe, flags.limited(named, settings)))
                .orElseGet(() -> Evaluation.Inputs.of(recipe));
    }

    private String otherKeys(SamplingSettings settings, Optional<Sampler> search) {
        // Automatic slots would leave room for training. These are an upper limit, which the evaluation lowers to fit.
        int slots = context.cluster().hasGpus() ? SlotPlanner.MAX_SLOTS : SlotPlanner.Workload.TEXTS.cpuSlots();
        int timeout = environment
                .map(named -> named.recipe().engine().componentTimeoutSeconds())
                .orElse(0);
        return """
                models:
                  policy:
                    path: %s
                %s
                engine: {precision: %s, slots: %d, gpus-per-lane: 1, component-timeout-seconds: %d}
                evaluators: {}
                validation: {max-cut-reasoning: 0.5}
                phases: [{type: sample, composer: none, sampler: {settings: {max-tokens: %d}}}]
                """.formatted(
                        Json.tree(path),
                        StoredPrompts.write(model.spec().prompts()).indent(4),
                        Records.kebab(model.precision().name()),
                        Math.max(slots, search.map(Sampler::slotsNeeded).orElse(0)),
                        Math.max(timeout, flags.timeout()),
                        settings.maxTokens());
    }

    /** Adds the environment. One from a run brings that run's code and tables, but the rewards stay the user's own. */
    private Evaluation.Inputs playing(Recipe recipe, EnvironmentSpec named) {
        Map<String, PythonCode> code = new TreeMap<>(named.code());
        // Code is keyed by its file's name, so a reward file that was edited since the run needs another spelling.
        Recipe own = Resources.replace(
                recipe,
                file -> file.kind() == Resource.Kind.PYTHON
                                && code.containsKey(file.value())
                                && !PythonCode.read(file.value()).hasSameCode(code.get(file.value()))
                        ? file.value().replaceFirst("[^/]*$", "./$0")
                        : file.value());
        StoredCode.originals(own).forEach(code::putIfAbsent);
        Recipe played = Records.with(
                Records.with(own, "environment", named.recipe().environment()),
                "episodes",
                named.recipe().episodes());
        return new Evaluation.Inputs(played, code, Optional.empty(), named.run());
    }
}
