package org.waggle.driver.spark.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.storage.Umask;
import org.waggle.driver.spark.SparkSessions;

class PrivateApplicationTest {
    private static final List<String> SWITCHES =
            List.of("spark.authenticate", "spark.network.crypto.enabled", "spark.io.encryption.enabled");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            yarn               |                                              | true  | true  | true
            k8s://https://api  |                                              | true  | true  | true
            yarn               | spark.authenticate=true                      | true  | true  | true
            yarn               | spark.authenticate=false                     | false | false | false
            yarn               | spark.shuffle.service.enabled=true           | false | false | false
            yarn               | spark.network.crypto.enabled=false           | true  | false | true
            yarn               | spark.io.encryption.enabled=false            | true  | true  | false
            yarn               | spark.ssl.rpc.enabled=true                   | true  | false | true
            yarn               | spark.authenticate.enableSaslEncryption=true | true  | false | true
            spark://host:7077  |                                              | false | false | false
            local[2]           |                                              | true  | false | false
            """)
    void authenticationAndEncryptionAreOnUnlessTheClusterDecides(
            String master, String setting, boolean authenticates, boolean encryptsTraffic, boolean encryptsFiles) {
        SparkConf conf = prepared(master, setting);

        assertThat(SWITCHES.stream().map(key -> conf.getBoolean(key, false)))
                .containsExactly(authenticates, encryptsTraffic, encryptsFiles);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                                              | 127.0.0.1 | localhost | true
            spark.driver.bindAddress=127.0.0.2 | 127.0.0.2 | 127.0.0.2 | true
            spark.driver.host=LocalHost        | LocalHost | LocalHost | true
            spark.driver.host=notebook         | notebook  | notebook  | false
            spark.driver.bindAddress=0.0.0.0   | 0.0.0.0   |           | false
            """)
    void aLocalMasterUsesLoopbackUnlessAnAddressIsNamed(String setting, String ui, String host, boolean isGuarded) {
        SparkConf conf = prepared("local[1]", setting);

        assertThat(conf.clone().getenv("SPARK_LOCAL_IP")).isEqualTo(ui);
        assertThat(conf.get("spark.driver.host", null)).isEqualTo(host);
        assertThat(conf.contains("spark.ui.filters")).isEqualTo(isGuarded);
    }

    @Test
    @Tag("slow")
    void theWritersOfAUsersOwnApplicationAreLeftAsTheyAre() throws IOException {
        try (SparkSession spark = SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", false)
                .getOrCreate()) {
            SessionWriters.follow(spark, Umask.PRIVATE);

            assertThat(spark.conf().contains("fs.permissions.umask-mode")).isFalse();
        }
    }

    @Test
    void aClusterKeepsItsAddresses() {
        assertThat(Stream.of(prepared("yarn", null).getAll()))
                .noneMatch(setting -> setting._1().matches(".*(host|Address|filters)"));
    }

    @Test
    @Tag("slow")
    void theUiListensOnItsOwnAddressAloneAndAnswersItsUser() throws IOException {
        Map<String, String> settings =
                Map.of(UiAddress.SETTING, "127.0.0.2", "spark.ui.port", "0", "spark.ui.enabled", "true");
        try (SparkSession spark = SparkSessions.sql("ui", "local[1]", settings)) {
            int port = spark.sparkContext().ui().get().boundPort();
            URI page = URI.create("http://127.0.0.2:%d/environment/".formatted(port));

            assertThat(((HttpURLConnection) page.toURL().openConnection()).getResponseCode())
                    .isEqualTo(HttpURLConnection.HTTP_OK);
            assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                    .hasMessageContaining("refused");
        }
    }

    @Test
    @Tag("slow")
    void aClusterUsesItsOwnSecretAfterALocalSession() {
        Map<String, String> settings = Map.of(
                "spark.ui.enabled", "false", "spark.authenticate", "true", "spark.authenticate.secret", "of-cluster");
        String master = "local-cluster[1,1,1024]";
        SparkSessions.catalogs(SparkSessions.settings(master, settings)).stop();

        try (JavaSparkContext spark = SparkSessions.open("later", master, settings)) {
            assertThat(spark.env().securityManager().getSecretKey()).isEqualTo("of-cluster");
        }
    }

    @Test
    @Tag("slow")
    void theCatalogSessionIsPrivateWhateverAPodsSettingsSay() throws IOException {
        Map<String, String> ofPod = Map.of(
                "spark.authenticate", "true",
                "spark.authenticate.secret.file", "/etc/waggle/auth/secret",
                "spark.driver.bindAddress", "0.0.0.0");

        try (SparkSession spark = SparkSessions.catalogs(SparkSessions.settings("k8s://https://api", ofPod))) {
            assertThat(spark.conf().get("spark.driver.bindAddress")).isEqualTo("127.0.0.1");
        }
    }

    private static SparkConf prepared(String master, @Nullable String setting) {
        SparkConf conf = new SparkConf(false).setMaster(master);
        if (setting != null) {
            conf.set(setting.split("=")[0], setting.split("=")[1]);
        }
        return PrivateApplication.prepare(conf);
    }
}
