package org.waggle.driver.run;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.AuxiliaryGeneration;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.storage.ExclusiveCreate;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.metrics.NumberText;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.memory.estimate.JudgePlan;
import org.waggle.driver.run.preflight.EnvironmentCheck;
import org.waggle.driver.run.preflight.RecipeWarnings;
import org.waggle.driver.run.preflight.ScoringContexts;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.spark.LaneSpread;
import org.waggle.driver.spark.OnExecutor;
import org.waggle.driver.spark.RunningCluster;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.phase.PhaseExamples;
import org.waggle.driver.train.phase.ServerLimits;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.stage.device.CpuStage;
import org.waggle.driver.train.stage.device.DeterminismStage;
import org.waggle.driver.train.stage.device.GpuStage;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.ModelSpec;

/** The summary printed when a run starts or resumes: its size and folder, and hints about its data and hardware. */
record StartupSummary(JavaSparkContext spark, Recipe recipe, RunFolder folder, Storage storage, RunConsole console) {
    /**
     * Runs the startup checks and prints the summary.
     *
     * @param finished number of completed steps
     * @param isNextPart whether this process has just finished the preceding part of the run
     */
    void print(Session session, int finished, boolean isNextPart) {
        console.info(size(session, finished, isNextPart));
        printPlacement(session, finished);
        checkEnvironment(session.context(), finished);
        showExamples(session, finished);
        warn(WarningKind.TOO_FEW_TASK_SLOTS, ServerLimits.slotsHint(session.context()));
        RecipeWarnings.report(session.context().recipe(), session.models(), console);
        new StoredCode(storage, folder).edits(recipe, Set.of()).forEach(console::note);
        if (finished == 0) {
            new JudgePlan(recipe, storage).hints().forEach(console::warn);
            new ScoringContexts(recipe, storage, phase -> phase.isEmpty() ? folder.data() : folder.dataOfPhase(phase))
                    .warnings()
                    .forEach(console::warn);
        }
        if (finished < recipe.totalSteps()) {
            CpuStage.report(session.context(), sampling(session), console);
        }
        warn(WarningKind.NONDETERMINISTIC_GPU, DeterminismStage.onExecutor(session.context()));
    }

    private void checkEnvironment(RunContext context, int finished) {
        if (finished < recipe.totalSteps() && EnvironmentCheck.appliesTo(context.recipe())) {
            context.describe("open the first episode");
            EnvironmentCheck check = new EnvironmentCheck(
                    context.recipe(),
                    context.environment().orElseThrow(),
                    context.specs().get(0));
            OnExecutor.run(spark, check::hints).forEach(console::warn);
        }
    }

    /**
     * Prints one training example for each type of phase. A phase with its own task prints its example later, when it
     * reads that task.
     */
    private void showExamples(Session session, int finished) {
        Recipe opened = session.context().recipe();
        ModelSpec model = session.models().get(0).spec();
        List<String> ahead = new Schedule(recipe)
                .phasesAfter(finished).stream().map(PhaseRecipe::name).toList();
        Set<Set<TrainingSignal>> shown = new HashSet<>();
        for (PhaseRecipe phase : opened.phases()) {
            if (!phase.hasOwnTask() && ahead.contains(phase.name()) && shown.add(phase.signals())) {
                PhaseExamples.show(
                        session.context(), phase, opened.node(model.name()).task(), console);
            }
        }
    }

    private void printPlacement(Session session, int finished) {
        String message = session.context().placement().describe();
        if (!SparkSessions.isOneProcess(spark.getConf())) {
            console.info(message);
            int executors = new RunningCluster(spark, console).size().executors();
            new LaneSpread(recipe, spark.getConf(), executors).report(console, finished);
        }
        storage.replace(folder.placement(), message.getBytes(StandardCharsets.UTF_8));
        ExclusiveCreate.weakness(storage, folder.lease())
                .ifPresent(
                        weakness -> console.warn(WarningKind.WEAK_LEASE.of(weakness + "; " + ExclusiveCreate.REMEDY)));
        GpuStage.report(session.context(), console);
    }

    private CpuStage.Sampling sampling(Session session) {
        boolean samples = !recipe.evaluators().isEmpty()
                || recipe.phases().stream().anyMatch(phase -> phase.sampling().isPresent());
        return samples && new AuxiliaryGeneration(session.context().recipe()).evaluatesOnExecutors()
                ? CpuStage.Sampling.TESTED
                : CpuStage.Sampling.SKIPPED;
    }

    private void warn(WarningKind kind, String message) {
        kind.ifAny(message).ifPresent(console::warn);
    }

    private String size(Session session, int finished, boolean isNextPart) {
        String ui = spark.sc().uiWebUrl().isDefined()
                ? ", Spark UI " + spark.sc().uiWebUrl().get()
                : "";
        return "%s: %s, %s, folder %s%s"
                .formatted(
                        recipe.name(),
                        ModelSpec.size(
                                session.models().stream().map(Model::spec).toList()),
                        steps(finished, isNextPart),
                        Storage.shown(folder.root()),
                        ui);
    }

    private String steps(int finished, boolean isNextPart) {
        String all = NumberText.counted(recipe.totalSteps(), "step");
        return finished == 0
                ? all
                : "%s after step %d of %s".formatted(isNextPart ? "continuing" : "resuming", finished, all);
    }
}
