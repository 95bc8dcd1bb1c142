package org.waggle.driver.train.loop;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.recipe.OptimizerRecipe.Moments;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.phase.LabelWeights;
import org.waggle.driver.train.phase.Phase;
import org.waggle.driver.train.phase.PhaseTasks;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.ExperienceSource;
import org.waggle.driver.train.plan.Lookahead;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.stage.InitialStage;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.driver.train.stage.UpdateStage;

/** Handles phase transitions and collects each step's training batch. */
public final class Phases {
    private final RunContext context;
    private final PhaseTasks tasks;
    private final InitialStage initialStage;
    private final UpdateStage updateStage;
    private final SampleStore store;
    private final Exchange exchange;
    private final Map<String, ExperienceSource> sources = new HashMap<>();
    private final Map<String, PhaseRecipe> weighted = new HashMap<>();
    private ComponentStates states;

    /**
     * Creates the phase handler for a run.
     *
     * @param states the components' state after the last finished step
     */
    public Phases(
            RunContext context,
            PhaseTasks tasks,
            InitialStage initialStage,
            UpdateStage updateStage,
            SampleStore store,
            Exchange exchange,
            ComponentStates states) {
        this.context = context;
        this.tasks = tasks;
        this.initialStage = initialStage;
        this.updateStage = updateStage;
        this.store = store;
        this.exchange = exchange;
        this.states = states;
    }

    /**
     * Prepares the policies for a step. Resets the optimizer moments at the start of a phase, unless the phase keeps
     * them, and refreshes the reference policy when due.
     */
    Policies enter(Step step, Policies policies) {
        Policies entered = step.inPhase() == 1 ? atPhaseStart(step.phase(), policies) : policies;
        return step.phase().reference().isRefreshedAt(step.inPhase()) ? withNewReference(entered) : entered;
    }

    /**
     * Mixes the policies into their reference when due. Unlike a copy, a mixture cannot be made again on resuming, so
     * it precedes the step's checkpoint.
     */
    Policies leave(Step step, Policies policies) {
        double share = step.phase().reference().mixedInAfter(step.inPhase());
        if (share == 0) {
            return policies;
        }
        JavaRDD<WeightShard> mixed = initialStage.mixedReference(policies, share);
        return withoutReference(policies).withReference(Optional.of(mixed));
    }

    private Policies atPhaseStart(PhaseRecipe phase, Policies policies) {
        Policies bare = withoutReference(policies);
        if (policies.momentUpdates() == 0 || phase.optimizer().moments() == Moments.KEPT) {
            return bare;
        }
        Policies fresh = initialStage.withoutMoments(bare);
        updateStage.release(policies);
        return fresh;
    }

    private Policies withNewReference(Policies policies) {
        Policies bare = withoutReference(policies);
        return bare.withReference(Optional.of(initialStage.reference(bare)));
    }

    private static Policies withoutReference(Policies policies) {
        policies.reference().ifPresent(old -> Transfers.unpersist(old, true));
        return policies.withReference(Optional.empty());
    }

    /** Collects the step's training batch. */
    Experience experience(Step step, Policies policies) {
        Experience experience =
                source(step).collect(step, policies, step.inPhase() == 1 ? ComponentStates.NONE : states);
        states = experience.states();
        return experience;
    }

    /** With {@code rollouts.staleness: 1}, starts sampling the phase's next step from the policies of this one. */
    Lookahead sampleAhead(Step step, Policies policies) {
        if (context.recipe().rollouts().staleness() == 0 || step.isLastOfPhase()) {
            return Lookahead.NONE;
        }
        context.code().script().weights().beforeOverlappedUpdate();
        return source(step).sampleAhead(step.next(), policies, states);
    }

    private ExperienceSource source(Step step) {
        return sources.computeIfAbsent(step.phase().name(), name -> {
            RunContext own = tasks.of(step.phase());
            weighted.put(
                    name,
                    LabelWeights.applied(own.spark(), step.phase(), own.recipe().task()));
            return Phase.of(step.phase()).experience(own, store, exchange);
        });
    }

    /** Returns a step whose {@link #experience} has been collected, with the objective that suits its data. */
    Step weighted(Step step) {
        PhaseRecipe phase = Objects.requireNonNull(weighted.get(step.phase().name()));
        return new Step(step.number(), phase, step.inPhase(), step.firstProblem(), step.passes());
    }
}
