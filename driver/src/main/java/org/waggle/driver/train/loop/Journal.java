package org.waggle.driver.train.loop;

import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.Step;

/** Records a run's progress through callbacks from the training loop, which does no I/O itself. */
public interface Journal {
    /** Called before each step. */
    void begin(Step step);

    /** Called after each optimizer update. */
    void learned(Learner.Learned learned);

    /** Called after each step, to evaluate, report and checkpoint when due. */
    void end(Step step, Experience experience, Policies policies);
}
