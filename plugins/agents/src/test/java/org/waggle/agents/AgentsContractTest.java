package org.waggle.agents;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.waggle.agents.composer.Gate;
import org.waggle.agents.composer.GatedByPriority;
import org.waggle.agents.eef.ExpertRestarts;
import org.waggle.agents.maze.Maze;
import org.waggle.agents.maze.Mazes;
import org.waggle.agents.reward.AnnotatedBonus;
import org.waggle.agents.reward.DistillationBonus;
import org.waggle.agents.reward.ScoreIncrements;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.contract.ComponentContract;
import org.waggle.executor.contract.ComposerContract;
import org.waggle.executor.contract.TaskContract;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.reward.Regex;

/** The contracts of the extension points, kept by the components of this module. */
class AgentsContractTest {
    private static final Mazes MAZES = new Mazes(4, "", 256, 0.2);
    private static final GatedByPriority GATED = new GatedByPriority(
            Map.of("other", new Gate(1, 0.5)), new WeightedSum(Map.of(Examples.CHANNEL, 0.5, "other", -2.0)));

    @Nested
    class Registered extends ComponentContract {
        @Override
        protected Plugin plugin() {
            return new AgentsPlugin();
        }

        @Override
        protected List<Component> components() {
            Reward environment = new EnvironmentReward("");
            return List.of(
                    MAZES,
                    GATED,
                    new Maze(12, 0.1, false, List.of("success"), 0.5, 0),
                    new ScoreIncrements(2, "score"),
                    new AnnotatedBonus(
                            new Regex("!", Regex.Extent.PART, UnfinishedReasoning.ZERO),
                            "Win.",
                            0.5,
                            AnnotatedBonus.Distillation.RETRIEVAL,
                            3,
                            3,
                            1e-4,
                            32),
                    new DistillationBonus(1, 64, 3e-4, 32, 0.99),
                    new ExpertRestarts(5, 1, "", 50, environment, 1));
        }
    }

    @Nested
    class Tasks extends TaskContract {
        @Override
        protected Stream<Task> tasks() {
            return Stream.of(MAZES, new Mazes(6, "55,50", 64, 0.3));
        }
    }

    @Nested
    class Composers extends ComposerContract {
        @Override
        protected Stream<Composer> composers() {
            return Stream.of(GATED);
        }
    }
}
