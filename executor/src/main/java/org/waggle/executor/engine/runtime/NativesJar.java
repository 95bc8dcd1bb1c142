package org.waggle.executor.engine.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.runtime.LibtorchSource.Machine;

/**
 * A jar on the class path that declares libtorch's native libraries.
 *
 * @param place its file name
 * @param version such as {@code 2.7.1}
 * @param flavor {@code cpu}, or {@code cu128} for CUDA 12.8
 * @param platform such as {@code linux-x86_64}
 * @param isEmpty whether it is only a placeholder that makes DJL download the libraries
 */
record NativesJar(String place, String version, String flavor, String platform, boolean isEmpty) {
    private static final String ENTRY = "native/lib/pytorch.properties";
    private static final String CUDA = "cu";

    /** Returns the libtorch jars in class path order. */
    static List<NativesJar> on(ClassLoader classes) {
        try {
            return Collections.list(classes.getResources(ENTRY)).stream()
                    .map(NativesJar::of)
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the compatible jar that DJL would pick: the newest CUDA first, then the newest version. */
    static Optional<NativesJar> chosen(List<NativesJar> jars, Machine machine) {
        return jars.stream()
                .filter(jar -> !jar.isEmpty && jar.platform.equals(machine.platform()) && jar.runsOn(machine.flavor()))
                .max(Comparator.comparing(NativesJar::flavor).thenComparing(NativesJar::version));
    }

    /** Returns why this jar cannot be used, or the empty string if it can. */
    String findError(String wanted, Machine machine) {
        if (isEmpty) {
            return "is a download placeholder without libraries";
        }
        if (!platform.equals(machine.platform())) {
            return "is for %s".formatted(platform);
        }
        if (!LibtorchSource.isVersion(version, wanted)) {
            return "is version %s".formatted(version);
        }
        if (!LibtorchSource.isBound(machine, flavor)) {
            return "is of flavour %s, which Waggle has no binding for".formatted(flavor);
        }
        if (runsOn(machine.flavor())) {
            return "";
        }
        return machine.flavor().startsWith(CUDA)
                ? "is for %s, and this machine has %s".formatted(flavor, machine.flavor())
                : "is for CUDA, which this machine lacks";
    }

    /**
     * Returns whether this build runs on a machine of the given flavor. A CUDA build needs its own CUDA version or a
     * newer one. Since CUDA 10, flavors like {@code cu128} sort as strings.
     */
    private boolean runsOn(String machine) {
        return !flavor.startsWith(CUDA) || (machine.startsWith(CUDA) && flavor.compareTo(machine) <= 0);
    }

    private static NativesJar of(URL url) {
        Properties properties = properties(url);
        return new NativesJar(
                place(url),
                properties.getProperty("version", ""),
                properties.getProperty("flavor", "cpu"),
                properties.getProperty("classifier", ""),
                properties.getProperty("placeholder") != null);
    }

    static Properties properties(URL url) {
        Properties properties = new Properties();
        try (InputStream in = url.openStream()) {
            properties.load(in);
        } catch (IOException e) {
            throw new RunException(FailureKind.RESOURCE, "Cannot read %s: %s".formatted(url, e.getMessage()), e);
        }
        return properties;
    }

    /** Returns the jar's file name from a URL like {@code jar:file:/…/natives.jar!/native/…}. */
    private static String place(URL url) {
        String text = url.toString();
        int end = text.indexOf('!');
        String jar = end < 0 ? text : text.substring(0, end);
        return jar.substring(jar.lastIndexOf('/') + 1);
    }
}
