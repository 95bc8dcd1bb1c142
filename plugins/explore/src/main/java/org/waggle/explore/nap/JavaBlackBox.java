package org.waggle.explore.nap;

import org.waggle.common.data.Doc;
import org.waggle.executor.call.guard.UserClasses;
import org.waggle.explore.environment.UserCode;

/** A class that implements {@link BlackBox}, by its name. */
@Doc("A custom class (add its jar with --jars) that implements org.waggle.explore.nap.BlackBox.")
public record JavaBlackBox(
        @Doc("Fully qualified name of a public class with a public no-argument constructor; instantiated once per JVM.")
        String className)
        implements BlackBox {
    /** Instantiates the class, to reject a wrong one early. */
    public JavaBlackBox {
        instance(className);
    }

    @Override
    public double value(double[] x, int task) {
        return UserCode.call(className, () -> instance(className).value(x.clone(), task));
    }

    @Override
    public void prepare() {
        instance(className).prepare();
    }

    private static BlackBox instance(String className) {
        return UserClasses.instance(className, BlackBox.class, BlackBox.class.getName());
    }
}
