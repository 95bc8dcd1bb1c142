package org.waggle.trackers.mlflow;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.Secrets;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.Tracker;
import org.waggle.common.spi.TrackingSession;

/** An MLflow tracking server. MLflow's Java client isn't used, since it needs Python to upload artifacts. */
@Doc("Logs to an MLflow tracking server: all metrics, and the recipe as parameters.")
public record Mlflow(
        @Default("\"\"")
        @Doc(
                "URL of the server, or databricks; empty uses the driver's MLFLOW_TRACKING_URI, else http://127.0.0.1:5000. Credentials come from MLflow's environment variables.")
        String uri,

        @Default("\"\"")
        @Doc(
                "Name of the experiment, which is created if necessary; empty uses the driver's MLFLOW_EXPERIMENT_NAME or MLFLOW_EXPERIMENT_ID, else the recipe's name.")
        String experiment,

        @Default("false") @Doc("Whether to log some prompts, completions, answers and rewards.")
        boolean samples,

        @Default("false") @Doc("Whether to upload the model at the end of the run.")
        boolean model)
        implements Tracker {
    public Mlflow {
        Check.that(
                uri.isEmpty() || uri.equals(ServerUrl.DATABRICKS) || ServerUrl.isOne(uri),
                "uri",
                Secrets.redactUrl(uri),
                ServerUrl.RULE);
    }

    @Override
    public boolean wantsSamples() {
        return samples;
    }

    @Override
    public boolean wantsModel() {
        return model;
    }

    @Override
    public String title() {
        return "MLflow at "
                + Secrets.redactUrl(MlflowEnvironment.ofThisProcess().uri(this));
    }

    @Override
    public TrackingSession open(TrackedRun run) {
        return open(run, MlflowEnvironment.ofThisProcess());
    }

    TrackingSession open(TrackedRun run, MlflowEnvironment environment) {
        Server server = environment.server(this);
        return new MlflowSession(
                server, ServerRun.opened(server, environment.target(this, run.recipe()), run), run.files());
    }
}
