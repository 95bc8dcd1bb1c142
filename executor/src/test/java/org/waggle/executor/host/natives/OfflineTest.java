package org.waggle.executor.host.natives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

class OfflineTest {
    private static final String NOTHING = "opened []";

    @TempDir
    private Path cache;

    /** Executors load libtorch first, commands that only tokenize never do. */
    @Test
    @Tag("slow")
    void loadingOpensNoAddressWhateverTheEnvironmentSays() throws IOException {
        List<String> unpacking = List.of("OPT_OUT_TRACKING=false", "RUST_FLAVOR=cu122", "DJL_CACHE_DIR=" + cache);
        assertThat(UrlRecorder.by(unpacking, "tokenizer")).endsWith(NOTHING);
        assertThat(UrlRecorder.by(List.of("OPT_OUT_TRACKING=false"), "libtorch", "tokenizer"))
                .endsWith(NOTHING);
    }

    @Test
    void whatWouldAllowDownloadsIsRefusedByName() {
        assertThatThrownBy(() -> Offline.ensure(Map.of("DJL_OFFLINE", "false")))
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.RESOURCE))
                .hasMessage(
                        "Invalid DJL_OFFLINE: 'false' (must be true or not set, as nothing is downloaded at run time; for executors --conf spark.executorEnv.DJL_OFFLINE=true)");
        assertThatCode(() -> Offline.ensure(Map.of("DJL_OFFLINE", "True"))).doesNotThrowAnyException();
    }
}
