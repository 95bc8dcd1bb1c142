package org.waggle.driver.run;

import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.observe.progress.StrictWarnings;
import org.waggle.driver.run.input.CodeUse;
import org.waggle.driver.run.journal.FailureSaving;
import org.waggle.driver.run.journal.Failures;
import org.waggle.driver.run.journal.RunJournal;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.recovery.LostState;
import org.waggle.driver.train.recovery.ResumeHint;
import org.waggle.executor.rollout.vllm.NoServerException;

/** What a run does when it fails or is stopped: it saves what it can, and says how to continue. */
final class RunFailure {

    private final Storage storage;
    private final RunFolder folder;
    private final Log log;
    private final ResumeHint resume;
    private boolean wasTraining;

    RunFailure(JavaSparkContext spark, RunFolder folder, Log log) {
        this.storage = HadoopSettings.storage(spark);
        this.folder = folder;
        this.log = log;
        this.resume = ResumeHint.of(folder, spark);
    }

    /** Runs the training loop. If it throws, saves a checkpoint and the report, and passes the exception on. */
    void guard(Lease lease, RunJournal journal, Runnable loop) {
        try {
            loop.run();
        } catch (Exception e) {
            // Includes checked exceptions, which Scala does not declare.
            wasTraining = true;
            Runnable lastStep = LostState.sign(e).isEmpty() ? journal::saveIfIntact : () -> {};
            new FailureSaving(storage, folder, lease, log).after(e, lastStep);
            throw e;
        }
    }

    /**
     * Adds a last line on how to continue to a failure of the training loop. For a failure that is not Waggle's own,
     * which each interface explains in its way, the line is printed instead.
     *
     * @return empty if the failure stays as it is
     */
    Optional<RunException> withAdvice(Exception failure, Recipe recipe) {
        Optional<RunException> own = Failures.known(failure);
        if (!wasTraining
                || Failures.is(FailureKind.FENCED, failure)
                || own.filter(known -> Term.RESUME_RUN.isIn(known.marked())).isPresent()) {
            return Optional.empty();
        }
        Optional<String> advice = advice(failure, recipe);
        if (own.isEmpty()) {
            advice.ifPresent(log);
        }
        return own.flatMap(known -> advice.map(
                line -> new RunException(known.kind(), known.marked().stripTrailing() + "\n" + line, failure)));
    }

    private Optional<String> advice(Exception failure, Recipe recipe) {
        try {
            int checkpoint = TrainingRun.newest(new CheckpointStore(storage, folder.checkpoints()));
            String remedy = remedy(failure, recipe);
            return checkpoint == 0 && remedy.isEmpty()
                    ? Optional.empty()
                    : Optional.of(resume.stopped(checkpoint) + remedy);
        } catch (RunException unreadable) {
            failure.addSuppressed(unreadable);
            return Optional.empty();
        }
    }

    private static String remedy(Exception failure, Recipe recipe) {
        if (NoServerException.in(failure).isPresent()) {
            return ". To use other servers, add " + Term.SET.of("rollouts.urls=[URL]");
        }
        if (!Failures.is(FailureKind.INPUT, failure)
                || StrictWarnings.caused(failure)
                || Failures.isDivergence(failure)) {
            return "";
        }
        return CodeUse.in(recipe).stream()
                .map(use -> use.isReward()
                        ? ". To correct a Python reward, add " + Term.CORRECTED_REWARD.of()
                        : ". To correct the environment, add " + Term.CORRECTED_ENVIRONMENT.of())
                .distinct()
                .collect(Collectors.joining());
    }
}
