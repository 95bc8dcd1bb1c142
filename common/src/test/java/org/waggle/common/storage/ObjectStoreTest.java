package org.waggle.common.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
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
    void aStoreThatEmptiesFilesHasTheOldOrTheNewContentAtEveryMoment() {
        Path page = ObjectStore.onAzure("promoted.json");
        storage.replace(page, "old".getBytes(UTF_8));
        List<String> seen = new ArrayList<>();
        ((ObjectStore) storage.fileSystem(page)).afterChange(() -> {
            assertThat(storage.exists(page)).isTrue();
            assertThat(storage.length(page)).isEqualTo(3);
            seen.add(new String(storage.read(page), UTF_8));
        });

        storage.replace(page, "new".getBytes(UTF_8));

        assertThat(seen).startsWith("old").endsWith("new").containsOnly("old", "new");
        assertThat(storage.list(page.getParent()))
                .extracting(FileStatus::getPath)
                .containsExactly(page);
    }

    @Test
    void aFileWhoseWriterWasKilledBetweenItsRenamesCanBeReplacedAndDeleted() {
        Path replaced = leftAside("old");
        storage.replace(replaced, "new".getBytes(UTF_8));
        assertThat(storage.read(replaced)).asString(UTF_8).isEqualTo("new");
        assertThat(storage.list(replaced.getParent())).hasSize(1);

        Path deleted = leftAside("old");
        storage.delete(deleted);
        assertThat(storage.exists(deleted)).isFalse();
    }

    private Path leftAside(String text) {
        Path page = ObjectStore.onAzure("page");
        storage.replace(new Path(page.getParent(), "_page.replaced"), text.getBytes(UTF_8));
        assertThat(storage.read(page)).asString(UTF_8).isEqualTo(text);
        return page;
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
