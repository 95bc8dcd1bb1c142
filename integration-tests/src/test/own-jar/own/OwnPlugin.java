package own;

import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.Task;

/** A user's plugin with one component for each extension point of a run. */
public final class OwnPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.add(AdvantageEstimator.class, "own-above-entropy", AboveEntropy.class)
                .add(Allocator.class, "own-in-two-rounds", InTwoRounds.class)
                .add(Composer.class, "own-highest", Highest.class)
                .add(Evaluator.class, "own-brevity", Brevity.class)
                .add(Objective.class, "own-scaled", Scaled.class)
                .add(Reward.class, "own-witness", Witness.class)
                .add(Sampler.class, "own-one-by-one", OneByOne.class)
                .add(Selector.class, "own-first", First.class)
                .add(Task.class, "own-doubles", Doubles.class);
    }
}
