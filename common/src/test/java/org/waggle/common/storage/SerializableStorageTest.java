package org.waggle.common.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;

class SerializableStorageTest {
    @Test
    void settingsArriveWholeThroughATaskThatNeverOpensThem() throws Exception {
        Map<String, String> settings = Map.of("empty", "", "größe", "東京\0😀", "long", "x".repeat(70_000));
        Configuration hadoop = new Configuration();
        settings.forEach(hadoop::set);

        Configuration arrived =
                sent(sent(new SerializableStorage(hadoop))).open().configuration();

        settings.forEach((key, value) -> assertThat(arrived.get(key)).isEqualTo(value));
        assertThat(arrived.getRaw("hadoop.tmp.dir")).isEqualTo("/tmp/hadoop-${user.name}");
    }

    private static SerializableStorage sent(SerializableStorage storage) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(storage);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return (SerializableStorage) in.readObject();
        }
    }
}
