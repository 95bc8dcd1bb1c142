package org.waggle.executor.text.tokenizer;

import ai.djl.huggingface.tokenizers.jni.LibUtils;
import ai.djl.util.Platform;
import ai.djl.util.Utils;
import java.nio.file.Files;
import java.nio.file.Path;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.executor.host.natives.Offline;

/** The native tokenizers library, which ships in DJL's jar. */
public final class NativeTokenizers {
    private static final String FOLDER = "RUST_LIBRARY_PATH";

    private NativeTokenizers() {}

    /**
     * Loads the library, once per JVM.
     *
     * @throws RunException if it can't be unpacked or loaded
     */
    public static void load() {
        Offline.ensure();
        try {
            takeUnpacked();
            LibUtils.checkStatus();
        } catch (RuntimeException | LinkageError e) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot load the tokenizers library: %s (DJL unpacks it into DJL_CACHE_DIR, which must be writable; %s and RUST_FLAVOR, if set, select another library)"
                            .formatted(OneLine.ofRoot(e), FOLDER),
                    e);
        }
    }

    /**
     * Points DJL at the CPU library if it is already unpacked. On a GPU machine, DJL would look for the same library in
     * a GPU-specific folder, which a read-only container image built without a GPU lacks.
     */
    private static void takeUnpacked() {
        Platform platform = Platform.detectPlatform("tokenizers");
        Path unpacked = Utils.getEngineCacheDir("tokenizers")
                .resolve("%s-cpu-%s".formatted(platform.getVersion(), platform.getClassifier()))
                .resolve(System.mapLibraryName("tokenizers"));
        if (System.getProperty(FOLDER) == null && Files.isRegularFile(unpacked)) {
            System.setProperty(FOLDER, unpacked.toString());
        }
    }
}
