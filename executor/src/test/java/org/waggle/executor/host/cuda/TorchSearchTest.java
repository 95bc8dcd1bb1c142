package org.waggle.executor.host.cuda;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.executor.host.natives.CudaDriver.Gpu;

class TorchSearchTest {
    private static final String RELEASE = "2.7.1";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"50, CU126", "70, CU126", "89, CU126", "90, CU126", "100, CU128", "120, CU128"})
    void theBuildFollowsTheComputeCapability(int capability, CudaBuild build) {
        assertThat(CudaBuild.of(gpus(capability))).contains(build);
    }

    @Test
    void keplerHasNoBuild() {
        assertThat(CudaBuild.of(gpus(37))).isEmpty();
    }

    @Test
    void nothingIsSearchedWithoutAGpu() {
        assertThat(TorchSearch.run(RELEASE, List.of())).isSameAs(TorchSearch.SKIPPED);
    }

    @Test
    void aCacheWithBothBuildsServesEachMachineWithoutAskingPython() throws IOException {
        TorchPackage older = torch(cache().packages("2.7.1+cu126"), "2.7.1+cu126");
        TorchPackage newer = torch(cache().packages("2.7.1+cu128"), "2.7.1+cu128");

        assertThat(inCacheAlone(gpus(70, 80)).found()).contains(older);
        assertThat(inCacheAlone(gpus(89, 120)).found()).contains(newer);
    }

    @Test
    void eachPythonThatCannotHelpHasItsReason() throws IOException {
        TorchPackage other = torch(folder.resolve("other"), "2.7.10+cu128");
        TorchPackage cpu = torch(folder.resolve("cpu"), "2.7.1+cpu");
        TorchPackage incomplete = torch(folder.resolve("incomplete"), "2.7.1+cu126");
        List<String> pythons = List.of(python("empty"), python("other"), python("cpu"), python("incomplete"), "false");

        TorchSearch search = TorchSearch.run(RELEASE, gpus(80), cache(), () -> pythons);

        assertThat(search.found()).isEmpty();
        assertThat(search.rejections())
                .satisfiesExactly(
                        reason -> assertThat(reason).isEqualTo(pythons.get(0) + " has no PyTorch"),
                        reason -> assertThat(reason)
                                .isEqualTo(other.folder() + " is version 2.7.10+cu128, not 2.7.1 for CUDA 12"),
                        reason -> assertThat(reason)
                                .isEqualTo(cpu.folder() + " is version 2.7.1+cpu, not 2.7.1 for CUDA 12"),
                        reason -> assertThat(reason)
                                .startsWith(incomplete.folder() + " does not load: ")
                                .contains("libtorch_global_deps.so"),
                        reason -> assertThat(reason).isEqualTo("false failed to look for PyTorch"));
    }

    @Test
    void anExtensionIsStaleOnlyIfNoneFitsThisPyTorch() throws IOException {
        GraphExtension older = new GraphExtension(cache(), new TorchPackage(folder, "2.7.1+cu126"));
        GraphExtension newer = new GraphExtension(cache(), new TorchPackage(folder, "2.7.1+cu128"));
        assertThat(newer.state()).isEqualTo(GraphExtension.State.ABSENT);

        Files.createDirectories(cache().root());
        Files.createFile(older.file());

        assertThat(older.state()).isEqualTo(GraphExtension.State.BUILT);
        assertThat(newer.state()).isEqualTo(GraphExtension.State.STALE);
    }

    @Test
    void theGraphSwitchRejectsOtherWords() {
        assertThatThrownBy(() -> GraphExtension.isAllowed(Map.of("WAGGLE_CUDA_GRAPHS", "off")))
                .hasMessage("Invalid WAGGLE_CUDA_GRAPHS: off (must be 0 or 1)");
    }

    private TorchSearch inCacheAlone(List<Gpu> gpus) {
        return TorchSearch.run(RELEASE, gpus, cache(), () -> {
            throw new AssertionError("Python was asked");
        });
    }

    private GpuCache cache() {
        return new GpuCache(folder.resolve("cache"));
    }

    private static List<Gpu> gpus(int... capabilities) {
        return IntStream.of(capabilities)
                .mapToObj(capability -> new Gpu("GPU", 1L << 30, capability))
                .toList();
    }

    /** Writes a package that fails if it is imported. */
    private static TorchPackage torch(Path packages, String version) throws IOException {
        Path torch = packages.resolve("torch");
        Files.createFile(Files.createDirectories(torch.resolve("lib")).resolve("libtorch.so"));
        Files.writeString(torch.resolve("__init__.py"), "raise SystemExit(1)\n");
        Files.writeString(torch.resolve("version.py"), "__version__ = '%s'\n".formatted(version));
        return new TorchPackage(torch, version);
    }

    /** Returns a Python that greets, and sees only the packages of one folder. */
    private String python(String packages) throws IOException {
        Path program = folder.resolve("python-" + packages);
        Files.writeString(
                program,
                "#!/bin/sh\necho Welcome\nPYTHONPATH='%s' exec python3 -S \"$@\"\n"
                        .formatted(folder.resolve(packages)));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return program.toString();
    }
}
