package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.FileRegion;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.runtime.CudaErrors;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/** Maps weight files into memory, so that the executors of a machine share them through the page cache. */
final class MappedFiles {

    /** Libtorch's integer code for each dtype. */
    private static final Map<Dtype, Integer> NUMBERS = Map.of(
            Dtype.F32,
            Tensors.dtypeCode(Precision.FLOAT32),
            Dtype.BF16,
            Tensors.dtypeCode(Precision.BFLOAT16),
            Dtype.F16,
            5);

    private final TorchScript script = TorchRuntime.instance().script().besideBackwardPasses();
    private final PtNDManager owner;

    /**
     * The mapped files, by path and dtype. TorchScript cannot reinterpret a tensor's dtype, so a file is mapped once
     * per dtype.
     */
    private final Map<Map.Entry<String, Dtype>, Optional<PtNDArray>> files = new HashMap<>();

    MappedFiles(PtNDManager owner) {
        this.owner = owner;
    }

    /** Returns a parameter as a view of its file; empty if the file system cannot map it. */
    Optional<PtNDArray> view(Parameter parameter, FileRegion region) {
        long[] cut = {region.begin() / region.dtype().bytes(), parameter.rows(), parameter.columns()};
        return files.computeIfAbsent(Map.entry(region.file(), region.dtype()), any -> map(region))
                .map(file -> script.withoutGradients(
                                1, "views", new NDList(file, Tensors.longs(owner, cut, 1, 3)), owner)
                        .get(0));
    }

    /** Returns the present state of the mapped files. */
    List<MappedFileStamp> stamps() {
        return files.entrySet().stream()
                .filter(file -> file.getValue().isPresent())
                .flatMap(file -> MappedFileStamp.of(Path.of(file.getKey().getKey())).stream())
                .distinct()
                .toList();
    }

    private Optional<PtNDArray> map(FileRegion region) {
        long[] vector = {
            region.fileBytes() / region.dtype().bytes(), Objects.requireNonNull(NUMBERS.get(region.dtype()))
        };
        NDList file = TorchScript.dictionary("file", Map.of(region.file(), Tensors.longs(owner, vector, 2)));
        try {
            return Optional.of(
                    script.withoutGradients(1, "map_file", file, owner).get(0));
        } catch (RunException e) {
            LoggerFactory.getLogger(MappedFiles.class)
                    .warn("Cannot map {}, so it is read into memory: {}", region.file(), CudaErrors.reason(e));
            return Optional.empty();
        }
    }
}
