package org.waggle.executor.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.runtime.LibtorchSource.Machine;

class LibtorchSourceTest {
    private static final String PLATFORM = "linux-x86_64";
    private static final String REMEDY =
            " (add pytorch-native-cpu-2.7.1-linux-x86_64.jar to the driver and executors with --jars"
                    + " or in Spark's jars folder; or set PYTORCH_LIBRARY_PATH to a libtorch folder, such as"
                    + " torch/lib of the PyTorch package, which also supports GPUs; for executors use --conf"
                    + " spark.executorEnv.PYTORCH_LIBRARY_PATH=…)";

    @TempDir
    private Path folder;

    private final List<URL> classPath = new ArrayList<>();

    @BeforeEach
    void binding() throws IOException {
        write("binding", "jnilib/pytorch.properties", "jni_version=2.7.1-0.35.1");
        write("binding", "jnilib/linux-x86_64/cpu/libdjl_torch.so", "");
        write("binding", "jnilib/linux-x86_64/cu128/libdjl_torch.so", "");
        classPath.add(folder.resolve("binding").toUri().toURL());
    }

    @Test
    void aJarOnTheClassPathIsTaken() throws IOException {
        natives("natives", "version=2.7.1-20250812\nflavor=cpu\nclassifier=linux-x86_64\n");

        LibtorchSource source = found(Map.of(), false);

        assertThat(source.version()).isEqualTo("2.7.1");
        assertThat(source.flavor()).isEqualTo("cpu");
        assertThat(source.place()).isEqualTo("pytorch.properties");
    }

    @Test
    void withoutAnyTheMessageNamesTheRemedy() {
        assertRefused(Map.of(), "none on the class path, and no PYTORCH_LIBRARY_PATH");
    }

    @Test
    void anotherVersionIsRefused() throws IOException {
        natives("natives", "version=2.7.10\nflavor=cpu\nclassifier=linux-x86_64\n");

        assertRefused(Map.of(), "pytorch.properties is version 2.7.10");
    }

    @Test
    void anotherPlatformIsRefused() throws IOException {
        natives("natives", "version=2.7.1\nflavor=cpu\nclassifier=osx-aarch64\n");

        assertRefused(Map.of(), "pytorch.properties is for osx-aarch64");
    }

    @Test
    void aPlaceholderThatWouldDownloadIsRefused() throws IOException {
        natives("natives", "version=2.7.1\nplaceholder=true\n");

        assertRefused(Map.of(), "pytorch.properties is a download placeholder without libraries");
    }

    @Test
    void aFlavourWithoutBindingIsRefused() throws IOException {
        natives("natives", "version=2.7.1\nflavor=cu118\nclassifier=linux-x86_64\n");

        assertRefused(Map.of(), "pytorch.properties is of flavour cu118, which Waggle has no binding for");
    }

    @Test
    void cudaIsTakenWhereTheMachineHasIt() throws IOException {
        natives("natives", "version=2.7.1\nflavor=cu128\nclassifier=linux-x86_64\n");

        assertThat(found(Map.of(), true).flavor()).isEqualTo("cu128");
        assertRefused(Map.of(), "pytorch.properties is for CUDA, which this machine lacks");
    }

    @Test
    void aFolderWinsOverJars() throws IOException {
        natives("natives", "version=2.7.1\nflavor=cpu\nclassifier=osx-aarch64\n");
        write("torch/lib", "libtorch.so", "");

        String named = folder.resolve("torch/lib").toString();
        assertThat(found(Map.of("PYTORCH_LIBRARY_PATH", named), false))
                .isEqualTo(new LibtorchSource("2.7.1", "cpu", named));
    }

    @Test
    void aFolderWithoutTheLibraryIsRefused() {
        assertRefused(Map.of("PYTORCH_LIBRARY_PATH", "/nowhere"), "PYTORCH_LIBRARY_PATH=/nowhere has no libtorch.so");
    }

    /** PyTorch's own archives, and its packages. */
    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"build-version, 2.5.1+cpu, 2.5.1+cpu", "version.py, __version__ = '2.11.0+cu128', 2.11.0+cu128"})
    void aFolderOfAnotherVersionIsRefused(String file, String text, String version) throws IOException {
        write("torch/lib", "libtorch.so", "");
        write("torch", file, text + "\ndebug = False\n");

        Path lib = folder.resolve("torch/lib");
        assertRefused(
                Map.of("PYTORCH_LIBRARY_PATH", lib.toString()),
                "PYTORCH_LIBRARY_PATH=%s is version %s".formatted(lib, version));
    }

    /** Such as where an image for GPUs is made, or where one runs a driver. */
    @Test
    void aFolderForCudaComputesOnCpusWhereThereIsNoDriver() throws IOException {
        write("torch/lib", "libtorch.so", "");
        write("torch/lib", "libtorch_cuda.so", "");

        Map<String, String> named =
                Map.of("PYTORCH_LIBRARY_PATH", folder.resolve("torch/lib").toString());
        assertThat(found(named, true).flavor()).isEqualTo("cu128");
        assertThat(found(named, false).flavor()).isEqualTo("cpu");
    }

    /** DJL takes the newest version that it finds, and would download the binding for it. */
    @Test
    void aNewerJarBesideTheRightOneIsRefused() throws IOException {
        natives("natives", "version=2.7.1\nflavor=cpu\nclassifier=linux-x86_64\n");
        natives("newer", "version=2.8.0\nflavor=cpu\nclassifier=linux-x86_64\n");

        assertRefused(Map.of(), "pytorch.properties is version 2.8.0");
    }

    @Test
    void anOlderJarBesideTheRightOneIsPassedOver() throws IOException {
        natives("older", "version=2.5.1\nflavor=cpu\nclassifier=linux-x86_64\n");
        natives("natives", "version=2.7.1\nflavor=cpu\nclassifier=linux-x86_64\n");
        natives("gpus", "version=2.7.1\nflavor=cu128\nclassifier=linux-x86_64\n");

        assertThat(found(Map.of(), false).flavor()).isEqualTo("cpu");
        assertThat(found(Map.of(), true).flavor()).isEqualTo("cu128");
    }

    /** As images of PyTorch's set it. */
    @Test
    void anotherVersionInTheEnvironmentIsRefusedByName() throws IOException {
        natives("natives", "version=2.7.1\nflavor=cpu\nclassifier=linux-x86_64\n");

        assertOverruled(Map.of("PYTORCH_VERSION", "2.4.0"), "PYTORCH_VERSION", "2.4.0", "2.7.1");
        for (String harmless : List.of("", "2.7", "2.7.1")) {
            assertThat(found(Map.of("PYTORCH_VERSION", harmless), false).version())
                    .isEqualTo("2.7.1");
        }
    }

    @Test
    void theEnvironmentChoosesTheBindingOfAFolderThatHasNone() throws IOException {
        write("torch/lib", "libtorch.so", "");
        String lib = folder.resolve("torch/lib").toString();
        Map<String, String> version = Map.of("PYTORCH_LIBRARY_PATH", lib, "PYTORCH_VERSION", "2.4.0");
        Map<String, String> flavor = Map.of("PYTORCH_LIBRARY_PATH", lib, "PYTORCH_FLAVOR", "cpu-precxx11");
        assertOverruled(version, "PYTORCH_VERSION", "2.4.0", "2.7.1");
        assertOverruled(flavor, "PYTORCH_FLAVOR", "cpu-precxx11", "cpu");

        write("torch/lib", "0.35.1-libdjl_torch.so", "");

        assertThat(found(version, false).place()).isEqualTo(lib);
        assertThat(found(flavor, false).place()).isEqualTo(lib);
    }

    private void assertOverruled(Map<String, String> variables, String name, String value, String right) {
        assertThatThrownBy(() -> found(variables, false))
                .isInstanceOf(RunException.class)
                .hasMessage(
                        "Cannot load libtorch 2.7.1: %1$s is '%2$s', and DJL would look for that build (unset"
                                + " it, or set it to %3$s; for executors --conf spark.executorEnv.%1$s=%3$s)",
                        name, value, right);
    }

    private void assertRefused(Map<String, String> variables, String found) {
        assertThatThrownBy(() -> found(variables, false))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot load libtorch 2.7.1: " + found + REMEDY);
    }

    private LibtorchSource found(Map<String, String> variables, boolean hasCuda) throws IOException {
        try (URLClassLoader classes = new URLClassLoader(classPath.toArray(URL[]::new), null)) {
            return LibtorchSource.on(new Machine(variables, classes, PLATFORM, hasCuda ? "cu128" : "cpu", hasCuda));
        }
    }

    private void natives(String name, String properties) throws IOException {
        write(name, "native/lib/pytorch.properties", properties);
        classPath.add(folder.resolve(name).toUri().toURL());
    }

    private void write(String root, String name, String text) throws IOException {
        Path file = folder.resolve(root).resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }
}
