package org.waggle.trackers.mlflow;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.waggle.common.spi.TrackedModel.Signature;

/**
 * The files that make a folder an MLflow model, with the Python code that loads it. MLflow reads their JSON as YAML.
 */
record ModelMetadata(Signature signature) {
    private static final String PYTHON = "3.11";
    private static final String CONDA = "conda.yaml";
    private static final String VIRTUALENV = "python_env.yaml";
    private static final String CODE = "code";

    /** Earlier versions of MLflow lack the column type "any". */
    private static final String MLFLOW = "mlflow>=2.19";

    private static final List<String> WITHOUT_JAVA =
            List.of(MLFLOW, "torch", "transformers>=5", "accelerate", "peft", "bitsandbytes");

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSS", Locale.ROOT);

    /** Returns the files, by name, from which MLflow builds an environment and loads the model. */
    Map<String, String> environment() {
        List<String> packages =
                signature.needsWaggle() ? List.of(MLFLOW, "waggle-spark==" + signature.release()) : WITHOUT_JAVA;
        return Map.of(
                CODE + "/" + loader() + ".py",
                loaderSource(),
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
                dependencies: [python=%s, %spip, {pip: [%s]}]
                """.formatted(PYTHON, signature.needsWaggle() ? "openjdk=17, " : "", String.join(", ", packages)));
    }

    /** Python imports a module once, and a process may load the models of several releases. */
    private String loader() {
        return "waggle_model_" + signature.release().replaceAll("\\W", "_");
    }

    private static String loaderSource() {
        try (InputStream source = Objects.requireNonNull(ModelMetadata.class.getResourceAsStream("waggle_model.py"))) {
            return new String(source.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the {@code MLmodel} file of a folder among a run's artifacts. */
    String mlModel(String runId, String folder) {
        ObjectNode model = Server.about(runId)
                .put("artifact_path", folder)
                .put("model_uuid", UUID.randomUUID().toString().replace("-", ""))
                .put("utc_time_created", TIME.format(LocalDateTime.now(ZoneOffset.UTC)));
        ObjectNode flavor = model.putObject("flavors")
                .putObject("python_function")
                .put("loader_module", loader())
                .put(CODE, CODE)
                .put("python_version", PYTHON);
        flavor.putObject("env").put("conda", CONDA).put("virtualenv", VIRTUALENV);
        flavor.putObject("config")
                .put("runtime", signature.needsWaggle() ? "waggle" : "auto")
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
