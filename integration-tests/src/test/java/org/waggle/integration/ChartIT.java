package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** The chart, rendered by helm. */
class ChartIT {
    private static final String EVERYTHING = """
            image: {repository: r.example/waggle, digest: "sha256:%s", pullSecrets: [registry]}
            recipe: {configMap: my-recipe}
            run: s3a://models/runs/first
            arguments: [--set=phases.grpo.steps=10, "--grace=40s"]
            restart: {retries: 0}
            driver:
              coreRequest: 500m
              coreLimit: "2"
              nodeSelector: {pool: cpu}
              tolerations: [{key: spot, operator: Exists, effect: NoSchedule}]
              labels: {team: bees, app.kubernetes.io/instance: another}
              annotations: {note: "yes"}
            executor:
              dynamic: {enabled: true, min: 2, max: 8}
              affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [
                {matchExpressions: [{key: gpu, operator: In, values: [a100]}]}]}}}
            gpu: {amount: 1, perTask: 0.5}
            storage:
              claims: [{claim: data, mountPath: /data, readOnly: true}]
              secrets: [{secret: keytab, mountPath: /etc/keytab}]
              secretEnv: [{name: AWS_SECRET_ACCESS_KEY, secret: s3, key: key}]
              localDir: {medium: Memory, sizeLimit: 8Gi}
              modelCache: {claim: models, sizeLimit: 40Gi}
            hubToken: {secret: hub}
            env: {HTTPS_PROXY: "http://proxy:3128"}
            sparkConf: {spark.hadoop.fs.s3a.endpoint: "https://s3.example"}
            hadoopConf: {fs.s3a.path.style.access: "true"}
            security: {user: 1000650000, group: 0, authentication: {existingSecret: first-spark}}
            networkPolicy:
              monitoring: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
              egress: [{to: [{ipBlock: {cidr: 10.0.0.0/8}}], ports: [{port: 443, protocol: TCP}]}]
            metrics: {podMonitor: {enabled: true, labels: {release: prometheus}}}
            logs: {format: json}
            eventLog: {dir: s3a://logs/spark}
            """.formatted("0".repeat(64));

    @TempDir
    private Path folder;

    @Test
    void helmFindsNothingToComplainOf() {
        LintResult result = new Helm(HelmChart.FOLDER).lint().strict().call();
        assertThat(result.getMessages()).allMatch(message -> message.startsWith("[INFO]"));
        assertThat(result.isFailed()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theOperatorKnowsEveryField(boolean everything) throws IOException {
        String values = everything ? EVERYTHING : HelmChart.LEAST;
        JsonNode one = HelmChart.of(folder, values).object("SparkApplication", "first");
        assertThat(OperatorSchema.of("sparkapplications").objections(one)).isEmpty();
        JsonNode scheduled =
                HelmChart.of(folder, values, "schedule.cron=0 3 * * *").object("ScheduledSparkApplication", "first");
        assertThat(OperatorSchema.of("scheduledsparkapplications").objections(scheduled))
                .isEmpty();
        assertThat(scheduled.withObject("/spec/template").<JsonNode>without("arguments"))
                .isEqualTo(one.withObject("/spec").<JsonNode>without("arguments"));
        assertThat(scheduled.at("/spec/concurrencyPolicy").asText()).isEqualTo("Forbid");
    }

    @Test
    void aFieldThatTheOperatorLacksWouldBeSeen() throws IOException {
        JsonNode application = HelmChart.of(folder, HelmChart.LEAST).object("SparkApplication", "first");
        ((ObjectNode) application.at("/spec")).put("restarts", 1);
        assertThat(OperatorSchema.of("sparkapplications").objections(application))
                .singleElement()
                .asString()
                .contains("restarts");
    }

    /**
     * Pod templates are handed to Spark unchecked; the same types have schemas where the operator offers them itself.
     */
    @ParameterizedTest
    @ValueSource(strings = {"driver", "executor"})
    void podTemplatesAreSoundPods(String role) throws IOException {
        OperatorSchema spec = OperatorSchema.of("sparkapplications").part("spec");
        for (String values : List.of(HelmChart.LEAST, EVERYTHING)) {
            HelmChart chart = HelmChart.of(folder, values);
            JsonNode pod = chart.application().at("/%s/template/spec".formatted(role));
            List<String> objections =
                    new ArrayList<>(spec.part(role, "podSecurityContext").objections(pod.at("/securityContext")));
            objections.addAll(spec.part(role, "securityContext")
                    .objections(chart.container(role).at("/securityContext")));
            objections.addAll(spec.part(role, "volumeMounts")
                    .objections(chart.container(role).at("/volumeMounts")));
            objections.addAll(
                    spec.part(role, "env").objections(chart.container(role).at("/env")));
            objections.addAll(spec.part("volumes").objections(pod.at("/volumes")));
            assertThat(objections).isEmpty();
            assertThat(pod.at("/volumes").findValuesAsText("name"))
                    .containsAll(chart.container(role).at("/volumeMounts").findValuesAsText("name"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"driver", "executor"})
    void podsMayDoNothingThatTheyNeedNot(String role) throws IOException {
        HelmChart chart = HelmChart.of(folder, HelmChart.LEAST);
        JsonNode pod = chart.application().at("/%s/template/spec".formatted(role));
        assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
        assertThat(pod.at("/securityContext/runAsUser").asInt()).isEqualTo(185);
        assertThat(pod.at("/securityContext/seccompProfile/type").asText()).isEqualTo("RuntimeDefault");
        assertThat(pod.at("/automountServiceAccountToken").asBoolean()).isEqualTo(role.equals("driver"));
        JsonNode container = chart.container(role).at("/securityContext");
        assertThat(container.at("/readOnlyRootFilesystem").asBoolean()).isTrue();
        assertThat(container.at("/allowPrivilegeEscalation").booleanValue()).isFalse();
        assertThat(container.at("/capabilities/drop/0").asText()).isEqualTo("ALL");
    }

    @Test
    void trafficAndDisksAreEncryptedUnlessSomeoneSaysNo() throws IOException {
        Map<String, String> expected = Map.of(
                "spark.authenticate", "true",
                "spark.network.crypto.enabled", "true",
                "spark.network.crypto.saslFallback", "false",
                "spark.io.encryption.enabled", "true");
        HelmChart chart = HelmChart.of(folder, HelmChart.LEAST);
        expected.forEach((key, value) -> assertThat(chart.conf(key)).isEqualTo(value));
        HelmChart open = HelmChart.of(
                folder, HelmChart.LEAST, "security.authentication.enabled=false", "security.encryption.enabled=false");
        List.of("spark.authenticate", "spark.network.crypto.enabled", "spark.io.encryption.enabled")
                .forEach(key -> assertThat(open.conf(key)).isEqualTo("false"));
    }

    @Test
    void sparksSecretIsGeneratedAsAFileOfBothAndInNoSpecification() throws IOException {
        HelmChart chart = HelmChart.of(folder, HelmChart.LEAST);
        String secret = chart.object("Secret", "first-auth").at("/data/secret").asText();

        assertThat(secret).hasSize(88);
        assertThat(HelmChart.of(folder, HelmChart.LEAST).objects().toString()).doesNotContain(secret);
        assertThat(chart.application().toString()).doesNotContain(secret);
        assertThat(chart.conf("spark.authenticate.secret.file")).isEqualTo("/etc/waggle/auth/secret");
        for (String role : List.of("driver", "executor")) {
            assertThat(chart.application().at("/" + role).findValuesAsText("secretName"))
                    .containsExactly("first-auth");
            assertThat(chart.container(role).at("/volumeMounts").findValuesAsText("mountPath"))
                    .contains("/etc/waggle/auth");
        }
        assertThat(HelmChart.of(folder, EVERYTHING)
                        .object("Secret", "first-auth")
                        .isMissingNode())
                .isTrue();
    }

    @Test
    void anExistingSecretIsAFileOfBothAndInNoSpecification() throws IOException {
        HelmChart chart = HelmChart.of(folder, EVERYTHING);
        assertThat(chart.conf("spark.authenticate.secret.file")).isEqualTo("/etc/waggle/auth/secret");
        for (String role : List.of("driver", "executor")) {
            assertThat(chart.container(role).at("/volumeMounts").findValuesAsText("mountPath"))
                    .contains("/etc/waggle/auth", "/etc/keytab");
        }
        assertThat(chart.container("driver").at("/env").toString())
                .contains("\"secretKeyRef\":{\"name\":\"s3\",\"key\":\"key\"}");
    }

    @Test
    void onlyTheDriverMayAskTheApiServerAndOnlyForWhatSparkDoes() throws IOException {
        HelmChart chart = HelmChart.of(folder, HelmChart.LEAST);
        JsonNode binding = chart.object("RoleBinding", "first-driver");
        assertThat(binding.at("/subjects")).hasSize(1);
        assertThat(binding.at("/subjects/0/name").asText())
                .isEqualTo(chart.application().at("/driver/serviceAccount").asText())
                .isNotEqualTo(chart.application().at("/executor/serviceAccount").asText());
        JsonNode rules = chart.object("Role", "first-driver").at("/rules");
        assertThat(rules.findValues("resources").toString())
                .doesNotContain("secrets")
                .doesNotContain("*");
        assertThat(rules.findValues("verbs").toString()).doesNotContain("*").doesNotContain("update");
    }

    @Test
    void networkPoliciesChooseThePodsThatTheTemplatesLabel() throws IOException {
        HelmChart chart = HelmChart.of(folder, EVERYTHING);
        for (String role : List.of("driver", "executor")) {
            JsonNode policy = chart.object("NetworkPolicy", "first-" + role).at("/spec");
            JsonNode labels = chart.application().at("/%s/template/metadata/labels".formatted(role));
            policy.at("/podSelector/matchLabels")
                    .properties()
                    .forEach(label -> assertThat(labels.path(label.getKey()))
                            .as(label.getKey())
                            .isEqualTo(label.getValue()));
            assertThat(policy.at("/egress").toString()).contains("10.0.0.0/8");
            assertThat(policy.toString().contains("4040")).isEqualTo(role.equals("driver"));
            assertThat(policy.toString().contains("6443")).isEqualTo(role.equals("driver"));
        }
        assertThat(HelmChart.of(folder, HelmChart.LEAST)
                        .object("NetworkPolicy", "first-driver")
                        .toString())
                .doesNotContain("4040");
    }

    @Test
    void gpusAndSizesReachSpark() throws IOException {
        HelmChart chart = HelmChart.of(folder, EVERYTHING);
        assertThat(chart.conf("spark.executor.resource.gpu.amount")).isEqualTo("1");
        assertThat(chart.conf("spark.task.resource.gpu.amount")).isEqualTo("0.5");
        assertThat(chart.conf("spark.executor.resource.gpu.vendor")).isEqualTo("nvidia.com");
        assertThat(chart.application().at("/dynamicAllocation/maxExecutors").asInt())
                .isEqualTo(8);
        assertThat(chart.application().at("/executor/instances").isMissingNode())
                .isTrue();
        assertThat(chart.application()
                        .at("/driver/template/spec/securityContext/runAsUser")
                        .asLong())
                .isEqualTo(1_000_650_000L);
        assertThat(chart.application().at("/restartPolicy/type").asText()).isEqualTo("Never");
    }

    @Test
    void executorsHaveTheTimeToLeaveThatTheValuesSay() throws IOException {
        String key = "spark.kubernetes.executor.terminationGracePeriodSeconds";
        assertThat(HelmChart.of(folder, HelmChart.LEAST).conf(key)).isEqualTo("60s");
        assertThat(HelmChart.of(folder, HelmChart.LEAST, "executor.terminationGracePeriodSeconds=300")
                        .conf(key))
                .isEqualTo("300s");
        assertThat(HelmChart.of(folder, HelmChart.LEAST + "sparkConf: {%s: 90s}\n".formatted(key))
                        .conf(key))
                .isEqualTo("90s");
    }

    @Test
    void theRecipeArrivesAsItWas() throws IOException {
        String recipe = Files.readString(Path.of("../recipes/arithmetic-grpo.yaml"));
        Path file = Files.writeString(folder.resolve("recipe.yaml"), recipe);
        String rendered = new Helm(HelmChart.FOLDER)
                .template()
                .withName("first")
                .withKubeVersion("1.33.0")
                .withValuesFile(
                        Files.writeString(folder.resolve("values.yaml"), HelmChart.LEAST.replaceAll("recipe:.*\n", "")))
                .setFile("recipe.text", file)
                .call();
        Iterable<Object> documents = new Yaml().loadAll(rendered);
        assertThat(documents)
                .anySatisfy(document -> assertThat(document)
                        .asInstanceOf(InstanceOfAssertFactories.MAP)
                        .containsEntry("data", Map.of("recipe.yaml", recipe)));
    }

    @Test
    void theNotesSayWhatToTypeAndWarnOfWhatIsOff() throws IOException {
        String notes = new Helm(HelmChart.FOLDER)
                .install()
                .clientOnly()
                .withKubeVersion("1.33.0")
                .withName("first")
                .withNamespace("training")
                .withValuesFile(Files.writeString(folder.resolve("values.yaml"), HelmChart.LEAST))
                .set("networkPolicy.enabled", "false")
                .call()
                .getOutput();
        assertThat(notes)
                .contains("kubectl -n training get sparkapplications.sparkoperator.k8s.io first")
                .contains("Warning: networkPolicy is off")
                .doesNotContain("Warning: security");
    }

    @Test
    void logsAreTheCommandsOwn() throws IOException {
        assertThat(HelmChart.FOLDER.resolve("files/log4j2-text.properties"))
                .hasSameTextualContentAs(Path.of("../driver/src/main/resources/log4j2-waggle.properties"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image.tagg=x                              | at '/image': additional properties 'tagg' not allowed
            executor.cores=two                        | at '/executor/cores': got string, want integer
            executor.memory=1.5g                      | at '/executor/memory': '1.5g' does not match pattern
            security.user=0                           | at '/security/user': minimum: got 0, want 1
            schedule.concurrency=Allow                | at '/schedule/concurrency': value must be one of 'Forbid', 'Replace'
            schedule.cron=0 2 * *                     | Invalid schedule.cron: 0 2 * * (must have five fields
            image.repository=                         | Missing value: image.repository (the image that deploy/Dockerfile makes
            application.sparkVersion=3.4.4            | at '/application/sparkVersion': '3.4.4' does not match pattern
            application.sparkVersion=3.5.10,logs.format=json | Invalid logs.format: json (must be text on Spark 3.5
            image.tag=                                | Missing value: image.tag or image.digest
            recipe.text=                              | Missing value: recipe.text (--set-file recipe.text=my-recipe.yaml) or recipe.configMap
            recipe.configMap=another                  | Invalid recipe: text and configMap are both set
            run=                                      | Missing value: run (folder of the run
            run=file:///tmp/runs                      | Invalid run: file:///tmp/runs (must be on a claim of storage.claims
            storage.claims[0].readOnly=true           | Invalid run: file:///runs/first (must be on a claim of storage.claims that isn't readOnly
            executor.dynamic.min=9,executor.dynamic.enabled=true | Invalid executor.dynamic.min: 9 (must be <= max, 4)
            """)
    void whatCannotWorkIsRefusedByItsName(String settings, String message) {
        assertThatThrownBy(() -> HelmChart.of(folder, HelmChart.LEAST, settings.split(",(?=executor|logs)")))
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sparkConf: {spark.authenticate: "false"}          | Invalid sparkConf.spark.authenticate: the chart sets it
            sparkConf: {spark.x: 1}                           | at '/sparkConf/spark.x': got number, want string
            sparkConf: {spark.hadoop.fs.s3a.secret.key: abc}  | Invalid setting spark.hadoop.fs.s3a.secret.key: looks like a secret
            hadoopConf: {fs.s3a.access.key: abc}              | Invalid setting fs.s3a.access.key: looks like a secret
            env: {DB_PASSWORD: abc}                           | Invalid setting DB_PASSWORD: looks like a secret
            """)
    void noSettingIsSaidTwiceAndNoSecretInTheOpen(String values, String message) {
        assertThatThrownBy(() -> HelmChart.of(folder, HelmChart.LEAST + values)).hasMessageContaining(message);
    }

    @Test
    void valuesAndTheirSchemaNameTheSame() throws IOException {
        var schema = new ObjectMapper()
                .readTree(HelmChart.FOLDER.resolve("values.schema.json").toFile());
        Map<String, Object> values = new Yaml().load(Files.readString(HelmChart.FOLDER.resolve("values.yaml")));
        assertThat(paths(schema))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(keys("", values), Stream.of("/global")).toList());
    }

    private static List<String> paths(JsonNode schema) {
        List<String> all = new ArrayList<>();
        schema.path("properties").properties().forEach(each -> {
            all.add("/" + each.getKey());
            paths(each.getValue()).forEach(path -> all.add("/" + each.getKey() + path));
        });
        return all;
    }

    private static Stream<String> keys(String prefix, Map<?, ?> values) {
        return values.entrySet().stream().flatMap(each -> {
            String path = prefix + "/" + each.getKey();
            boolean free = path.equals("/networkPolicy/dns");
            return Stream.concat(
                    Stream.of(path),
                    each.getValue() instanceof Map<?, ?> map && !free ? keys(path, map) : Stream.empty());
        });
    }
}
