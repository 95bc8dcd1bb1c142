package org.waggle.common.spi;

/** A mix-in for a component that has no effect while one of its metrics is 0. The run then prints a hint. */
public interface ActivityReporter extends Component {
    /**
     * A metric that must be positive for the component to have an effect.
     *
     * @param metric its name in the run's metrics
     * @param steps number of consecutive steps at 0 after which the hint appears, at least 1
     * @param advice what the user can change; it follows "METRIC is 0: "
     */
    record Activity(String metric, int steps, String advice) {}

    /** Returns the metric to watch. */
    Activity activity();
}
