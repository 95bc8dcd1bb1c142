package org.waggle.service.page;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import org.apache.spark.SparkConf;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Sha256;

/** The token of Spark Connect, which also guards the server's UI. */
public final class ServerToken {
    /** The environment variable that has it. */
    public static final String VARIABLE = "SPARK_CONNECT_AUTHENTICATE_TOKEN";

    private ServerToken() {}

    /** Returns the token, or null if there is none. */
    public static @Nullable String of(SparkConf conf) {
        return conf.get("spark.connect.authenticate.token", System.getenv(VARIABLE));
    }

    /** Returns whether an HTTP Authorization header has a token: as a bearer's, or as the password of any user. */
    static boolean isIn(String header, String token) {
        String[] parts = header.strip().split(" +", 2);
        try {
            String given = parts[0].equalsIgnoreCase("Basic")
                    ? new String(Base64.getDecoder().decode(parts[parts.length - 1]), StandardCharsets.UTF_8)
                            .replaceFirst("^[^:]*:", "")
                    : parts[parts.length - 1];
            return MessageDigest.isEqual(Sha256.of(given), Sha256.of(token));
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
