package org.waggle.executor.engine;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.architecture.RopeScaling;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.data.Precision;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.architecture.LlamaVariant;
import org.waggle.executor.model.architecture.OptionalParameter;

/** Measures what forward passes keep, in a separate process so that other tests do not affect its memory. */
final class GradientPassProcess {
    /** The sequence length in tokens. */
    static final int LENGTH = 128;

    private static final long KIBIBYTE = 1 << 10;

    private static final int FEW = 4;
    private static final int MANY = 20;

    /** Tokens that a measurement is of. */
    static final long TOKENS = (MANY - FEW) * (LENGTH - 1L);

    record Case(TextShape shape, Precision precision, Activations activations) implements Serializable {}

    private GradientPassProcess() {}

    static LlamaConfig config(boolean headNorms, int layers) {
        Set<OptionalParameter> optional = headNorms ? Set.of(OptionalParameter.HEAD_NORMS) : Set.of();
        RotaryEmbedding rotary = new RotaryEmbedding(10000, new RopeScaling.None());
        return new LlamaConfig(
                64, 256, 704, layers, 8, 2, 32, LENGTH, rotary, 1e-5, true, optional, LlamaVariant.llama(layers, 32));
    }

    /** Returns the resident bytes that {@link #TOKENS} more tokens add between the forward and backward pass. */
    static long[] growth(Case... cases) throws IOException {
        ProcessBuilder process = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms192m",
                "-Xmx192m",
                "-XX:+AlwaysPreTouch",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                GradientPassProcess.class.getName());
        // Return freed memory to the operating system immediately.
        process.environment().put("MALLOC_MMAP_THRESHOLD_", "65536");
        process.redirectError(ProcessBuilder.Redirect.DISCARD);
        Process started = process.start();
        try (ObjectOutputStream input = new ObjectOutputStream(started.getOutputStream())) {
            input.writeObject(cases);
        }
        try (BufferedReader output = started.inputReader()) {
            return output.lines().limit(cases.length).mapToLong(Long::parseLong).toArray();
        }
    }

    /** Prints the growth of each case on the standard input. */
    public static void main(String[] arguments) throws IOException, ClassNotFoundException {
        for (Case next : (Case[]) new ObjectInputStream(System.in).readObject()) {
            ByteBuffer zeros = ByteBuffer.allocate(
                    (int) next.shape().layout().size() * next.precision().bytes());
            ComputeSettings settings =
                    new ComputeSettings(OptionalInt.empty(), 1, 1, LENGTH, next.activations(), next.precision());
            try (Policy policy = next.shape().open(settings, sink -> sink.fill(0, zeros));
                    GradientAccumulator gradient = policy.accumulator()) {
                // The first pass also loads kernels.
                betweenPasses(gradient, 1);
                long few = betweenPasses(gradient, FEW);
                System.out.println(betweenPasses(gradient, MANY) - few);
            }
        }
    }

    private static long betweenPasses(GradientAccumulator gradient, int sequences) {
        AtomicLong bytes = new AtomicLong();
        gradient.add(batch(sequences), 1, scores -> {
            bytes.set(resident());
            return new TokenDerivatives(scores.logp(), scores.entropy());
        });
        return bytes.get();
    }

    private static TokenBatch batch(int sequences) {
        List<int[]> all =
                Stream.generate(() -> new int[LENGTH]).limit(sequences).toList();
        return TokenBatch.of(
                all, IntStream.generate(() -> LENGTH - 1).limit(sequences).toArray());
    }

    /** Excludes mapped files: the kernel may evict pages of libtorch between two readings. */
    private static long resident() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status")).stream()
                    .filter(line -> line.startsWith("RssAnon:"))
                    .mapToLong(line -> KIBIBYTE * Long.parseLong(line.replaceAll("\\D", "")))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
