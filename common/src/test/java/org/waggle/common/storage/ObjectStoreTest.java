package org.waggle.common.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;

/** What runs need of stores that promise less than S3A. */
class ObjectStoreTest {
    private final Storage storage = new Storage(ObjectStore.settings());
    private final Path file = ObjectStore.file("model.safetensors");

    @Test
    void aLogGrowsWhereAppendingIsAnnouncedAndRefused() {
        try (JsonLinesLog log = JsonLinesLog.create(storage, file)) {
            log.append("{\"step\":1}");
            log.append("{\"step\":2}");
        }
        try (JsonLinesLog log = JsonLinesLog.resume(storage, file, 1)) {
            log.append("{\"step\":2,\"again\":true}");
        }
        assertThat(JsonLinesLog.lines(storage, file)).containsExactly("{\"step\":1}", "{\"step\":2,\"again\":true}");
    }

    @Test
    void aLateCopyThatIsGivenUpLeavesTheFinishedFile() {
        ChecksummedOutput late = begun("half");
        begun("whole").finish();
        late.close();
        assertThat(storage.read(file)).asString(UTF_8).isEqualTo("whole");
        assertThat(storage.list(file.getParent()))
                .extracting(FileStatus::getPath)
                .containsExactly(file);
    }

    @Test
    void ofTwoCopiesThatFinishTheSameFileIsLeft() {
        ChecksummedOutput one = begun("whole");
        ChecksummedOutput other = begun("whole");
        one.finish();
        other.finish();
        assertThat(storage.read(file)).asString(UTF_8).isEqualTo("whole");
        assertThat(storage.list(file.getParent()))
                .extracting(FileStatus::getPath)
                .containsExactly(file);
    }

    @Test
    void whoeverIsToldOfAConflictHasLost() {
        assertThat(storage.putOnce(file, new byte[] {1})).isTrue();
        assertThat(storage.putOnce(file, new byte[] {2})).isFalse();
        assertThat(storage.read(file)).containsExactly(1);
    }

    @Test
    void aConflictThatNobodyHasWonIsTriedAgain() {
        Path contended = ObjectStore.file(ObjectStore.CONTENDED);
        assertThat(storage.putOnce(contended, new byte[] {1})).isTrue();
        assertThat(storage.read(contended)).containsExactly(1);
    }

    @Test
    void onlyWhatEmptiesFilesFirstIsWarnedOf() {
        assertThat(storage.weakness(file)).isEmpty();
        assertThat(ReplaceMode.of("hdfs")).isEqualTo(ReplaceMode.RENAMED);
        assertThat(ReplaceMode.of("s3a")).isEqualTo(ReplaceMode.CLOSED);
        assertThat(ReplaceMode.of("abfss")).isEqualTo(ReplaceMode.EMPTIED);
    }

    @Test
    void aStoreWithoutConditionalCreateWeakensTheLease() {
        assertThat(ExclusiveCreate.weakness(storage, file)).isEmpty();
        assertThat(ExclusiveCreate.weakness(storage, new Path("file:/runs"))).isEmpty();
        assertThat(ExclusiveCreate.weakness(storage, ObjectStore.file(ObjectStore.UNCONDITIONAL))
                        .orElseThrow())
                .startsWith("store: has no conditional create on Hadoop 3.")
                .endsWith("can both take the lease");
    }

    private ChecksummedOutput begun(String text) {
        ChecksummedOutput out = ChecksummedOutput.create(storage, file.getParent(), file.getName());
        out.write(ByteBuffer.wrap(text.getBytes(UTF_8)));
        return out;
    }
}
