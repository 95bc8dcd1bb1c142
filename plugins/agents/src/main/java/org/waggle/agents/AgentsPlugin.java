package org.waggle.agents;

import org.waggle.agents.composer.GatedByPriority;
import org.waggle.agents.eef.ExpertRestarts;
import org.waggle.agents.maze.Maze;
import org.waggle.agents.maze.Mazes;
import org.waggle.agents.reward.AnnotatedBonus;
import org.waggle.agents.reward.DistillationBonus;
import org.waggle.agents.reward.ScoreIncrements;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;

/** The components and methods for multi-turn agents. */
public final class AgentsPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.addMethods(AgentsPlugin.class)
                .add(Task.class, "maze", Mazes.class)
                .add(Environment.class, "maze", Maze.class)
                .add(Reward.class, "score-increments", ScoreIncrements.class)
                .add(Reward.class, "oni", AnnotatedBonus.class)
                .add(Reward.class, "rdd", DistillationBonus.class)
                .add(Composer.class, "gated-by-priority", GatedByPriority.class)
                .add(Allocator.class, "expert-restarts", ExpertRestarts.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
