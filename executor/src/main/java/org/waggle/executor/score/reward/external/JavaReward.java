package org.waggle.executor.score.reward.external;

import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.call.guard.UserClasses;
import org.waggle.executor.score.reward.RewardWrapper;

/**
 * A reward that delegates to a named Java class, which implements {@link Reward} or
 * {@link org.waggle.common.spi.CompletionReward}.
 */
@Doc("A custom class (add its jar with --jars) that implements Reward or CompletionReward.")
public record JavaReward(
        @Doc("Fully qualified name of a public class with a public no-argument constructor; instantiated once per JVM.")
        String className)
        implements RewardWrapper {
    /** Instantiates the class, to reject a wrong one early. */
    public JavaReward {
        instance(className);
    }

    @Override
    public Reward reward() {
        return instance(className);
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return reward().score(group, context);
    }

    private static Reward instance(String className) {
        return UserClasses.instance(className, Reward.class, Reward.class.getName() + " or CompletionReward");
    }
}
