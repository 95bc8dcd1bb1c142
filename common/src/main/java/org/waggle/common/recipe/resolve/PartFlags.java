package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Optional;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/** Makes sure that a run trains on {@code --data} and {@code --reward}, which a phase's own keys would hide. */
record PartFlags(List<SetOption> options) {
    /**
     * Gives {@code --data} to the phases if each names the dataset that the flag has replaced.
     *
     * @param replaced the recipe's {@link #dataset} before the overrides
     * @throws RunException if each names a dataset, and some name another
     */
    void applyData(YamlNode root, String replaced) {
        // A query reads what the other phases have sampled.
        List<YamlNode> phases = YamlPath.items(root, "phases").stream()
                .filter(phase -> YamlPath.at(phase, "task.sql").isEmpty())
                .toList();
        flag("--data")
                .filter(any -> phases.stream().noneMatch(phase -> dataset(phase).isEmpty()))
                .ifPresent(data -> {
                    if (!phases.stream().map(PartFlags::dataset).allMatch(replaced::equals)) {
                        throw unused(data, "task", "phases.NAME.task.path=PATH", "task.path=PATH");
                    }
                    phases.forEach(phase -> data.applyTo(phase, true));
                });
    }

    /** Returns the path or the generator that a recipe's or a phase's task names, or "" if it names none. */
    static String dataset(YamlNode owner) {
        return YamlPath.child(owner, "task")
                .map(task -> YamlPath.child(task, "path")
                        .or(() -> YamlPath.child(task, ShortForms.ALONE))
                        .orElse(task))
                .map(name -> name instanceof YamlNode.Scalar text && !text.missing() ? text.text() : "")
                .filter(name -> !name.equals("recipe"))
                .orElse("");
    }

    /** Throws if {@code --reward} is given, but every phase that learns from rewards has its own. */
    void requireRewardUsed(Recipe recipe) {
        List<PhaseRecipe> rewarded = recipe.phases().stream()
                .filter(phase -> phase.signals().contains(TrainingSignal.REWARDS))
                .toList();
        if (!rewarded.isEmpty()
                && rewarded.stream().noneMatch(phase -> phase.rewards().isEmpty())) {
            flag("--reward").ifPresent(reward -> {
                throw unused(reward, "rewards", "phases.NAME.rewards=SPEC", "rewards=SPEC");
            });
        }
    }

    private Optional<SetOption> flag(String name) {
        return options.stream()
                .filter(option -> option.said().startsWith(name + " "))
                .findFirst();
    }

    private static RunException unused(SetOption flag, String key, String ofPhase, String ofRecipe) {
        return RunException.input(
                "Cannot apply %s: no phase would train on it, since each has its own %s (replace a phase's with %s, or the recipe's, for evaluation, with %s)",
                flag.said(), key, Term.SET.of(ofPhase), Term.SET.of(ofRecipe));
    }
}
