package org.waggle.driver.loop;

import org.waggle.driver.plan.Experience;
import org.waggle.driver.plan.Step;
import org.waggle.driver.state.Policies;

/** Records a run's progress through callbacks from the training loop, which does no I/O itself. */
public interface Journal {
    /** Called before each step. */
    void begin(Step step);

    /** Called after each optimizer update. */
    void learned(Learner.Learned learned);

    /** Called after each step, to evaluate, report and checkpoint when due. */
    void end(Step step, Experience experience, Policies policies);
}
