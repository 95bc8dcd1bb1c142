package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code waggle serve} on YARN, which filters Spark's UI: {@code mvn verify -Pyarn -Dwaggle.spark=DIR}. */
class YarnServer {
    @TempDir
    private Path folder;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void thePageAndTheMetricsOpenWithTheTokenAndOnlyWithIt() throws Exception {
        try (YarnCluster cluster = new YarnCluster(folder)) {
            Process server = serve(cluster);
            try {
                BufferedReader printed = server.inputReader(StandardCharsets.UTF_8);
                String token = Files.readString(Path.of(after("The token is in ", printed)));
                URI page = URI.create(after("The page of runs is at ", printed));

                assertThat(get(page.resolve("health"), "none").body()).isEqualTo("ok");
                for (String path : List.of(
                        "/runs/", "/jobs/", "/SQL/", "/metrics/prometheus/", "/metrics/executors/prometheus/")) {
                    assertThat(get(page.resolve(path), token).statusCode())
                            .as(path)
                            .isEqualTo(200);
                    assertThat(get(page.resolve(path), "none").statusCode())
                            .as(path)
                            .isEqualTo(401);
                }
                assertThat(get(page.resolve("/jobs/"), token).body())
                        .contains("href=\"/runs/\"")
                        .doesNotContain("/proxy/");
            } finally {
                server.destroy();
                server.waitFor();
            }
        }
    }

    private Process serve(YarnCluster cluster) throws IOException {
        SparkSubmit submit = SparkSubmit.found(folder);
        String java = System.getProperty("java.home");
        List<String> command = new ArrayList<>(
                List.of(submit.spark().resolve("bin/spark-submit").toString(), "--master", "yarn"));
        List.of(
                        "spark.ui.port=0",
                        "spark.executor.instances=1",
                        "spark.yarn.appMasterEnv.JAVA_HOME=" + java,
                        "spark.executorEnv.JAVA_HOME=" + java,
                        "spark.yarn.jars=local:%s/jars/*".formatted(submit.spark()))
                .forEach(setting -> command.addAll(List.of("--conf", setting)));
        command.addAll(List.of("--class", "org.waggle.driver.cli.Main", "../application/target/waggle.jar"));
        command.addAll(List.of("serve", "--port=0", "--folder=" + cluster.path("home")));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectError(folder.resolve("errors.txt").toFile());
        builder.environment().putAll(submit.environment());
        builder.environment().put("HADOOP_CONF_DIR", cluster.settings().toString());
        builder.environment().put("HOME", folder.toString());
        return builder.start();
    }

    private String after(String start, BufferedReader printed) throws IOException {
        String line = printed.lines()
                .filter(each -> each.startsWith(start))
                .findFirst()
                .orElse("");
        assertThat(line).as(Files.readString(folder.resolve("errors.txt"))).isNotEmpty();
        return line.substring(start.length());
    }

    /** It follows no redirect, such as that of YARN's filter. */
    private static HttpResponse<String> get(URI uri, String token) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(uri)
                .header("Authorization", "Bearer " + token)
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }
}
