package org.waggle.executor.host.cuda;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.waggle.common.architecture.Script;
import org.waggle.common.storage.Json;
import org.waggle.executor.host.natives.CudaDriver.Gpu;

/**
 * The outcome of looking for a PyTorch that can compute on this machine's GPUs: in the {@link GpuCache}, and then in
 * each of the {@link Pythons}.
 *
 * @param found the first usable package
 * @param rejections why each package before it was not usable
 */
public record TorchSearch(Optional<TorchPackage> found, List<String> rejections) {
    /** The outcome where nothing was searched. */
    public static final TorchSearch SKIPPED = new TorchSearch(Optional.empty(), List.of());

    /**
     * Searches this machine. Without a GPU, it reads no file and starts no process.
     *
     * @param release the version that DJL's binding requires, such as {@code 2.7.1}
     */
    public static TorchSearch run(String release, List<Gpu> gpus) {
        return gpus.isEmpty() ? SKIPPED : run(release, gpus, GpuCache.current(), Pythons::all);
    }

    static TorchSearch run(String release, List<Gpu> gpus, GpuCache cache, Supplier<List<String>> pythons) {
        List<String> rejections = new ArrayList<>();
        for (CudaBuild build : CudaBuild.values()) {
            Optional<TorchPackage> torch = cache.torch(build.version(release));
            Optional<String> error = torch.flatMap(each -> each.findError(release, gpus));
            if (torch.isPresent() && error.isEmpty()) {
                return new TorchSearch(torch, List.copyOf(rejections));
            }
            error.ifPresent(rejections::add);
        }
        for (String python : pythons.get()) {
            TorchSearch search = in(python, release, gpus);
            if (search.found().isPresent()) {
                return new TorchSearch(search.found(), List.copyOf(rejections));
            }
            rejections.addAll(search.rejections());
        }
        return new TorchSearch(Optional.empty(), rejections.stream().distinct().toList());
    }

    private static TorchSearch in(String python, String release, List<Gpu> gpus) {
        String script = Script.of(TorchSearch.class, "find_torch.py").source();
        Optional<JsonNode> answer =
                Pythons.output(python, "-c", script, release).flatMap(TorchSearch::lastLine);
        if (answer.isEmpty()) {
            return rejected(python + " failed to look for PyTorch");
        }
        Optional<TorchPackage> torch = answer.filter(json -> json.has("folder"))
                .flatMap(json -> TorchPackage.in(Path.of(json.path("folder").asText())));
        if (torch.isEmpty()) {
            return rejected(python + " has no PyTorch");
        }
        String loading = answer.get().path("error").asText();
        Optional<String> error = loading.isEmpty()
                ? torch.get().findError(release, gpus)
                : Optional.of("%s does not load: %s".formatted(torch.get().folder(), loading));
        return error.map(TorchSearch::rejected).orElse(new TorchSearch(torch, List.of()));
    }

    /** Parses the script's answer, which may follow the output of a wrapper or of {@code sitecustomize}. */
    private static Optional<JsonNode> lastLine(String output) {
        return Json.tryParse(output.lines().reduce((first, last) -> last).orElse(""));
    }

    private static TorchSearch rejected(String reason) {
        return new TorchSearch(Optional.empty(), List.of(reason));
    }
}
