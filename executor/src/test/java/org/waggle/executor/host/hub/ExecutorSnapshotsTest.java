package org.waggle.executor.host.hub;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.UserEnvironment;

/** A shell script stands in for Python with the client, and a folder for the Hub. Both log what they deliver. */
class ExecutorSnapshotsTest {
    private static final HubId ID = new HubId("acme/tiny", "a".repeat(40));
    private static final String CONFIG = "config.json";
    private static final String WEIGHTS = "unet/model.safetensors";
    private static final Map<String, String> FILES = Map.of(CONFIG, "{}", WEIGHTS, "weights");
    private static final String PYTHON = """
            #!/bin/sh
            PATH=/usr/bin:/bin
            cd "$(dirname "$0")"
            snapshot="$5/models--acme--tiny/snapshots/${4#*@}"
            shift 5
            for file; do
              install -D "hub/$file" "$snapshot/$file" || exit 1
              echo "$HF_ENDPOINT $file" >> sources
            done
            """;

    @TempDir
    private Path root;

    private final Map<String, String> onDriver = new HashMap<>();
    private final Map<String, String> onExecutor = new HashMap<>();

    @BeforeEach
    void publishAModel() throws IOException {
        onDriver.putAll(Map.of("HF_HUB_CACHE", root + "/driver", "HF_ENDPOINT", "mirror"));
        onExecutor.put("HF_HUB_CACHE", root + "/executor");
        write(root.resolve("hub"));
        write(snapshot("driver"));
        python(PYTHON);
        Files.createFile(root.resolve("sources"));
    }

    @AfterEach
    void restoreTheEnvironment() {
        UserEnvironment.use(System.getenv(), "");
    }

    @Test
    void aSharedCacheIsReadInPlace() throws IOException {
        offer();

        assertThat(fetched().resolve(WEIGHTS).toRealPath())
                .isEqualTo(snapshot("driver").resolve(WEIGHTS).toRealPath());
        assertThat(sources()).isEmpty();
    }

    @Test
    void theExecutorsCacheComesBeforeTheHub() throws IOException {
        write(snapshot("executor"));
        Files.delete(snapshot("executor").resolve(CONFIG));
        offerUnshared();

        fetched();

        assertThat(sources()).containsExactly("mirror " + CONFIG);
    }

    @Test
    void aModelIsDownloadedOnceFromTheExecutorsOwnMirror() throws IOException {
        onExecutor.put("HF_ENDPOINT", "nearby");
        offerUnshared();

        fetched();
        fetched();

        assertThat(sources()).containsExactly("nearby " + WEIGHTS, "nearby " + CONFIG);
        assertThat(snapshot("executor").resolve(WEIGHTS)).exists();
    }

    @Test
    void anExecutorWithoutAUsableCacheStillDownloads() throws IOException {
        Files.createFile(root.resolve("executor"));
        offerUnshared();

        fetched();

        assertThat(sources()).containsExactly("mirror " + WEIGHTS, "mirror " + CONFIG);
    }

    @Test
    void aFileThatDiffersFromTheDriversIsNotUsed() throws IOException {
        Files.writeString(root.resolve("hub").resolve(CONFIG), "[]");
        offerUnshared();

        fetched();

        assertThat(sources()).containsExactly("mirror " + WEIGHTS, "mirror " + CONFIG, "driver " + CONFIG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"driver", "executor"})
    void offlineModeOnEitherSidePreventsADownload(String side) throws IOException {
        (side.equals("driver") ? onDriver : onExecutor).put("HF_HUB_OFFLINE", "1");
        offerUnshared();

        fetched();

        assertThat(sources()).containsExactly("driver " + WEIGHTS, "driver " + CONFIG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 99", "echo 401 Unauthorized; exit 1", "echo 86400; exit 98"})
    @Tag("slow")
    void theDriverStandsInForADownloadThatFailsOrMustWait(String script) throws IOException {
        python("#!/bin/sh\n" + script);
        offerUnshared();

        fetched();

        assertThat(sources()).containsExactly("driver " + WEIGHTS, "driver " + CONFIG);
    }

    @Test
    void aFileThatWasDeletedFromTheCacheIsFetchedAgain() throws IOException {
        offerUnshared();
        fetched();
        Files.delete(snapshot("executor").resolve(CONFIG));

        fetched();

        assertThat(sources()).containsExactly("mirror " + WEIGHTS, "mirror " + CONFIG, "mirror " + CONFIG);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1"})
    void aDownloadOrCopyEvictsTheOldestModelThatNoRunHolds(String offline) throws IOException {
        Path cache = root.resolve(ModelCache.FOLDER);
        List<String> byAge = List.of("a", "c", "b");
        for (String name : byAge) {
            write(cache.resolve(name));
            Files.createSymbolicLink(cache.resolve(name + "/link"), root.resolve("hub/" + CONFIG));
            Files.setLastModifiedTime(cache.resolve(name), FileTime.fromMillis(1000L * byAge.indexOf(name)));
        }
        // A model has 9 bytes.
        onExecutor.putAll(Map.of(ModelCache.LIMIT, "27", "HF_HUB_OFFLINE", offline));
        offerUnshared();

        assertThat(fetched().resolve(WEIGHTS)).startsWith(cache);
        assertThat(cache.toFile().list()).contains("a", "b").doesNotContain("c", "evicted");
        assertThat(root.resolve("hub/" + CONFIG)).exists();
    }

    @Test
    void aModelThatAnotherProcessKeepsRenewingIsNotEvicted() throws IOException {
        Path other = root.resolve(ModelCache.FOLDER).resolve("b");
        write(other);
        Files.setLastModifiedTime(other, FileTime.from(Instant.now().plus(Duration.ofDays(1))));
        onExecutor.put(ModelCache.LIMIT, "17");
        offerUnshared();

        assertThatThrownBy(this::fetched).hasMessageContainingAll("of models in use", "raise WAGGLE_MODEL_CACHE_SIZE");
        assertThat(other.resolve(WEIGHTS)).exists();
        assertThat(sources()).isEmpty();
    }

    @Test
    void anExecutorsDownloadsAreEvictableIfTheDriverLimitsItsCache() throws IOException {
        onDriver.put(ModelCache.LIMIT, "auto");
        offerUnshared();

        assertThat(fetched().resolve(WEIGHTS)).startsWith(root.resolve(ModelCache.FOLDER));
        assertThat(sources()).isNotEmpty().noneMatch(source -> source.startsWith("driver"));
    }

    @Test
    void theAutomaticLimitEvictsOnlyUnusedModelsBeyondHalfOfTheFreeSpaceAndRefusesNone() throws IOException {
        Path folder = root.resolve(ModelCache.FOLDER);
        for (String name : List.of("a", "b", "notes")) {
            write(folder.resolve(name));
            Files.setLastModifiedTime(folder.resolve(name), FileTime.fromMillis(0));
        }
        ModelCache cache = new ModelCache(folder, OptionalLong.empty());
        long free = folder.toFile().getUsableSpace();

        cache.makeRoom(ID, folder.resolve("c"), free / 4, entry -> entry.endsWith("a"));
        assertThat(folder.toFile().list()).containsOnly("a", "b", "notes");
        cache.makeRoom(ID, folder.resolve("c"), free / 4 * 3, entry -> entry.endsWith("a"));
        assertThat(folder.toFile().list()).containsOnly("a", "notes");
    }

    @Test
    void aLimitThatIsNoSizeIsRefused() throws IOException {
        onExecutor.put(ModelCache.LIMIT, "much");
        offerUnshared();

        assertThatThrownBy(this::fetched)
                .hasMessage("Invalid WAGGLE_MODEL_CACHE_SIZE: much (must be auto or a size, such as 100g)");
    }

    @Test
    void aFileThatChangesOnTheDriverIsAnError() throws IOException {
        onDriver.put("HF_HUB_OFFLINE", "1");
        offerUnshared();
        Files.writeString(root.resolve("served").resolve(WEIGHTS), "WEIGHTS");

        assertThatThrownBy(this::fetched)
                .hasMessageContainingAll("Cannot read model " + ID, WEIGHTS + " has changed on the driver");
    }

    @Test
    @Tag("slow")
    void executorsOfOneMachineFetchEachFileOnce() throws IOException, InterruptedException {
        offerUnshared();
        ProcessBuilder executor = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin/java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FolderDriver.class.getName(),
                        root.toString())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(root.resolve("log").toFile()));
        executor.environment().putAll(Map.of("HF_HUB_CACHE", root + "/executor", "HF_HUB_OFFLINE", "1"));

        for (Process process : List.of(executor.start(), executor.start())) {
            assertThat(process.waitFor())
                    .as(Files.readString(root.resolve("log")))
                    .isZero();
        }

        fetched();
        assertThat(sources()).containsExactly("driver " + WEIGHTS, "driver " + CONFIG);
    }

    /** Serves the offer and the files that the test has left in a folder. */
    record FolderDriver(Path root) implements ExecutorSnapshots.Driver {
        public static void main(String[] arguments) {
            new FolderDriver(Path.of(arguments[0])).fetch();
        }

        Path fetch() {
            return new ExecutorSnapshots(root.resolve(ModelCache.FOLDER), HubEnvironment.current(), this)
                    .find(ID)
                    .orElseThrow();
        }

        @Override
        public Optional<SnapshotOffer> offer(HubId id) {
            try {
                return Optional.of(Json.as(Json.parse(Files.readAllBytes(root.resolve("offer"))), SnapshotOffer.class));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public Set<String> held() {
            return Set.of("a");
        }

        @Override
        public InputStream open(Path file) throws IOException {
            Path name = new HubCache(root.resolve("driver")).snapshot(ID).relativize(file);
            Files.writeString(root.resolve("sources"), "driver " + name + "\n", APPEND);
            return Files.newInputStream(root.resolve("served").resolve(name));
        }

        @Override
        public List<String> pythons() {
            return List.of(root + "/python");
        }
    }

    private void offer() throws IOException {
        UserEnvironment.use(onDriver, "");
        SnapshotOffer offer = SnapshotOffer.of(HubEnvironment.current(), ID, List.of(CONFIG, WEIGHTS), List.of());
        Files.writeString(root.resolve("offer"), Json.line(offer));
    }

    private void offerUnshared() throws IOException {
        offer();
        Files.move(snapshot("driver"), root.resolve("served"));
    }

    /** Fetches the model, and asserts that it has the driver's bytes. */
    private Path fetched() {
        UserEnvironment.use(onExecutor, "");
        Path folder = new FolderDriver(root).fetch();
        FILES.forEach((name, text) -> assertThat(folder.resolve(name)).hasContent(text));
        assertThat(HubId.ofSnapshot(folder.toString())).contains(ID);
        return folder;
    }

    private List<String> sources() throws IOException {
        return Files.readAllLines(root.resolve("sources"));
    }

    private Path snapshot(String cache) {
        return new HubCache(root.resolve(cache)).snapshot(ID);
    }

    private void python(String script) throws IOException {
        assertThat(Files.writeString(root.resolve("python"), script).toFile().setExecutable(true))
                .isTrue();
    }

    private static void write(Path folder) throws IOException {
        for (Map.Entry<String, String> file : FILES.entrySet()) {
            Path path = folder.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
    }
}
