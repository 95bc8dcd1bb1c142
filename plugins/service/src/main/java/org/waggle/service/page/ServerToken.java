package org.waggle.service.page;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.spark.SparkConf;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;

/** The token of Spark Connect, which also guards the server's UI. It is the user's, or else made for this process. */
public final class ServerToken {
    /** The environment variable that has the user's. */
    public static final String VARIABLE = "SPARK_CONNECT_AUTHENTICATE_TOKEN";

    private static final String SETTING = "spark.connect.authenticate.token";

    /** Spark's UI and event log mask a system property that is named like a key. */
    private static final String PROPERTY = "waggle.connect.key";

    private ServerToken() {}

    /**
     * Makes a token unless the user has given one, and returns the settings that let Spark find it. They only refer to
     * it, since Spark copies settings to executors and to the files of cluster managers.
     *
     * @throws RunException if no client could send the user's token
     */
    public static Map<String, String> settings(SparkConf conf) {
        String given = given(conf);
        if (given == null) {
            System.setProperty(PROPERTY, UUID.randomUUID().toString());
            return Map.of(SETTING, "${system:" + PROPERTY + "}");
        }
        if (!given.matches("[!-~]+")) {
            throw RunException.input(
                    "Invalid %s: it must be ASCII text without spaces or a line break, and not empty", VARIABLE);
        }
        return Map.of();
    }

    private static @Nullable String given(SparkConf conf) {
        return conf.get(SETTING, System.getenv(VARIABLE));
    }

    /** Returns the token that this process has made; empty if it has the user's. */
    public static Optional<String> made() {
        return Optional.ofNullable(System.getProperty(PROPERTY));
    }

    /** Returns the token of a server that has started with {@link #settings}. */
    static String of(SparkConf conf) {
        return made().orElseGet(() -> Objects.requireNonNull(given(conf)));
    }

    /** Returns whether an HTTP Authorization header has a token: as a bearer's, or as the password of any user. */
    static boolean isIn(String header, String token) {
        String[] parts = header.strip().split(" +", 2);
        try {
            String given = parts[0].equalsIgnoreCase("Basic")
                    ? new String(Base64.getDecoder().decode(parts[parts.length - 1]), StandardCharsets.UTF_8)
                            .replaceFirst("^[^:]*:", "")
                    : parts[parts.length - 1];
            return MessageDigest.isEqual(DigestUtils.sha256(given), DigestUtils.sha256(token));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
