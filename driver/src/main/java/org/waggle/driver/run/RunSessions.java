package org.waggle.driver.run;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.spi.RunEnd;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.LatestMetrics;
import org.waggle.driver.observe.ResidentMemory;
import org.waggle.driver.observe.metrics.CodeVersion;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.TransferShare;
import org.waggle.driver.observe.progress.ClosingSummary.Effort;
import org.waggle.driver.observe.progress.MissingUpdates;
import org.waggle.driver.observe.progress.ProgressDisplay;
import org.waggle.driver.observe.progress.ProgressDisplay.Progress;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.observe.status.LatestAttempt;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.report.track.Trackers;
import org.waggle.driver.run.input.CodeHistory;
import org.waggle.driver.run.input.InitialFormat;
import org.waggle.driver.run.input.RowCounts;
import org.waggle.driver.run.input.RunData;
import org.waggle.driver.run.input.RunResources;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.journal.Failures;
import org.waggle.driver.run.journal.FinalReport;
import org.waggle.driver.run.journal.Reports;
import org.waggle.driver.run.journal.Rescoring;
import org.waggle.driver.run.journal.RunCheckpoints;
import org.waggle.driver.run.journal.RunEvaluation;
import org.waggle.driver.run.journal.RunJournal;
import org.waggle.driver.run.journal.StepListener;
import org.waggle.driver.run.journal.VersionHistory;
import org.waggle.driver.run.preflight.RewardCheck;
import org.waggle.driver.run.session.Handover;
import org.waggle.driver.run.session.RunPart;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.train.context.RunCode;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.loop.Learner;
import org.waggle.driver.train.loop.Phases;
import org.waggle.driver.train.loop.TrainingLoop;
import org.waggle.driver.train.phase.AdapterDropout;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.phase.PhaseTasks;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.recovery.ExecutorLosses;
import org.waggle.driver.train.recovery.Recovery;
import org.waggle.driver.train.recovery.ResumeHint;
import org.waggle.driver.train.recovery.StateProtection;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;

/** Opens the models, code and data of a run as a session on its executors. */
record RunSessions(JavaSparkContext spark, RunFolder folder, RunConsole console, StopSignal stop) {
    /**
     * Opens a session for a part of the run.
     *
     * @param own that part's recipe
     * @param isFirst whether it is the first of this process, which prints the notes
     */
    Session open(Recipe recipe, Recipe own, RunPlacement placement, boolean isFirst) {
        Storage storage = HadoopSettings.storage(spark);
        placement.awaitExecutors().run();
        List<Model> models = Models.ofRun(own, storage, folder);
        models.stream().flatMap(model -> model.hints().stream()).distinct().forEach(console::warn);
        AdapterDropout.notes(own, models).forEach(console::note);
        StateStorage stateStorage = placement.holding(spark);
        StoredCode files = new StoredCode(storage, folder);
        files.store(recipe);
        Map<String, PythonCode> stored = files.read(recipe);
        String copies = RewardCheck.requireCopies(recipe, stored);
        console.note(isFirst ? copies : "");
        Recipe opened = RunData.opened(spark, own, folder, console);
        return Session.open(spark, opened, models, stop, stateStorage, new RunCode(spark, recipe, stored))
                .reusing(placement.reuse())
                .withServers(folder);
    }
}
