package org.waggle.executor.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KernelLibraryTest {
    private final Path root;

    KernelLibraryTest(@TempDir Path root) {
        this.root = root;
    }

    @Test
    void aFolderThatCannotBeWrittenGivesWayToTheNextAndNoCopyRemains() throws IOException {
        Path usable = Files.createDirectory(root.resolve("usable"));

        assertThat(KernelLibrary.load(library(), List.of(unwritable(), usable))).isEmpty();
        assertThat(usable).isEmptyDirectory();
    }

    @Test
    void aFileThatIsNoLibraryGivesTheReasonForEachFolderInOneLine() throws IOException {
        URL text = Files.writeString(root.resolve("text"), "This is no library.\n".repeat(10))
                .toUri()
                .toURL();
        Path unwritable = unwritable();
        Path usable = Files.createDirectory(root.resolve("usable"));

        assertThat(KernelLibrary.load(text, List.of(unwritable, usable)).orElseThrow())
                .startsWith("they cannot be loaded from " + unwritable + ": ")
                .containsSubsequence(", or from " + usable + ": ", "UnsatisfiedLinkError", "; set java.io.tmpdir to")
                .hasLineCount(1);
        assertThat(usable).isEmptyDirectory();
    }

    /** The memory plan relies on this. */
    @Test
    void theKernelsAreLoadedWheneverTheyAreExpected() {
        CpuKernels kernels = TorchRuntime.instance().kernels();

        assertThat(kernels.reason()).isEqualTo(KernelLibrary.whyUnavailable().orElse(""));
        assertThat(TorchRuntime.instance().arithmetic().kernels())
                .isEqualTo(CpuArithmetic.expected().kernels());
    }

    /**
     * Returns a library of the JDK that does nothing when it is loaded, so that builds without kernels have one too.
     */
    private static URL library() throws IOException {
        return Path.of(System.getProperty("java.home"), "lib", System.mapLibraryName("syslookup"))
                .toUri()
                .toURL();
    }

    /** Returns a file in place of a folder, because permissions do not stop the root user. */
    private Path unwritable() throws IOException {
        return Files.createFile(root.resolve("unwritable"));
    }
}
