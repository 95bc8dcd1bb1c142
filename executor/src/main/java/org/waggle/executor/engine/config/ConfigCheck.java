package org.waggle.executor.engine.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.PythonWording;

/**
 * Tells the Python package whether the engine supports a {@code config.json}. It needs no weights and no Spark session.
 */
public final class ConfigCheck {
    private ConfigCheck() {}

    /**
     * Returns the message with which a run would refuse a configuration, or an empty string if it is supported.
     *
     * @param where what the message calls the file
     */
    public static String objection(String json, String where) {
        try {
            ModelConfig.read(json, where);
            return "";
        } catch (RunException e) {
            return PythonWording.DEFAULT.of(e.marked());
        }
    }

    /**
     * Answers in a process of its own, for a script that has not started Spark yet.
     *
     * @param args the configuration's file, what the message calls it, and the file to write the {@link #objection} to
     */
    public static void main(String[] args) throws IOException {
        Files.writeString(Path.of(args[2]), objection(Files.readString(Path.of(args[0])), args[1]));
    }
}
