package org.waggle.service.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadRoomTest {
    @TempDir
    private File root;

    private File upload(int hoursAgo) throws IOException {
        File folder = new File(new UploadRoom(root, Long.MAX_VALUE).reserve(0, Set.of()));
        Files.write(Files.createDirectory(folder.toPath()).resolve("rows"), new byte[100]);
        assertThat(folder.setLastModified(System.currentTimeMillis() - TimeUnit.HOURS.toMillis(hoursAgo)))
                .isTrue();
        return folder;
    }

    @Test
    void theOldestUploadsThatAreNotInUseMakeRoom() throws IOException {
        List<File> all = List.of(upload(4), upload(3), upload(2), upload(1));
        UploadRoom room = new UploadRoom(root, 400);
        assertThat(room.renew(".waggle-uploads/%s/rows".formatted(all.get(1).getName())))
                .isTrue();

        room.reserve(100, Set.of(all.get(0).getName()));

        assertThat(all).map(File::exists).containsExactly(true, true, false, true);
        assertThat(room.renew(".waggle-uploads/%s/rows".formatted(all.get(2).getName())))
                .isFalse();
    }

    @Test
    void anUploadThatCanNeverFitDeletesNothing() throws IOException {
        File old = upload(1);

        assertThatThrownBy(() -> new UploadRoom(root, 400).reserve(401, Set.of()))
                .hasMessageContaining(UploadRoom.LIMIT);
        assertThat(old).exists();
    }

    @Test
    void aRecentUploadIsKeptForItsClient() throws IOException {
        File recent = upload(0);

        assertThatThrownBy(() -> new UploadRoom(root, 150).reserve(100, Set.of()))
                .hasMessageContaining("recent uploads");
        assertThat(recent).exists();
    }
}
