package org.waggle.executor.engine.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The instructions of a CPU that decide how Waggle multiplies matrices.
 *
 * @param flags the feature flags that Linux lists; empty on other systems, whose libtorch has no oneDNN
 * @param isaLimit the newest instruction set that the user lets oneDNN use, in capitals; empty for no limit
 */
record CpuFeatures(Set<String> flags, String isaLimit) {
    private static final Path CPUINFO = Path.of("/proc/cpuinfo");

    /** The line is named {@code flags} on x86 and {@code Features} on Arm. */
    private static final Pattern FLAGS = Pattern.compile("(?m)^(?:flags|Features)[ \\t]*:(.*)$");

    private static final String AMX = "amx_bf16";
    private static final Set<String> BFLOAT16_FLAGS = Set.of("avx512_bf16", AMX, "bf16");

    /** oneDNN's variables, by precedence. */
    private static final List<String> LIMIT_VARIABLES = List.of("ONEDNN_MAX_CPU_ISA", "DNNL_MAX_CPU_ISA");

    private static final Set<String> LIMITS_WITHOUT_BFLOAT16 =
            Set.of("SSE41", "AVX", "AVX2", "AVX2_VNNI", "AVX2_VNNI_2", "AVX512_CORE", "AVX512_CORE_VNNI");

    /** Returns the features of this machine, under the limit of this process. */
    static CpuFeatures here() {
        try {
            return of(Files.exists(CPUINFO) ? Files.readString(CPUINFO) : "", System.getenv());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the text of {@code /proc/cpuinfo} and the environment variables. */
    static CpuFeatures of(String cpuinfo, Map<String, String> variables) {
        Matcher line = FLAGS.matcher(cpuinfo);
        List<String> flags = line.find() ? List.of(line.group(1).strip().split("\\s+")) : List.of();
        String limit = LIMIT_VARIABLES.stream()
                .map(name -> variables.getOrDefault(name, ""))
                .filter(value -> !value.isEmpty())
                .findFirst()
                .orElse("");
        return new CpuFeatures(Set.copyOf(flags), limit.toUpperCase(Locale.ROOT));
    }

    /**
     * Returns whether oneDNN can use instructions that multiply bfloat16. It also accepts that dtype on any CPU with
     * AVX-512, but emulates it there, which is slower than float32 (docs/internals/decisions/numerics.md).
     */
    boolean multipliesBfloat16() {
        return BFLOAT16_FLAGS.stream().anyMatch(flags::contains) && !LIMITS_WITHOUT_BFLOAT16.contains(isaLimit);
    }

    /** Returns whether the CPU has Intel's matrix instructions. */
    boolean hasAmx() {
        return flags.contains(AMX);
    }
}
