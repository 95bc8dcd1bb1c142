package org.waggle.executor.host.natives;

import java.util.Map;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/**
 * Keeps DJL off the network. By default, DJL queries the cloud metadata endpoint and sends telemetry when it loads
 * {@code Engine} or a tokenizer. It also downloads missing native libraries, including an unneeded GPU build of
 * tokenizers.
 */
public final class Offline {
    /** Environment variable that overrides DJL's offline system property. */
    private static final String VARIABLE = "DJL_OFFLINE";

    private Offline() {}

    /**
     * Puts DJL in offline mode. Must be called before DJL loads a library or creates an engine.
     *
     * @throws RunException if the environment disables offline mode, which this JVM cannot override
     */
    public static void ensure() {
        ensure(System.getenv());
    }

    static void ensure(Map<String, String> environment) {
        System.setProperty("ai.djl.offline", "true");
        System.setProperty("OPT_OUT_TRACKING", "true");
        // With a GPU, DJL would look for a GPU build of tokenizers, which its jar lacks.
        System.setProperty("RUST_FLAVOR", "cpu");
        String text = environment.get(VARIABLE);
        if (text != null && !Boolean.parseBoolean(text)) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Invalid %1$s: '%2$s' (must be true or not set, as nothing is downloaded at run time; for executors %3$s=true)"
                            .formatted(VARIABLE, text, Term.CONF.of("spark.executorEnv." + VARIABLE)));
        }
    }
}
