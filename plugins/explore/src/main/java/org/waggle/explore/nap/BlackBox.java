package org.waggle.explore.nap;

import org.waggle.common.spi.Component;

/** A family of related functions to maximize, such as a model's accuracy on several datasets. */
public interface BlackBox extends Component {
    /**
     * Returns a function's value, which must be finite and depend only on the arguments.
     *
     * @param x a point in the unit cube
     * @param task the function's index, from 0
     */
    double value(double[] x, int task);

    /** Loads the code without evaluating it, so that a mistake shows before a run starts. */
    default void prepare() {}
}
