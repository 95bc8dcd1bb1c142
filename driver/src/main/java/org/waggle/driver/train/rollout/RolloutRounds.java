package org.waggle.driver.train.rollout;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.spi.Environment;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.driver.train.stage.ScoreStage;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.learn.gradient.CriticValues;
import org.waggle.executor.learn.gradient.GradientNorms;
import org.waggle.executor.learn.gradient.TrainerScores;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.score.environment.PythonEnvironment;

/** The sampling rounds of a step. The allocator sees the scores of each round before it requests the next. */
final class RolloutRounds {
    private final RolloutPhase phase;
    private final RunContext context;
    private final ScoreStage scoreStage;
    private final Optional<InitialCritic> initialCritic;
    private final int vocabulary;

    /** Samples and scores one round. */
    @FunctionalInterface
    interface Round {
        /** Samples and scores the requests of round {@code number}, counted from 0. */
        Scored run(List<RolloutRequest> requests, int number);
    }

    RolloutRounds(RolloutPhase phase, RunContext context) {
        this.phase = phase;
        this.context = context;
        this.scoreStage = new ScoreStage(context);
        this.initialCritic = InitialCritic.of(phase, context);
        this.vocabulary = context.sampledVocabulary(phase);
    }

    /** Runs rounds until every node has enough completions, and merges them. */
    Scored run(NodeDecisions decisions, Round round) {
        List<Scored> rounds = new ArrayList<>();
        List<List<GroupSummary>> drawn = new ArrayList<>();
        List<RolloutRequest> requests = decisions.next(drawn);
        while (!requests.isEmpty()) {
            Scored scored = round.run(requests, rounds.size());
            rounds.add(scored);
            drawn.add(scored.summaries());
            requests = decisions.next(drawn);
        }
        if (rounds.isEmpty()) {
            throw RunException.input(
                    "Invalid allocator of phase %s: it requested no rollouts (must request at least one; step %d)",
                    phase.name(), decisions.step().number());
        }
        return scoreStage.merged(rounds);
    }

    /** Builds the rollout RDD by calling {@code sampling}, and scores its groups. */
    Scored scored(Step step, List<ScoreWorker> judges, Supplier<JavaRDD<ArrowBatch>> sampling) {
        context.describe(step.stage("rollout"));
        JavaRDD<ArrowBatch> rollouts = sampling.get();
        context.describe(step.stage("score"));
        return scoreStage.run(judges, rollouts);
    }

    /**
     * Returns a function that annotates a round's completions using the trainer's weights. It adds log-probabilities,
     * gradient norms and critic values, as far as the phase needs them.
     */
    RolloutStage.Notes notes(int round) {
        int tokens = context.engine().microBatchTokens();
        List<RolloutStage.Notes> notes = new ArrayList<>();
        Set<TrainerScores.Note> scores = trainerScores();
        if (!scores.isEmpty()) {
            notes.add((policy, groups) -> new TrainerScores(tokens).noted(policy, groups, scores));
        }
        if (phase.allocator().usesGradientNorms(round)) {
            notes.add(new GradientNorms(tokens)::noted);
        }
        if (phase.objective().trainsValueHead()) {
            notes.add(new CriticValues(tokens)::noted);
            initialCritic.ifPresent(notes::add);
        }
        return notes.stream()
                .reduce((first, next) -> (policy, groups) -> next.of(policy, first.of(policy, groups)))
                .orElse(RolloutStage.NO_NOTES);
    }

    /** Returns what the phase needs of a forward pass of the trainer. */
    private Set<TrainerScores.Note> trainerScores() {
        Set<TrainerScores.Note> notes = EnumSet.noneOf(TrainerScores.Note.class);
        if (needsTrainerScores()) {
            notes.add(TrainerScores.Note.TRACE);
        }
        if (phase.notesOldLogp()) {
            notes.add(TrainerScores.Note.OLD_LOGP);
        }
        return notes;
    }

    /**
     * Returns whether the trainer must rescore vLLM's completions. Servers return no entropies or unfiltered
     * log-probabilities, which this phase or a replay phase may need.
     */
    private boolean needsTrainerScores() {
        return context.recipe().rollouts() instanceof RolloutsRecipe.Vllm vllm
                && (vllm.entropies()
                        || phase.advantage().usesEntropy()
                        || phase.sampler().settings().excludesTokens()
                        || context.recipe().phases().stream().anyMatch(PhaseRecipe::replays));
    }

    /** Returns each node's rollout worker for a step, [nodes]. */
    List<RolloutWorker> workers(Step step, List<ScoreWorker> judges) {
        return context.each(node -> new RolloutWorker(
                context.task(node),
                Split.TRAIN,
                context.sampler(
                        context.guarded("sampler", phase.sampler(), phase),
                        environment -> phase.allocator().environment(withRewards(environment, node, step))),
                context.seed(node),
                context.seed().at("rollout"),
                SlotPlanner.fixed(context.engine()),
                vocabulary,
                judges.get(node).guiding(phase.sampler()).orElse(null)));
    }

    private Environment withRewards(Environment environment, int node, Step step) {
        NodeRecipe recipe = context.nodeRecipes().get(node);
        return PythonEnvironment.withRewards(
                environment,
                context.code().training(recipe, step),
                recipe.task().optionalColumns());
    }
}
