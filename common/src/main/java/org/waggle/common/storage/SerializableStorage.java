package org.waggle.common.storage;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.hadoop.conf.Configuration;

/** The settings of a {@link Storage} in a form that can be sent to an executor. Compared by identity. */
public final class SerializableStorage implements Serializable {
    private static final long serialVersionUID = 2;

    private transient Configuration configuration;

    /** Wraps Hadoop's settings without copying them. */
    public SerializableStorage(Configuration configuration) {
        this.configuration = configuration;
    }

    /** Returns the storage in this process. */
    public Storage open() {
        return new Storage(configuration);
    }

    /**
     * Serializes the settings as key-value pairs. Tasks carry them in every step, and {@code Configuration.write} would
     * run gzip once for each of a thousand properties.
     */
    private void writeObject(ObjectOutputStream out) throws IOException {
        out.defaultWriteObject();
        List<String> pairs = new ArrayList<>();
        configuration.forEach(property -> Collections.addAll(pairs, property.getKey(), property.getValue()));
        out.writeObject(pairs.toArray(String[]::new));
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
        in.defaultReadObject();
        configuration = new Configuration(false);
        String[] pairs = (String[]) in.readObject();
        for (int i = 0; i < pairs.length; i += 2) {
            configuration.set(pairs[i], pairs[i + 1]);
        }
    }
}
