package org.waggle.common.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.apache.hadoop.conf.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link Storage} in a form that can be sent to an executor. Compared by identity.
 *
 * <p>Hadoop has about a thousand settings. Spark serializes a closure several times in every step, and most tasks open
 * no file, so the settings are encoded once, and decoded only on use.
 */
public final class SerializableStorage implements Serializable {
    private static final long serialVersionUID = 3;

    private transient @Nullable Configuration configuration;
    private byte @Nullable [] encoded;

    /** Wraps Hadoop's settings without copying them. Executors get them as they were when first sent. */
    public SerializableStorage(Configuration configuration) {
        this.configuration = configuration;
    }

    /** Returns the storage in this process. */
    public Storage open() {
        return new Storage(configuration());
    }

    private synchronized Configuration configuration() {
        if (configuration == null) {
            configuration = decode(ByteBuffer.wrap(Objects.requireNonNull(encoded)));
        }
        return configuration;
    }

    private synchronized void writeObject(ObjectOutputStream out) throws IOException {
        if (encoded == null) {
            encoded = encode(configuration());
        }
        out.defaultWriteObject();
    }

    /** Writes keys and values in turn. {@code Configuration.write} would run gzip once for each setting. */
    private static byte[] encode(Configuration settings) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Map.Entry<String, String> setting : settings) {
            write(setting.getKey(), out);
            write(setting.getValue(), out);
        }
        UmaskSettings.of(settings).chosen().forEach((key, value) -> {
            write(key, out);
            write(value, out);
        });
        return out.toByteArray();
    }

    private static Configuration decode(ByteBuffer in) {
        Configuration settings = new Configuration(false);
        while (in.hasRemaining()) {
            settings.set(read(in), read(in));
        }
        return settings;
    }

    private static void write(String text, ByteArrayOutputStream out) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
        out.writeBytes(bytes);
    }

    private static String read(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
