package org.waggle.integration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion;
import com.networknt.schema.ValidationMessage;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.GZIPInputStream;

/** The operator's schema, made strict: unknown fields, which the API server would silently drop, are errors. */
record OperatorSchema(JsonNode root) {
    /**
     * The schema of a kind of Kubeflow's operator.
     *
     * @param plural as in the API: {@code sparkapplications}
     */
    static OperatorSchema of(String plural) throws IOException {
        return read(plural + ".v1beta2");
    }

    /**
     * Loads a schema.
     *
     * @param name plural and version, as in the API: {@code sparkapplications.v1} belongs to Apache's operator
     */
    static OperatorSchema read(String name) throws IOException {
        try (InputStream in = OperatorSchema.class.getResourceAsStream("/operators/%s.json.gz".formatted(name))) {
            if (in == null) {
                throw new FileNotFoundException("There is no schema " + name);
            }
            JsonNode root = new ObjectMapper().readTree(new GZIPInputStream(in));
            close(root);
            return new OperatorSchema(root);
        }
    }

    private static void close(JsonNode schema) {
        if (schema instanceof ObjectNode object
                && object.has("properties")
                && !object.path("x-kubernetes-preserve-unknown-fields").asBoolean()) {
            object.put("additionalProperties", false);
        }
        schema.forEach(OperatorSchema::close);
    }

    /** Returns an object's validation errors. */
    List<String> objections(JsonNode object) {
        return JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V202012).getSchema(root).validate(object).stream()
                .map(ValidationMessage::getMessage)
                .sorted()
                .toList();
    }

    /** Returns the schema at a path of field names. */
    OperatorSchema part(String... names) {
        JsonNode part = root;
        for (String name : names) {
            part = name.equals("[]")
                    ? part.at("/items")
                    : part.at("/properties").path(name);
        }
        return new OperatorSchema(part);
    }
}
