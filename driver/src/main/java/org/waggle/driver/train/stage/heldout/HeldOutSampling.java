package org.waggle.driver.train.stage.heldout;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.data.GroupId;
import org.waggle.common.recipe.AuxiliaryGeneration;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.PublishStage;
import org.waggle.driver.train.stage.RolloutStage;
import org.waggle.executor.learn.gradient.TrainerScores;
import org.waggle.executor.rollout.RolloutRequest;
import org.waggle.executor.rollout.RolloutWorker;

/** Samples for evaluators and previews from the current weights: on the executors, or from the vLLM servers. */
public record HeldOutSampling(RunContext context) {
    boolean usesServers() {
        return context.servers().isPresent() && new AuxiliaryGeneration(context.recipe()).evaluatesOnServers();
    }

    /** Returns every node's requests for so many samples of each of the first problems. */
    List<RolloutRequest> requests(int step, long problems, int samples) {
        List<RolloutRequest> requests = new ArrayList<>();
        for (int node = 0; node < context.specs().size(); node++) {
            for (int i = 0; i < problems; i++) {
                requests.add(new RolloutRequest(new GroupId(step, node, i), i, 0, samples, 0));
            }
        }
        return requests;
    }

    /**
     * Samples the requested groups and returns the result of {@code collect} on them. That function must run the Spark
     * job, and is called again after a server failure.
     */
    public <R> R run(
            RolloutWorker worker,
            List<RolloutRequest> requests,
            Policies policies,
            RolloutStage.Notes notes,
            Function<JavaRDD<ArrowBatch>, R> collect) {
        RolloutStage stage = new RolloutStage(context);
        if (!usesServers()) {
            return collected(stage.run(context.each(node -> worker), requests, policies, notes), collect);
        }
        return new PublishStage(context)
                .serve(policies)
                .sampling(servers -> collected(
                        stage.served(worker, requests, servers, policies, afterTrainerScores(notes)), collect));
    }

    /**
     * Wraps the group annotator {@code notes} so that the trainer first computes entropies and unfiltered
     * log-probabilities, if they are needed. Inference servers return neither.
     */
    private RolloutStage.Notes afterTrainerScores(RolloutStage.Notes notes) {
        boolean wantsEntropies = context.recipe().rollouts() instanceof RolloutsRecipe.Vllm vllm && vllm.entropies();
        if (RolloutStage.NO_NOTES.equals(notes) && !wantsEntropies) {
            return notes;
        }
        TrainerScores scores = new TrainerScores(context.engine().microBatchTokens());
        return (policy, groups) -> notes.of(policy, scores.noted(policy, groups));
    }

    private static <R> R collected(JavaRDD<ArrowBatch> groups, Function<JavaRDD<ArrowBatch>, R> collect) {
        R result = collect.apply(groups);
        groups.rdd().cleanShuffleDependencies(false);
        return result;
    }
}
