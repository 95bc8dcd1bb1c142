package org.waggle.trackers.wandb;

import java.util.Map;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.Tracker;
import org.waggle.common.spi.TrackingSession;

/** Weights and Biases, which has no public logging protocol, so its Python client runs beside the driver. */
@Doc("Logs to Weights & Biases: all metrics, and the recipe as config. The driver's Python needs the package wandb.")
public record Wandb(
        @Default("\"\"") @Doc("The project; empty uses the driver's WANDB_PROJECT, else waggle.")
        String project,

        @Default("\"\"") @Doc("The team or user; empty uses the driver's WANDB_ENTITY, else the account's default.")
        String entity,

        @Default("\"\"") @Doc("The name in W&B; empty uses the driver's WANDB_NAME, else the name of Waggle's run.")
        String name,

        @Default("false") @Doc("Whether to log some prompts, completions, answers and rewards.")
        boolean samples)
        implements Tracker {
    @Override
    public boolean wantsSamples() {
        return samples;
    }

    @Override
    public boolean wantsModel() {
        return false;
    }

    @Override
    public String title() {
        return "W&B";
    }

    @Override
    public void checkSetup() {
        try (Client client = Client.start()) {
            client.call("check", Map.of());
        } catch (RunException e) {
            throw new RunException(e.kind(), "Cannot report to W&B: " + e.getMessage(), e);
        }
    }

    @Override
    public TrackingSession open(TrackedRun run) {
        Client client = Client.start();
        try {
            return new WandbSession(this, run, client);
        } catch (RuntimeException e) {
            client.close();
            throw e;
        }
    }
}
