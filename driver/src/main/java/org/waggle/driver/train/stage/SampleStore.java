package org.waggle.driver.train.stage;

import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.plan.TrainingPlan;
import org.waggle.driver.train.store.OutputTable;
import org.waggle.driver.train.store.RolloutTable;

/**
 * Stores each sample of a run as a row of the rollouts table before it is trained on, with its rewards, its advantages
 * and the updates that will consume it.
 */
public final class SampleStore {
    private final RunContext context;
    private final RolloutTable table;
    private final SerializableStorage hadoop;

    /** Opens the store in a run's rollouts folder. */
    public SampleStore(RunContext context, Path folder, Storage storage) {
        this.context = context;
        this.table = new RolloutTable(storage, folder);
        this.hadoop = new SerializableStorage(storage.configuration());
    }

    /** Deletes the samples of all steps after {@code step}, because a resumed run writes them again. */
    public void deleteAfter(int step) {
        table.deleteAfter(step);
        new OutputTable(table).files().deleteAfter(step);
    }

    /**
     * Returns the writer that a step's tasks use to store their samples.
     *
     * @param updates updates made before the step
     */
    public SampleWriter writer(Step step, TrainingPlan plan, long updates) {
        return new SampleWriter(
                new SampleWriter.Header(
                        context.recipe().name(),
                        step.phase().name(),
                        context.recipe().seed(),
                        step.number()),
                plan,
                updates,
                hadoop,
                table.root().toString());
    }
}
