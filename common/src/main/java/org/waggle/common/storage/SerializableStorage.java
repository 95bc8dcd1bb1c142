package org.waggle.common.storage;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import org.apache.hadoop.conf.Configuration;

/** The settings of a {@link Storage} in a form that can be sent to an executor. Compared by identity. */
public final class SerializableStorage implements Serializable {
    private static final long serialVersionUID = 1;

    private transient Configuration configuration;

    /** Wraps Hadoop's settings without copying them. */
    public SerializableStorage(Configuration configuration) {
        this.configuration = configuration;
    }

    /** Returns the storage in this process. */
    public Storage open() {
        return new Storage(configuration);
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
        out.defaultWriteObject();
        configuration.write(out);
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
        in.defaultReadObject();
        configuration = new Configuration(false);
        configuration.readFields(in);
    }
}
