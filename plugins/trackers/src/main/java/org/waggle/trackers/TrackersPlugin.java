package org.waggle.trackers;

import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Tracker;
import org.waggle.trackers.mlflow.Mlflow;
import org.waggle.trackers.tensorboard.TensorBoard;
import org.waggle.trackers.wandb.Wandb;

/** The trackers {@code mlflow}, {@code tensorboard} and {@code wandb}. */
public final class TrackersPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.add(Tracker.class, "mlflow", Mlflow.class)
                .add(Tracker.class, "tensorboard", TensorBoard.class)
                .add(Tracker.class, "wandb", Wandb.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
