package org.waggle.driver.spark;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/**
 * A build of Waggle.
 *
 * @param version such as {@code 0.2.0}
 * @param commit its hash, followed by {@code -dirty} if files were changed; {@code unknown} for a build without git
 */
public record Release(String version, String commit) {
    /** The build that is running. */
    public static final Release CURRENT = read();

    private static Release read() {
        try (InputStream file = Release.class.getResourceAsStream("build.properties")) {
            Properties build = new Properties();
            build.load(Objects.requireNonNull(file, "build.properties is missing: build Waggle with Maven"));
            return new Release(build.getProperty("version"), build.getProperty("commit"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
