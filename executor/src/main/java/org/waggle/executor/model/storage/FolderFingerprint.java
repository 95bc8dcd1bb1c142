package org.waggle.executor.model.storage;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.WeightFiles;

/**
 * Identifies the weights in a model's folder by a hash of the first bytes of a few tensors of each kind. Unlike a
 * {@link BaseFingerprint}, it needs no architecture, and so serves any model on any machine. The folder's location and
 * sharding do not matter.
 */
public final class FolderFingerprint {
    private static final int BYTES = 1 << 16;
    private static final String DIFFUSION = "diffusion_pytorch_model.safetensors";
    private static final List<String> FILES = List.of(
            WeightFiles.MODEL,
            WeightFiles.ADAPTER,
            WeightFiles.CRITIC,
            DIFFUSION,
            "unet/" + DIFFUSION,
            "transformer/" + DIFFUSION);

    private FolderFingerprint() {}

    /** Returns the hash, or empty if the folder has no readable weights, which whoever loads them will explain. */
    public static Optional<String> of(Storage storage, Path folder) {
        try {
            List<Path> files = FILES.stream()
                    .map(name -> new Path(folder, name))
                    .filter(file -> WeightFiles.exist(storage, file))
                    .toList();
            MessageDigest digest = DigestUtils.getSha256Digest();
            files.forEach(file -> add(storage, file, digest));
            return files.isEmpty()
                    ? Optional.empty()
                    : Optional.of(HexFormat.of().formatHex(digest.digest(), 0, 16));
        } catch (RunException e) {
            return Optional.empty();
        }
    }

    private static void add(Storage storage, Path file, MessageDigest digest) {
        try (WeightFiles weights = WeightFiles.open(storage, file)) {
            for (String tensor : sample(weights)) {
                ByteBuffer bytes = ByteBuffer.allocate(
                        (int) Math.min(BYTES, weights.storedSpec(tensor).bytes()));
                weights.readBytes(tensor, 0, bytes);
                digest.update(bytes.array());
            }
        }
    }

    /** A fine-tune may change only some kinds of tensor, or only the last layers. */
    private static List<String> sample(WeightFiles weights) {
        return weights.names().stream()
                .sorted(Comparator.comparingInt(String::length))
                .collect(Collectors.groupingBy(name -> name.replaceAll("\\d+", ""), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(kind -> Stream.of(0, kind.size() / 2, kind.size() - 1)
                        .distinct()
                        .map(kind::get))
                .toList();
    }
}
