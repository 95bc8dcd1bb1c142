package org.waggle.trackers.mlflow;

import java.net.URI;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.spi.TrackerFiles;

/** A run's artifacts. Paths are relative to its artifact root. */
sealed interface Artifacts {
    String read(String path);

    void write(String path, String text);

    void write(TrackedModel.File file);

    /** Chooses proxied or direct access from the artifact root that the server reports, as MLflow's client does. */
    static Artifacts at(String root, Server server, TrackerFiles files) {
        Matcher proxied = Pattern.compile("(?:mlflow-artifacts:(?://[^/]*)?/|%s)(.*)"
                        .formatted(Pattern.quote(server.address() + Server.ARTIFACTS)))
                .matcher(root);
        if (proxied.matches()) {
            return new Proxied(
                    server, URI.create("/" + proxied.group(1)).getPath().substring(1) + "/");
        }
        if (root.startsWith("dbfs:/databricks/mlflow-tracking/")) {
            throw RunException.input(
                    "only MLflow's Python client can write to %s (create the experiment with an artifact location that Spark can write to, or ask for neither samples nor the model)",
                    root);
        }
        return new Direct(files, root.startsWith("/") ? "file:" + root : root);
    }

    /** Uploaded through the tracking server. */
    record Proxied(Server server, String prefix) implements Artifacts {
        @Override
        public String read(String path) {
            return server.artifact(prefix + path);
        }

        @Override
        public void write(String path, String text) {
            server.putArtifact(prefix + path, text);
        }

        @Override
        public void write(TrackedModel.File file) {
            server.putArtifact(prefix + file.path(), file);
        }
    }

    /** Written with the driver's file systems and credentials. */
    record Direct(TrackerFiles files, String root) implements Artifacts {
        @Override
        public String read(String path) {
            return use(folder -> folder.read(path).orElse("{}"));
        }

        @Override
        public void write(String path, String text) {
            use(folder -> {
                folder.write(path, text);
                return path;
            });
        }

        @Override
        public void write(TrackedModel.File file) {
            use(folder -> {
                folder.copy(file);
                return file.path();
            });
        }

        /**
         * Runs work on the artifact root. Failures are reported as permanent, since retrying them would hold back the
         * metrics.
         */
        private String use(Function<TrackerFiles, String> work) {
            try {
                return work.apply(files.at(root));
            } catch (RunException e) {
                throw RunException.input(
                        "%s (give the driver access to the artifact root, start the server with --serve-artifacts, or ask for neither samples nor the model)",
                        String.valueOf(e.getMessage()));
            }
        }
    }
}
