package org.waggle.executor.engine.runtime;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;

/**
 * The location that this JVM would load libtorch from. It is validated before DJL starts, because DJL attempts a
 * download if the library is missing or has the wrong version.
 *
 * @param version such as {@code 2.7.1}
 * @param flavor {@code cpu}, or {@code cu128} for CUDA 12.8
 * @param place jar or folder
 */
record LibtorchSource(String version, String flavor, String place) {
    /**
     * The environment variable that names a folder with {@code libtorch.so}, on a shared path or in a container image.
     * The folder takes precedence over jars.
     */
    static final String FOLDER = "PYTORCH_LIBRARY_PATH";

    /**
     * The environment variable that overrides the version that DJL looks for. PyTorch's container images set it to
     * their own version.
     */
    static final String VERSION = "PYTORCH_VERSION";

    /** The environment variable that selects DJL's JNI binding when libtorch is loaded from a folder. */
    static final String FLAVOR = "PYTORCH_FLAVOR";

    private static final String JNI_ENTRY = "jnilib/pytorch.properties";
    private static final String JNI_LIBRARY = System.mapLibraryName("djl_torch");
    private static final String CPU = "cpu";
    private static final String CUDA = "cu";

    /** Matches a libtorch version string, such as {@code 2.7.1+cu126}. */
    private static final Pattern VERSION_NUMBER = Pattern.compile("\\d+\\.\\d+\\.[\\w.+]+");

    /**
     * The properties of a machine that determine which libtorch is loaded.
     *
     * @param variables environment variables, and the system properties that DJL accepts in their place
     * @param classes class path
     * @param platform DJL's platform name, such as {@code linux-x86_64}
     * @param flavor {@code cpu}, or the newest flavor that its GPUs and CUDA runtime support, such as {@code cu128}
     * @param hasDriver whether it has NVIDIA's driver
     */
    record Machine(
            Map<String, String> variables, ClassLoader classes, String platform, String flavor, boolean hasDriver) {}

    /**
     * Finds the libtorch to load on a machine.
     *
     * @throws RunException if there is no compatible libtorch, or a variable would make DJL load another
     */
    static LibtorchSource on(Machine machine) {
        String wanted = requiredVersion(machine.classes());
        String folder = machine.variables().getOrDefault(FOLDER, "");
        return folder.isEmpty() ? inJar(wanted, machine) : inFolder(folder, wanted, machine);
    }

    /** Returns whether the user has chosen a libtorch, by the variable or by a jar for CUDA. Otherwise Waggle may. */
    static boolean isChosen(Machine machine) {
        return machine.variables().containsKey(FOLDER)
                || NativesJar.chosen(NativesJar.on(machine.classes()), machine)
                        .filter(jar -> jar.flavor().startsWith(CUDA))
                        .isPresent();
    }

    boolean isCuda() {
        return flavor.startsWith(CUDA);
    }

    private static LibtorchSource inJar(String wanted, Machine machine) {
        List<NativesJar> jars = NativesJar.on(machine.classes());
        Optional<NativesJar> chosen = NativesJar.chosen(jars, machine)
                .filter(jar -> jar.findError(wanted, machine).isEmpty());
        if (chosen.isPresent()) {
            String version = machine.variables().getOrDefault(VERSION, "");
            if (!wanted.startsWith(version)) {
                throw overruled(VERSION, version, wanted, wanted);
            }
            return new LibtorchSource(
                    wanted, chosen.get().flavor(), chosen.get().place());
        }
        String refused = jars.stream()
                .filter(jar -> !jar.findError(wanted, machine).isEmpty())
                .map(jar -> "%s %s".formatted(jar.place(), jar.findError(wanted, machine)))
                .collect(Collectors.joining("; "));
        throw failure(
                refused.isEmpty() ? "none on the class path, and no " + FOLDER : refused, wanted, machine.platform());
    }

    private static LibtorchSource inFolder(String named, String wanted, Machine machine) {
        Path folder = withLibrary(named)
                .orElseThrow(() -> failure(
                        "%s=%s has no %s".formatted(FOLDER, named, System.mapLibraryName("torch")),
                        wanted,
                        machine.platform()));
        String version = versionBeside(folder, wanted);
        if (!isVersion(version, wanted)) {
            throw failure("%s=%s is version %s".formatted(FOLDER, named, version), wanted, machine.platform());
        }
        boolean cuda = Files.isRegularFile(folder.resolve(System.mapLibraryName("torch_cuda")));
        // Without an NVIDIA driver, a CUDA build runs on the CPU, through the CPU binding.
        String flavor = cuda && machine.hasDriver() ? cudaFlavor(machine) : CPU;
        checkBinding(folder, wanted, flavor, machine);
        return new LibtorchSource(wanted, flavor, folder.toString());
    }

    /** Returns the first folder that has libtorch. Like DJL, accepts a list of folders, or the library file itself. */
    private static Optional<Path> withLibrary(String named) {
        String library = System.mapLibraryName("torch");
        return Stream.of(named.split(File.pathSeparator))
                .map(Path::of)
                .map(path -> path.endsWith(library) ? path.toAbsolutePath().resolveSibling("") : path)
                .filter(path -> Files.isRegularFile(path.resolve(library)))
                .findFirst();
    }

    /** Checks that the environment variables select an available JNI binding, unless the folder has its own. */
    private static void checkBinding(Path folder, String wanted, String flavor, Machine machine) {
        String jni = jniVersion(machine.classes());
        String api = jni.substring(jni.lastIndexOf('-') + 1);
        if (Files.exists(folder.resolve(JNI_LIBRARY)) || Files.exists(folder.resolve(api + "-" + JNI_LIBRARY))) {
            return;
        }
        String version = machine.variables().getOrDefault(VERSION, "");
        if (!version.isEmpty() && !version.equals(wanted)) {
            throw overruled(VERSION, version, wanted, wanted);
        }
        String requested = machine.variables().getOrDefault(FLAVOR, flavor);
        if (!isBound(machine, requested)) {
            throw overruled(FLAVOR, requested, flavor, wanted);
        }
    }

    /** Reads the version from the file that PyTorch's archives and packages put next to the library folder. */
    private static String versionBeside(Path folder, String otherwise) {
        return Stream.of("build-version", "version.py")
                .map(name -> text(folder.toAbsolutePath().resolveSibling(name)))
                .flatMap(text -> VERSION_NUMBER.matcher(text).results())
                .map(MatchResult::group)
                .findFirst()
                .orElse(otherwise);
    }

    private static String text(Path file) {
        try {
            return Files.isRegularFile(file) ? Files.readString(file) : "";
        } catch (IOException e) {
            return "";
        }
    }

    static boolean isVersion(String version, String wanted) {
        return version.startsWith(wanted)
                && (version.length() == wanted.length() || !Character.isDigit(version.charAt(wanted.length())));
    }

    /** Returns whether DJL has a JNI binding for a libtorch flavor, such as {@code cpu} or {@code cu128}. */
    static boolean isBound(Machine machine, String flavor) {
        String binding = "jnilib/%s/%s/%s".formatted(machine.platform(), flavor, JNI_LIBRARY);
        return machine.classes().getResource(binding) != null;
    }

    /** Returns the CUDA flavor that has a JNI binding; each DJL version has only one. */
    private static String cudaFlavor(Machine machine) {
        return List.of("cu128", "cu126", "cu124").stream()
                .filter(flavor -> isBound(machine, flavor))
                .findFirst()
                .orElse("cu128");
    }

    /**
     * Returns the libtorch version that the JNI binding was built for. For example, binding version
     * {@code 2.7.1-0.35.1} requires libtorch 2.7.1.
     */
    static String requiredVersion(ClassLoader classes) {
        String version = jniVersion(classes);
        return version.isEmpty() ? "of any version" : version.substring(0, version.indexOf('-'));
    }

    private static String jniVersion(ClassLoader classes) {
        URL url = classes.getResource(JNI_ENTRY);
        return url == null ? "" : NativesJar.properties(url).getProperty("jni_version", "");
    }

    private static RunException overruled(String variable, String value, String right, String wanted) {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot load libtorch %2$s: %1$s is '%3$s', and DJL would look for that build (unset it, or set it to %4$s; for executors %5$s=%4$s)"
                        .formatted(variable, wanted, value, right, Term.CONF.of("spark.executorEnv." + variable)));
    }

    private static RunException failure(String found, String wanted, String platform) {
        return new RunException(
                FailureKind.RESOURCE,
                "Cannot load libtorch %s: %s (%s)".formatted(wanted, found, remedy(wanted, platform)));
    }

    /** Returns installation advice for error messages. */
    static String remedy(String version, String platform) {
        return "add pytorch-native-cpu-%1$s-%2$s.jar to the driver and executors with %4$s or in Spark's jars folder; or set %3$s to a libtorch folder, such as torch/lib of the PyTorch package, which also supports GPUs; for executors use %5$s=…"
                .formatted(version, platform, FOLDER, Term.JARS.of(), Term.CONF.of("spark.executorEnv." + FOLDER));
    }
}
