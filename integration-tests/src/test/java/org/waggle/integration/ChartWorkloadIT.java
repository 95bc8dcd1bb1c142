package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import org.apache.spark.network.util.JavaUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The chart's schedules, reward code, Hub models and users. */
class ChartWorkloadIT {
    private static final List<String> ROLES = List.of("driver", "executor");
    private static final String RECIPE = "/etc/waggle/recipe/recipe.yaml";
    private static final String WORK = "/opt/spark/work-dir";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "recipe: {text: 'scheduled: series'}",
                "recipe: {text: 'scheduled: {type: series, keep-runs: 2}'}",
                "recipe: {configMap: mine}",
                "recipe: {text: 'name: a'}\narguments: [--set, scheduled=series]",
                "recipe: {text: 'name: a'}\ncommand: scheduled"
            })
    void aScheduleMakesTheNextRunOfASeries(String values) throws IOException {
        assertThat(scheduled(values).at("/arguments"))
                .map(JsonNode::asText)
                .startsWith("scheduled", RECIPE, "--series=file:///runs/first", "--always-zero")
                .doesNotContain("--resume=auto");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "recipe: {text: 'name: a'}",
                "recipe: {text: 'scheduled: none'}",
                "recipe: {text: 'scheduled: {type: none}'}",
                "recipe: {configMap: mine}\ncommand: train"
            })
    void eachScheduledStartOfTrainHasItsOwnFolder(String values) throws IOException {
        JsonNode application = scheduled(values);
        assertThat(application.at("/arguments"))
                .map(JsonNode::asText)
                .containsExactly("train", RECIPE, "--run=file:///runs/first/$(WAGGLE_DRIVER_POD)", "--resume=auto");
        JsonNode pod = entry(application.at("/driver/template/spec/containers/0/env"), "name", "WAGGLE_DRIVER_POD");
        assertThat(pod.at("/valueFrom/fieldRef/fieldPath").asText()).isEqualTo("metadata.name");
    }

    /** Kubernetes reduces $$ to $ in a container's arguments, and expands $(NAME). */
    @ParameterizedTest
    @CsvSource({"Solve $$x^2$$ for $5, Solve $$$$x^2$$$$ for $$5", "$(HOME)/a, $(HOME)/a", "$$(HOME), $$(HOME)"})
    void dollarSignsInArgumentsAreEscapedExceptInVariables(String given, String rendered) throws IOException {
        assertThat(HelmChart.of(folder, HelmChart.LEAST + "arguments: ['%s']".formatted(given))
                        .application()
                        .at("/arguments"))
                .map(JsonNode::asText)
                .endsWith(rendered);
    }

    @Test
    void withoutAScheduleEvenASeriesIsTrainedOnce() throws IOException {
        assertThat(chart("recipe.text=scheduled: series").application().at("/arguments"))
                .map(JsonNode::asText)
                .containsExactly("train", RECIPE, "--run=file:///runs/first", "--resume=auto");
    }

    @Test
    void sparkPropertiesReachTheFieldsThatTheOperatorPrefers() throws IOException {
        JsonNode application = scheduled("""
                recipe: {text: 'name: a'}
                sparkConf:
                  spark.executor.instances: "8"
                  spark.executor.cores: "3"
                  spark.executor.memoryOverhead: "4096"
                  spark.executor.extraJavaOptions: '-Dsite="a: b"'
                  spark.driver.memory: 16g
                """);
        assertThat(application.at("/executor/instances").intValue()).isEqualTo(8);
        assertThat(application.at("/executor/cores").intValue()).isEqualTo(3);
        assertThat(application.at("/executor/memory").textValue()).isEqualTo("4g");
        assertThat(application.at("/executor/memoryOverhead").textValue()).isEqualTo("4096");
        assertThat(application.at("/executor/javaOptions").textValue()).endsWith("log4j2.properties -Dsite=\"a: b\"");
        assertThat(application.at("/driver/memory").textValue()).isEqualTo("16g");
        assertThat(application.at("/driver/javaOptions").textValue()).endsWith("log4j2.properties");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4g", "4G", "4GB", "4gi", "4Gi", "4096Mi"})
    void sparkReadsEverySpellingOfMemory(String size) throws IOException {
        JsonNode application = chart("driver.memory=" + size, "executor.memoryOverhead=" + size)
                .application();
        for (String field : List.of("/driver/memory", "/executor/memoryOverhead")) {
            assertThat(JavaUtils.byteStringAsMb(application.at(field).asText())).isEqualTo(4096);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "gpu.amount=0, 4g, 20Gi, 21474836480",
        "gpu.amount=1, 4g, 100Gi, 107374182400",
        "gpu.amount=8 executor.cores=8, 32g, 450Gi, 483183820800",
        "gpu.amount=2 storage.localDir.medium=Memory, 8g, 20Gi, 21474836480",
        "gpu.amount=2 executor.memory=6g executor.memoryOverhead=6g storage.localDir.sizeLimit=1.5T, 6g, 1.5T, 1500000000000"
    })
    void sizesFollowTheGpusUnlessTheyAreSet(String settings, String memory, String disk, String diskBytes)
            throws IOException {
        HelmChart chart = chart(settings.split(" "));

        assertThat(chart.application().at("/executor/memory").asText()).isEqualTo(memory);
        assertThat(chart.application().at("/executor/memoryOverhead").asText()).isEqualTo(memory);
        assertThat(volume(chart, "executor", "/var/spark-local")
                        .at("/emptyDir/sizeLimit")
                        .asText())
                .isEqualTo(disk);
        assertThat(chart.conf("spark.waggle.localDiskLimit")).isEqualTo(diskBytes);
    }

    @Test
    void rewardCodeReachesEveryPodUnchanged() throws IOException {
        HelmChart chart = HelmChart.of(folder, withRecipe("""
                recipe:
                  text: "name: first"
                  files:
                    rewards.py: |
                      def reward(completions):
                          return [c.count("{{ é\\n") for c in completions]
                """));
        assertThat(chart.object("ConfigMap", "first-recipe")
                        .at("/data/rewards.py")
                        .asText())
                .isEqualTo("def reward(completions):\n    return [c.count(\"{{ é\\n\") for c in completions]\n");
        for (String role : ROLES) {
            String files = variable(chart, role, "WAGGLE_FILES").at("/value").asText();
            assertThat(volume(chart, role, files).at("/configMap")).hasToString("{\"name\":\"first-recipe\"}");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"recipe.text=name: second", "recipe.files.words=b", "logs.format=json"})
    void anUpgradeOfMountedFilesChangesTheApplication(String setting) throws IOException {
        JsonNode before = chart("recipe.files.words=a").application();
        assertThat(chart("recipe.files.words=a").application()).isEqualTo(before);
        assertThat(chart("recipe.files.words=a", setting).application()).isNotEqualTo(before);
    }

    @Test
    void theVolumesSizeLimitsTheModelCache() throws IOException {
        String limit = "WAGGLE_MODEL_CACHE_SIZE";
        HelmChart sized = chart("storage.modelCache.sizeLimit=100Gi");
        for (String role : ROLES) {
            assertThat(variable(sized, role, limit).at("/value").textValue()).isEqualTo(Long.toString(90L << 30));
        }
        assertThat(chart("storage.modelCache.claim=models").container("driver").toString())
                .doesNotContain(limit);
        assertThat(chart("env." + limit + "=5g").container("driver").toString()).containsOnlyOnce(limit);
    }

    @Test
    void onlyTheDriverGetsTheTokenAndTheCacheClaim() throws IOException {
        HelmChart chart = chart("hubToken.secret=hub", "storage.modelCache.claim=models");
        assertThat(variable(chart, "driver", "HF_TOKEN").at("/valueFrom/secretKeyRef"))
                .hasToString("{\"name\":\"hub\",\"key\":\"token\"}");
        String home = variable(chart, "driver", "HF_HOME").at("/value").asText();
        assertThat(volume(chart, "driver", home)
                        .at("/persistentVolumeClaim/claimName")
                        .asText())
                .isEqualTo("models");
        assertThat(chart.application().at("/executor").toString()).doesNotContain("HF_TOKEN", "models");
    }

    @ParameterizedTest
    @CsvSource({
        "storage.modelCache.sizeLimit=80Gi, 80Gi, 4Gi",
        "storage.tmp.sizeLimit=500Mi, 20Gi, 500Mi",
        "storage.tmp.sizeLimit=0.1Ti, 0.1Ti, 0.1Ti"
    })
    void modelsAreSizedApartFromTemporaryFiles(String setting, String models, String tmp) throws IOException {
        HelmChart chart = chart(setting);
        for (String role : ROLES) {
            assertThat(variable(chart, role, "HF_HOME").at("/value").asText()).startsWith(WORK + "/");
            assertThat(volume(chart, role, WORK).at("/emptyDir/sizeLimit").asText())
                    .isEqualTo(models);
            assertThat(volume(chart, role, "/tmp").at("/emptyDir/sizeLimit").asText())
                    .isEqualTo(tmp);
        }
        assertThat(chart.conf("spark.files.useFetchCache")).isEqualTo("false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HF_HOME", "XDG_CACHE_HOME"})
    void aCacheThatTheUserHasPlacedStaysThere(String name) throws IOException {
        assertThat(chart("env.%s=/runs/cache".formatted(name))
                        .container("driver")
                        .at("/env")
                        .toString())
                .contains("/runs/cache")
                .doesNotContain("huggingface");
    }

    @Test
    void theClusterCanAssignTheUser() throws IOException {
        String context = "/executor/template/spec/securityContext";
        assertThat(chart("security.user=null", "security.group=null")
                        .application()
                        .at(context)
                        .fieldNames())
                .toIterable()
                .contains("runAsNonRoot")
                .doesNotContain("runAsUser", "runAsGroup", "fsGroup");
        assertThat(chart("security.group=0").application().at(context + "/fsGroup"))
                .hasToString("0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            recipe.files.rewards.py=x | Invalid recipe.files.rewards: must be a file's text (escape the dot
            gpu.amount=4 | Invalid executor.cores: 2 (must be >= gpu.amount, 4
            recipe.files.lib/words=x | Invalid recipe.files.lib/words: must be a name of letters
            recipe.files.recipe\\.yaml=x | other than recipe.yaml
            recipe.files.a=x recipe.text= recipe.configMap=mine | Invalid recipe: files and configMap are both set
            storage.modelCache.claim=models env.HF_HOME=/runs | HF_HOME also sets the cache's location
            storage.modelCache.claim=runs | runs is also in storage.claims
            hubToken.secret=a storage.secretEnv[0].name=HF_TOKEN storage.secretEnv[0].secret=b storage.secretEnv[0].key=c | also sets HF_TOKEN
            """)
    void conflictsAndBadFileNamesAreRefused(String settings, String message) {
        assertThatThrownBy(() -> chart(settings.split(" "))).hasMessageContaining(message);
    }

    private HelmChart chart(String... settings) throws IOException {
        return HelmChart.of(folder, HelmChart.LEAST, settings);
    }

    private JsonNode scheduled(String values) throws IOException {
        return HelmChart.of(folder, withRecipe(values), "schedule.cron=0 3 * * *")
                .object("ScheduledSparkApplication", "first")
                .at("/spec/template");
    }

    private static String withRecipe(String values) {
        return HelmChart.LEAST.replaceAll("recipe:.*\n", "") + values;
    }

    private static JsonNode variable(HelmChart chart, String role, String name) {
        return entry(chart.container(role).at("/env"), "name", name);
    }

    private static JsonNode volume(HelmChart chart, String role, String path) {
        JsonNode mount = entry(chart.container(role).at("/volumeMounts"), "mountPath", path);
        return entry(
                chart.application().path(role).at("/template/spec/volumes"),
                "name",
                mount.at("/name").asText());
    }

    private static JsonNode entry(JsonNode list, String key, String value) {
        return StreamSupport.stream(list.spliterator(), false)
                .filter(each -> each.path(key).asText().equals(value))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }
}
