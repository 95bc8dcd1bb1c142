package org.waggle.common.spi;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.waggle.common.data.GroupSummary;

/**
 * A component that runs once per node and step, on group summaries. It may carry a few numbers between steps, such as a
 * running mean. This state is checkpointed, and is empty at the start of a phase.
 */
public interface StepComponent extends Component {
    /**
     * Returns the {@link StepContext#state} for the next step.
     *
     * @param batch the node's groups in this step, ordered by id
     * @param context the step, with the current state
     * @return finite numbers by name; empty by default
     */
    default SortedMap<String, Double> stateAfter(List<GroupSummary> batch, StepContext context) {
        return Collections.emptySortedMap();
    }
}
