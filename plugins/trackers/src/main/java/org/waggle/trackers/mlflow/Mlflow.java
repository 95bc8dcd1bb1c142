package org.waggle.trackers.mlflow;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.Secrets;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.Tracker;
import org.waggle.common.spi.TrackingSession;

/** An MLflow server. MLflow's own client for Java isn't used, since it needs a Python with MLflow to send artifacts. */
@Doc(
        "An MLflow server: every number by its name in metrics.jsonl, the recipe's keys as parameters, some samples as a table, and the model at the end.")
public record Mlflow(
        @Default("\"\"")
        @Doc(
                "Address of the server, http or https; empty for the driver's MLFLOW_TRACKING_URI, or http://127.0.0.1:5000 without. Who is asking is told by MLFLOW_TRACKING_TOKEN, or MLFLOW_TRACKING_USERNAME and MLFLOW_TRACKING_PASSWORD.")
        String uri,

        @Default("\"\"")
        @Doc(
                "Name of the experiment, which is made if there is none; empty for the driver's MLFLOW_EXPERIMENT_NAME, or the recipe's name without.")
        String experiment,

        @Default("true") @Doc("Whether some samples are sent: prompts, completions, answers and rewards.")
        boolean samples,

        @Default("true") @Doc("Whether the model is sent, once, at the end: as many bytes as its folder has.")
        boolean model)
        implements Tracker {
    /** Checks the address. */
    public Mlflow {
        Check.that(uri.isEmpty() || Address.isOne(uri), "uri", Secrets.redactUrl(uri), Address.RULE);
    }

    @Override
    public String title() {
        return "MLflow at " + Secrets.redactUrl(Surroundings.ofThisProcess().uri(uri));
    }

    @Override
    public TrackingSession open(TrackedRun run) {
        return open(run, Surroundings.ofThisProcess());
    }

    TrackingSession open(TrackedRun run, Surroundings around) {
        Server server = new Server(around.address(uri), around.authorization());
        String name = around.experiment(experiment, run.recipe());
        return new Session(this, server, ServerRun.opened(server, name, run));
    }
}
