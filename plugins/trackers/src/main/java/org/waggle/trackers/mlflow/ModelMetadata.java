package org.waggle.trackers.mlflow;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.waggle.common.spi.TrackedModel.Signature;

/** The files that make a folder an MLflow model, which the Python package loads. MLflow reads their JSON as YAML. */
record ModelMetadata(Signature signature) {
    private static final String PYTHON = "3.11";
    private static final String CONDA = "conda.yaml";
    private static final String VIRTUALENV = "python_env.yaml";
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSS", Locale.ROOT);

    /** Returns the files, by name, from which MLflow builds an environment. */
    Map<String, String> environment() {
        // Earlier versions of MLflow lack the column type "any".
        List<String> packages = List.of("mlflow>=2.19", "waggle-spark==" + signature.release());
        return Map.of(
                "requirements.txt",
                String.join("\n", packages) + "\n",
                VIRTUALENV,
                """
                python: "%s"
                build_dependencies: [pip]
                dependencies: ["-r requirements.txt"]
                """.formatted(PYTHON),
                CONDA,
                """
                name: waggle
                channels: [conda-forge]
                dependencies: [python=%s, openjdk=17, pip, {pip: [%s]}]
                """.formatted(PYTHON, String.join(", ", packages)));
    }

    /** Returns the {@code MLmodel} file of a folder among a run's artifacts. */
    String mlModel(String runId, String folder) {
        ObjectNode model = Server.about(runId)
                .put("artifact_path", folder)
                .put("model_uuid", UUID.randomUUID().toString().replace("-", ""))
                .put("utc_time_created", TIME.format(LocalDateTime.now(ZoneOffset.UTC)));
        ObjectNode flavor = model.putObject("flavors")
                .putObject("python_function")
                .put("loader_module", "waggle.pyfunc")
                .put("python_version", PYTHON);
        flavor.putObject("env").put("conda", CONDA).put("virtualenv", VIRTUALENV);
        flavor.putObject("config")
                .put("precision", "")
                .put("quantization", "auto")
                .put("slots", 0);
        ObjectNode schemas =
                model.putObject("signature").put("inputs", inputs()).put("outputs", outputs());
        if (!signature.scores()) {
            schemas.put("params", params());
        }
        return model.toPrettyString();
    }

    /** A column may hold texts or conversations, whichever training had. */
    private String inputs() {
        ArrayNode columns = Server.JSON.createArrayNode();
        signature.required().forEach(name -> add(columns, name, "any").put("required", true));
        signature.optional().forEach(name -> add(columns, name, "any").put("required", false));
        return columns.toString();
    }

    private String outputs() {
        ArrayNode columns = Server.JSON.createArrayNode();
        String name = signature.scores() ? "score" : "answer";
        add(columns, name, signature.scores() ? "double" : "string");
        add(columns, name + "_reason", "string");
        return columns.toString();
    }

    /** A null default leaves the choice to {@code transform}. MLflow allows none for a list. */
    private String params() {
        ArrayNode params = Server.JSON.createArrayNode();
        List.of("temperature", "top_p", "min_p")
                .forEach(name -> add(params, name, "double").putNull("default"));
        List.of("top_k", "max_tokens", "seed")
                .forEach(name -> add(params, name, "long").putNull("default"));
        ObjectNode stop = add(params, "stop", "string");
        stop.putArray("shape").add(-1);
        signature.stop().forEach(stop.putArray("default")::add);
        return params.toString();
    }

    private static ObjectNode add(ArrayNode schema, String name, String type) {
        return schema.addObject().put("name", name).put("type", type);
    }
}
