package org.waggle.driver.cli.dryrun;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.spark.SparkConf;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.run.input.InitialFormat;
import org.waggle.driver.run.memory.MemoryReport;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.estimate.JudgePlan;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.train.stage.device.BatchInvarianceStage;
import org.waggle.driver.train.stage.device.CpuStage;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.vllm.Fleet;

/** A readable summary of a recipe's models, memory use and phases, shown before it runs. */
public final class RunPlan {
    private static final String HARDWARE = "# precision     %s\n# sampling      %s\n";
    private static final String ON_A_GPU = "not batch-invariant on a GPU: changing lanes or slots changes the samples";

    private RunPlan() {}

    /** Returns the plan as YAML comment lines. */
    public static String of(PlacedRun run, Storage storage) {
        Recipe recipe = run.recipe();
        MemoryReport memory = new MemoryReport(run);
        List<String> lines = new ArrayList<>(List.of("Plan"));
        Set<String> listed = new HashSet<>();
        List<Recipe> parts = recipe.parts();
        // List the last part's model first, since it is the run's result.
        for (int part = parts.size() - 1; part >= 0; part--) {
            List<Model> models = Models.ofNodes(parts.get(part), storage);
            for (int node = 0; node < models.size(); node++) {
                Model model = models.get(node);
                if (listed.add(model.spec().name())) {
                    lines.addAll(model(recipe, model.spec()));
                    lines.addAll(memory.model(part, node));
                }
            }
        }
        JudgePlan judges = new JudgePlan(recipe, storage);
        List<String> scoring = memory.judges(judges);
        lines.addAll(scoring);
        if (listed.size() > 1 || !scoring.isEmpty()) {
            lines.add((recipe.nodes().size() > 1 ? "all nodes     " : "all models    ") + memory.total());
        }
        lines.addAll(memory.placement());
        recipe.phases().forEach(phase -> lines.add(phase(phase)));
        if (recipe.hasAllSteps()) {
            lines.add("total         %,d steps%s".formatted(recipe.totalSteps(), completions(recipe)));
        }
        return "# " + String.join("\n# ", lines) + "\n";
    }

    /** Reports the warnings about the files of the recipe's trained and scoring models. */
    public static void warnOfModels(Recipe recipe, Storage storage, Log log) {
        recipe.parts().stream()
                .flatMap(part -> Models.ofNodes(part, storage).stream())
                .forEach(model -> model.hints().forEach(log::warn));
        new JudgePlan(recipe, storage).hints().forEach(log::warn);
        new InitialFormat(recipe, storage).warnings().forEach(log::warn);
    }

    /**
     * Returns a line each for the compute precision and batch invariance, which it tests if the run is for CPUs. It
     * then also notes if this machine lacks the CPU kernels.
     */
    public static String hardwareChecks(Recipe recipe, Storage storage, SparkConf conf, Log log) {
        ModelSpec model = Models.ofNodes(recipe, storage).get(0).spec();
        EngineRecipe engine = recipe.engine();
        String type = engine.precision().name().toLowerCase(Locale.ROOT);
        if (GpuSize.fromSettings(conf) > 0) {
            return HARDWARE.formatted(type, model.isEncoder() ? model.modality().reproducibility() : ON_A_GPU);
        }
        log.note(tryHere(() -> CpuStage.kernels(model.modality()), e -> ""));
        return HARDWARE.formatted(
                runCheck(() -> CpuStage.precision(engine), type),
                runCheck(
                        () -> BatchInvarianceStage.here(model.modality(), engine),
                        model.modality().reproducibility()));
    }

    /** Returns a line for each inference server. One that is down is no error, since it may be started later. */
    public static String servers(Recipe recipe, Log log) {
        return recipe.rollouts() instanceof RolloutsRecipe.Vllm vllm
                ? Fleet.describe(vllm, log).stream()
                        .map(line -> "# vLLM server   " + line + "\n")
                        .collect(Collectors.joining())
                : "";
    }

    /**
     * Runs a hardware test and returns its warning, or {@code good} if it has none. If the machine lacks the resources,
     * returns a note instead of failing, since a recipe may be checked on a machine that cannot run it.
     */
    private static String runCheck(Supplier<String> test, String good) {
        String warning = tryHere(test, e -> "not tested here: " + e.getMessage());
        return warning.isEmpty() ? good : warning;
    }

    private static String tryHere(Supplier<String> test, Function<RunException, String> untested) {
        try {
            return test.get();
        } catch (RunException e) {
            if (e.kind() != FailureKind.RESOURCE) {
                throw e;
            }
            return untested.apply(e);
        }
    }

    private static List<String> model(Recipe recipe, ModelSpec spec) {
        return List.of(
                "model         %s: %s".formatted(spec.name(), ModelSpec.size(List.of(spec))),
                "lanes         %d of %d threads for gradients, %d of %d for rollouts"
                        .formatted(
                                recipe.engine().lanes(),
                                recipe.engine().threadsPerLane(),
                                recipe.engine().rolloutLanes(),
                                recipe.engine().threadsPerRolloutLane()));
    }

    /** Formats the run's total number of completions; empty if an allocator decides it during training. */
    private static String completions(Recipe recipe) {
        return recipe.phases().stream().anyMatch(RunPlan::isOpen)
                ? ""
                : ", %,d completions"
                        .formatted(recipe.phases().stream()
                                .mapToLong(phase -> (long) phase.steps() * phase.completionsPerStep())
                                .sum());
    }

    private static boolean isOpen(PhaseRecipe phase) {
        return phase.sampling().isPresent() && phase.completionsPerStep() == 0;
    }

    private static String phase(PhaseRecipe phase) {
        return "phase         %s: %s of %,d problems%s and %d updates"
                .formatted(
                        phase.name(),
                        length(phase),
                        phase.problemsPerStep(),
                        completions(phase),
                        phase.updatesPerStep());
    }

    private static String length(PhaseRecipe phase) {
        if (phase.steps() != PhaseRecipe.BY_PASSES) {
            return "%,d steps".formatted(phase.steps());
        }
        return phase.passes() > 0 ? phase.passes() + " passes in steps" : "the length above, in steps";
    }

    private static String completions(PhaseRecipe phase) {
        if (phase.sampling().isEmpty()) {
            return "";
        }
        return isOpen(phase)
                ? ", a variable number of completions"
                : ", %,d completions".formatted(phase.completionsPerStep());
    }
}
