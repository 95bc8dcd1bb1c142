package kernels;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Builds the CPU kernels: {@code java Build.java SOURCES OBJECTS LIBRARY [FLAG...]}. It compiles only what has changed
 * since it last filled the folder OBJECTS. Where it cannot build, it prints a notice and succeeds without a library.
 */
public final class Build {
    /** Contraction would let each compiler fuse other operations. The library needs no C++ runtime. */
    private static final List<String> FLAGS = words("-std=c++23 -O2 -ffp-contract=off -fno-math-errno"
            + " -fno-strict-aliasing -fPIC -fvisibility=hidden -fno-exceptions -fno-rtti -fasynchronous-unwind-tables");

    /** The flags of each instruction set but the portable one, by CPU architecture. register.cpp chooses among them. */
    private static final Map<String, Map<String, String>> SETS = Map.of(
            "amd64",
            Map.of(
                    "avx2", "-DWAGGLE_AVX2 -mavx2 -mfma -mf16c -mtune=skylake",
                    "avx512", "-DWAGGLE_AVX512 -mavx512f -mavx512vl -mavx512dq -mavx512bw -mfma -mtune=skylake-avx512"),
            "aarch64",
            Map.of("neon", "-DWAGGLE_NEON"));

    private record Compiler(List<String> command, String version) {}

    private record Unit(String name, Path source, String flags) {}

    private record Result(int code, String output) {}

    private Build() {}

    /** Exits with 1 if the compiler fails. */
    public static void main(String[] arguments) throws IOException {
        if (arguments.length < 3) {
            fail("Missing value: the usage is java Build.java SOURCES OBJECTS LIBRARY [FLAG...]");
        }
        Path sources = Path.of(arguments[0]);
        if (!Files.isDirectory(sources)) {
            fail("Invalid SOURCES: %s (must be the folder of kernels.cpp)".formatted(sources));
        }
        Path library = Path.of(arguments[2]).toAbsolutePath();
        boolean isLinux = System.getProperty("os.name").equals("Linux");
        Optional<Compiler> compiler = isLinux ? findCompiler() : Optional.empty();
        if (compiler.isEmpty()) {
            Files.deleteIfExists(library);
            // The launcher looks for this text in its log, to build again once there is a compiler.
            String reason = isLinux ? "there is no C++ compiler (install g++ or set CXX)" : "they need Linux";
            System.err.println("Building without the CPU kernels: " + reason);
            return;
        }
        List<String> extra = List.of(arguments).subList(3, arguments.length);
        build(compiler.get(), sources, Path.of(arguments[1]), library, extra);
    }

    /** Looks where {@code waggle install-gpu} does. */
    private static Optional<Compiler> findCompiler() {
        String chosen = System.getenv().getOrDefault("CXX", "").strip();
        for (String name : chosen.isEmpty() ? List.of("g++", "c++", "clang++") : List.of(chosen)) {
            Result version = run(join(words(name), List.of("--version")));
            if (version.code() == 0) {
                return Optional.of(new Compiler(words(name), version.output()));
            }
        }
        if (!chosen.isEmpty()) {
            fail("Invalid CXX: %s (must be a C++ compiler)".formatted(chosen));
        }
        return Optional.empty();
    }

    private static void build(Compiler compiler, Path sources, Path objects, Path library, List<String> extra)
            throws IOException {
        Files.createDirectories(objects);
        Files.createDirectories(library.getParent());
        StringBuilder shared = new StringBuilder(compiler.version());
        for (Path header : files(sources, ".h")) {
            shared.append(Files.readString(header));
        }
        Path jni = Path.of(System.getProperty("java.home"), "include");
        List<String> includes = List.of("-I" + jni, "-I" + jni.resolve("linux"));
        List<String> command = join(join(compiler.command(), FLAGS), join(includes, extra));
        List<String> compiled = units(sources).parallelStream()
                .map(unit -> compile(command, unit, objects, shared.toString()))
                .toList();
        Path linked = objects.resolve("linked.so");
        // libtorch keeps pointers to the operators, so the library must stay when Java unloads its class loader.
        List<String> link = join(command, List.of("-shared", "-Wl,--as-needed,-z,nodelete", "-o", linked.toString()));
        require(run(join(join(link, compiled), List.of("-ldl", "-lm"))), "link");
        // A newer file would make Maven pack the jar again, and then compile every module that depends on it.
        if (!Files.exists(library) || Files.mismatch(linked, library) >= 0) {
            Files.copy(linked, library, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    /** Returns kernels.cpp for each instruction set, and each other source once. */
    private static List<Unit> units(Path sources) throws IOException {
        Path kernels = sources.resolve("kernels.cpp");
        List<Unit> units = new ArrayList<>(List.of(new Unit("portable", kernels, "-DWAGGLE_PORTABLE")));
        SETS.getOrDefault(System.getProperty("os.arch"), Map.of())
                .forEach((name, flags) -> units.add(new Unit(name, kernels, flags)));
        for (Path source : files(sources, ".cpp")) {
            if (!source.equals(kernels)) {
                units.add(new Unit(source.getFileName().toString(), source, ""));
            }
        }
        // The order of a Map.of differs between runs, and would change the library's bytes.
        units.sort(Comparator.comparing(Unit::name));
        return units;
    }

    /** Returns the object file. A stamp beside it has a hash of all that went into it. */
    private static String compile(List<String> compiler, Unit unit, Path objects, String shared) {
        Path object = objects.resolve(unit.name() + ".o");
        Path stamp = objects.resolve(unit.name() + ".stamp");
        List<String> command = join(compiler, words(unit.flags()));
        try {
            String inputs = command + shared + Files.readString(unit.source());
            String hash = UUID.nameUUIDFromBytes(inputs.getBytes(StandardCharsets.UTF_8))
                    .toString();
            if (!Files.exists(object) || !Files.exists(stamp) || !hash.equals(Files.readString(stamp))) {
                Files.deleteIfExists(stamp);
                List<String> files = List.of("-c", unit.source().toString(), "-o", object.toString());
                require(run(join(command, files)), "compile");
                Files.writeString(stamp, hash);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return object.toString();
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    private static Result run(List<String> command) {
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.onExit().join().exitValue(), output);
        } catch (IOException e) {
            return new Result(-1, e.getMessage() + "\n");
        }
    }

    private static void require(Result result, String step) {
        System.err.print(result.output());
        if (result.code() != 0) {
            fail(("Cannot %s the CPU kernels: see the messages above (set CXX to a compiler for C++23, or build"
                            + " without them with -Dwaggle.kernels.skip)")
                    .formatted(step));
        }
    }

    private static void fail(String message) {
        System.err.println(message);
        ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
        System.exit(1);
    }

    private static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\\s+"));
    }

    private static List<String> join(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
