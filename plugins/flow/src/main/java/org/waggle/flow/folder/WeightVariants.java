package org.waggle.flow.folder;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.model.ModelFolder;

/**
 * Finds each network's weights among the variants that {@code save_pretrained(variant=...)} writes. If all networks
 * have default weights, those are read. Otherwise a variant is chosen and, as in diffusers, read for every network that
 * has it.
 */
final class WeightVariants {
    private static final String SUFFIX = ".safetensors";
    private static final int MAX_FILES = 1000;

    /**
     * The variants that only change the precision. They are preferred to variants with different weights, such as
     * {@code non_ema}.
     */
    private static final List<String> PRECISIONS = List.of("fp32", "fp16", "bf16");

    private static final Comparator<String> PREFERENCE = Comparator.<String>comparingInt(
                    variant -> PRECISIONS.contains(variant) ? PRECISIONS.indexOf(variant) : PRECISIONS.size())
            .thenComparing(Comparator.naturalOrder());

    private final ModelFolder folder;
    private final ModelIndex index;

    /** By network, the file or the index of each of its variants. */
    private final Map<String, NavigableMap<String, String>> variants = new TreeMap<>();

    /** By network, the variant that is read. */
    private final Map<String, String> chosen = new TreeMap<>();

    WeightVariants(ModelFolder folder, ModelIndex index) {
        this.folder = folder;
        this.index = index;
        List<String> lacking =
                index.networks().stream().filter(this::lacksPlain).toList();
        if (lacking.isEmpty()) {
            return;
        }
        index.networks().forEach(network -> variants.put(network, list(plain(network))));
        Optional<String> common = lacking.stream()
                .flatMap(network -> of(network).keySet().stream())
                .filter(variant -> lacking.stream().allMatch(other -> of(other).containsKey(variant)))
                .min(PREFERENCE);
        for (String network : index.networks()) {
            common.filter(of(network)::containsKey)
                    .or(() -> of(network).keySet().stream().findFirst().filter(any -> lacking.contains(network)))
                    .ifPresent(variant -> chosen.put(network, variant));
        }
    }

    private String plain(String network) {
        return index.stored(ModelIndex.weights(network));
    }

    private boolean lacksPlain(String network) {
        return !WeightFiles.exist(folder.storage(), new Path(folder.folder(), plain(network)));
    }

    private NavigableMap<String, String> of(String network) {
        return Objects.requireNonNull(variants.get(network));
    }

    /**
     * Lists the variants of a weights file, preferred first. Each maps to a single file or to a shard index, under
     * diffusers' current or older naming scheme.
     */
    private NavigableMap<String, String> list(String plain) {
        Path file = new Path(folder.folder(), plain);
        String directory = plain.substring(0, plain.length() - file.getName().length());
        Pattern names = Pattern.compile(
                Pattern.quote(file.getName().replace(SUFFIX, ""))
                        + "\\.(?:(?!.*-\\d{5}-of-\\d{5})(.+)\\.safetensors|safetensors\\.(?:index\\.(.+)|(.+)\\.index)\\.json)");
        NavigableMap<String, String> found = new TreeMap<>(PREFERENCE);
        folder.storage().listSome(file.getParent(), MAX_FILES).stream()
                .map(status -> status.getPath().getName())
                .sorted()
                .map(names::matcher)
                .filter(Matcher::matches)
                .forEach(name -> found.putIfAbsent(name.replaceFirst("$1$2$3"), directory + name.group()));
        return found;
    }

    /** Returns the path of a network's chosen weights variant, or the default path if no variant was chosen. */
    String file(String network) {
        return Optional.ofNullable(chosen.get(network))
                .map(variant -> of(network).get(variant))
                .orElseGet(() -> plain(network));
    }

    /** Returns glob patterns for all variants of the networks that have no weights in the folder. */
    List<String> patternsOfMissing() {
        return index.networks().stream()
                .filter(network -> lacksPlain(network) && !chosen.containsKey(network))
                .map(network -> plain(network).replace(SUFFIX, ""))
                .flatMap(stem -> Stream.of(stem + "*.*" + SUFFIX, stem + SUFFIX + ".*.json"))
                .toList();
    }
}
