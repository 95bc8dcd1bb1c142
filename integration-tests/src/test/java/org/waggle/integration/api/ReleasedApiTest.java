package org.waggle.integration.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.JApiChangeStatus;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.spi.Component;

/** Checks with japicmp that code written for the last release still compiles and links. */
@Tag("slow")
class ReleasedApiTest {
    private static final Path RELEASED = Path.of("../config/released-api.txt");

    /** The promised packages, and the other types that users' components need. */
    private static final List<String> API = List.of(
            "org.waggle.common.spi",
            "org.waggle.common.data",
            "org.waggle.common.failure",
            "org.waggle.ml",
            "org.waggle.common.architecture",
            "org.waggle.common.storage.SerializableStorage",
            "org.waggle.common.storage.Storage",
            "org.waggle.common.episode.Chats",
            "org.waggle.explore.environment.StepSimulator",
            "org.waggle.explore.environment.Simulator",
            "org.waggle.explore.nap.BlackBox",
            "org.waggle.flow.image.Image",
            "org.waggle.flow.reward.ImageReward",
            "org.waggle.flow.reward.DifferentiableReward");

    private static final Pattern API_FILES =
            Pattern.compile(".*/(%s)[/$.].*".formatted(String.join("|", API).replace('.', '/')));

    private static final ClassFileImporter IMPORTER = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> location.matches(API_FILES));

    private static final JavaClasses CURRENT = IMPORTER.importPackages("org.waggle");

    @BeforeAll
    static void recordAReleaseOnRequest() throws IOException {
        String release = System.getProperty("waggle.release");
        if (release != null) {
            try (JarFile jar = new JarFile(release)) {
                Files.writeString(RELEASED, listing(IMPORTER.importJar(jar)).text());
            }
        }
    }

    @Test
    void nothingReleasedIsChangedOrRemoved() throws IOException {
        assertThat(breaks(compare(released(), listing(CURRENT)))).isEmpty();
    }

    @Test
    void releasedExtensionPointsGainNoMethods() throws IOException {
        Stream<String> added = compare(released(), listing(CURRENT)).stream()
                .filter(type -> type.getChangeStatus() == JApiChangeStatus.MODIFIED && isExtensionPoint(type))
                .flatMap(type -> type.getMethods().stream()
                        .filter(method -> method.getChangeStatus() == JApiChangeStatus.NEW)
                        .map(method -> type.getFullyQualifiedName() + "." + method.getName()));
        assertThat(added).as("methods that belong in a mix-in interface").isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        comparesPairs 1           | comparesPair 1            | Objective.comparesPairs: METHOD_REMOVED
        comparesPairs 1           | comparesPairs 401         | Objective.comparesPairs: METHOD_NOW_ABSTRACT
        maxSamples 1 ()I          | maxSamples 1 ()J          | Sampler.maxSamples: METHOD_RETURN_TYPE_CHANGED
        <init> 1 (J)V             | <init> 1 (JI)V            | Seed.<init>: CONSTRUCTOR_REMOVED
        org.waggle.ml.PolicyModel | org.waggle.ml.OtherModel  | PolicyModel: CLASS_REMOVED
        """)
    void aBreakIsReported(String before, String after, String report) throws IOException {
        ApiListing broken = new ApiListing(released().text().replace(before, after));
        assertThat(breaks(compare(released(), broken))).anyMatch(line -> line.endsWith(report));
    }

    private static boolean isExtensionPoint(JApiClass compared) {
        JavaClass type = CURRENT.get(compared.getFullyQualifiedName());
        return type.isInterface() && type.isAssignableTo(Component.class);
    }

    private static ApiListing released() throws IOException {
        return new ApiListing(Files.readString(RELEASED));
    }

    private static ApiListing listing(JavaClasses classes) throws IOException {
        List<URL> files = new ArrayList<>();
        for (JavaClass type : classes) {
            files.add(type.getSource().orElseThrow().getUri().toURL());
        }
        return ApiListing.of(files);
    }

    private static List<JApiClass> compare(ApiListing before, ApiListing after) throws IOException {
        return new JarArchiveComparator(new JarArchiveComparatorOptions())
                .compare(
                        new JApiCmpArchive(before.toJar(), "1", "before"),
                        new JApiCmpArchive(after.toJar(), "2", "after"));
    }

    private static List<String> breaks(List<JApiClass> classes) {
        List<String> found = new ArrayList<>();
        for (JApiClass type : classes) {
            String name = type.getFullyQualifiedName();
            found.addAll(breaks(name, type));
            found.addAll(breaks(name, type.getSuperclass()));
            type.getInterfaces().forEach(supertype -> found.addAll(breaks(name, supertype)));
            type.getConstructors().forEach(constructor -> found.addAll(breaks(name + ".<init>", constructor)));
            type.getMethods().forEach(method -> found.addAll(breaks(name + "." + method.getName(), method)));
            type.getFields().forEach(field -> found.addAll(breaks(name + "." + field.getName(), field)));
        }
        return found;
    }

    private static List<String> breaks(String name, JApiCompatibility element) {
        return element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> name + ": " + change.getType())
                .toList();
    }
}
