package org.waggle.driver.run;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.run.journal.RunCheckpoints;
import org.waggle.driver.run.session.Handover;
import org.waggle.driver.run.session.RunPart;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Step;
import org.waggle.executor.model.Model;

/**
 * The loop's initial state, after {@code finished} steps.
 *
 * @param unevaluated the restored checkpoint, if it awaits its evaluation
 */
record StartingPoint(
        RunPart part, Policies policies, ComponentStates states, int finished, Optional<Manifest> unevaluated) {

    /**
     * Restores a checkpoint taken within the part, or else starts from the recipe's model or an earlier part's result.
     *
     * @param best the checkpoint whose weights replace those of the manifest, if any
     */
    static StartingPoint of(
            RunPart part,
            @Nullable Manifest manifest,
            Optional<Manifest> best,
            Session session,
            RunCheckpoints checkpoints) {
        if (manifest != null && manifest.step() > part.from()) {
            return new StartingPoint(
                    part,
                    best.map(earlier -> checkpoints.restoreBest(manifest, earlier))
                            .orElseGet(() -> checkpoints.restore(manifest)),
                    checkpoints.states(manifest),
                    manifest.step(),
                    Optional.of(manifest).filter(Manifest::awaitsEvaluation));
        }
        checkpoints.deleteAfter(part.from());
        long updates = manifest == null ? 0 : manifest.updates();
        Policies fresh = session.initial()
                .fresh(session.models().stream().map(Model::weights).toList(), updates);
        return new StartingPoint(part, fresh, ComponentStates.NONE, part.from(), Optional.empty());
    }

    /** Returns the last step that has nothing left to do. */
    int ended() {
        return unevaluated.map(Manifest::endedStep).orElse(finished);
    }

    /** Returns whether a step can follow the one before it in this session, which it cannot after a handover. */
    boolean leadsTo(Step step, Handover handover) {
        int before = step.number() - 1;
        return before == ended() || handover.replacing(before).isEmpty();
    }

    /** Returns the metrics up to that step. */
    List<MetricsLine> endedOf(List<MetricsLine> lines) {
        return lines.stream().filter(line -> line.step() <= ended()).toList();
    }
}
