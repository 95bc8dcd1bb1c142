package org.waggle.explore.environment;

import java.util.List;
import org.waggle.common.data.Doc;
import org.waggle.executor.call.guard.UserClasses;
import org.waggle.explore.environment.Simulator.Actor;
import org.waggle.explore.environment.Simulator.Spaces;

/** A class that implements {@link StepSimulator}, by its name. */
@Doc("A custom class (add its jar with --jars) that implements org.waggle.explore.environment.StepSimulator.")
public record JavaSimulator(
        @Doc("Fully qualified name of a public class with a public no-argument constructor; instantiated once per JVM.")
        String className)
        implements Simulator {
    /** Instantiates the class, to reject a wrong one early. */
    public JavaSimulator {
        instance(className);
    }

    @Override
    public Spaces spaces() {
        return UserCode.call(className, () -> instance(className).spaces());
    }

    @Override
    public List<Playout> run(List<? extends Actor> actors) {
        return UserCode.call(className, () -> instance(className).run(actors));
    }

    private static Simulator instance(String className) {
        return UserClasses.instance(className, StepSimulator.class, StepSimulator.class.getName());
    }
}
