package org.waggle.executor.reward.external;

import java.util.Set;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.guard.UserClasses;

/**
 * A reward that delegates to a named Java class, which implements {@link Reward} or
 * {@link org.waggle.common.spi.CompletionReward}.
 */
@Doc("A custom class (add its jar with --jars) that implements Reward or CompletionReward.")
public record JavaReward(
        @Doc("Fully qualified name of a public class with a public no-argument constructor; instantiated once per JVM.")
        String className)
        implements Reward {
    /** Instantiates the class, to reject a wrong one early. */
    public JavaReward {
        instance(className);
    }

    @Override
    public int concurrentGroups() {
        return instance(className).concurrentGroups();
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return instance(className).score(group, context);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return instance(className).neededColumns(columns);
    }

    @Override
    public boolean judgesAlone() {
        return instance(className).judgesAlone();
    }

    @Override
    public boolean supports(String mediaType) {
        return instance(className).supports(mediaType);
    }

    private static Reward instance(String className) {
        return UserClasses.instance(className, Reward.class, Reward.class.getName() + " or CompletionReward");
    }
}
