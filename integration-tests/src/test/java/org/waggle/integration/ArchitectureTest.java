package org.waggle.integration;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.GeneralCodingRules.NO_CLASSES_SHOULD_ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.spi.Plugin;

@Tag("slow")
class ArchitectureTest {
    private static final Path ROOT = Path.of("..");

    /** All other packages of ours belong to plugins. */
    private static final String[] CORE = {"org.waggle.common..", "org.waggle.executor..", "org.waggle.driver.."};

    private static final JavaClasses PRODUCTION = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("org.waggle");

    @Test
    void theRulesSeeEverySourceFile() throws IOException {
        // Only the build for Spark 3.5 compiles that one.
        assertThat(sources().keySet())
                .filteredOn(name -> !PRODUCTION.contain(name))
                .containsExactly("org.waggle.driver.spark.access.JavaxOwnerFilter");
    }

    /** ServiceLoader passes over a file whose interface has moved, without an error. */
    @Test
    void everyServiceFileIsNamedAfterAType() throws IOException {
        List<String> services = new ArrayList<>();
        for (Path module : modules()) {
            Path folder = module.resolveSibling("resources/META-INF/services");
            if (Files.isDirectory(folder)) {
                try (Stream<Path> files = Files.list(folder)) {
                    files.forEach(file -> services.add(file.getFileName().toString()));
                }
            }
        }

        assertThat(services)
                .filteredOn(name -> name.startsWith("org.waggle."))
                .isNotEmpty()
                .allMatch(PRODUCTION::contain);
    }

    @ParameterizedTest
    @CsvSource({
        "driver, cli table run report train dataset spark observe",
        "executor, swarm score rollout learn call model prompt engine text host"
    })
    void eachLayerUsesOnlyTheLayersBelowIt(String module, String topDown) {
        String[] layers = Stream.of(topDown.split(" "))
                .map(layer -> "org.waggle.%s.%s..".formatted(module, layer))
                .toArray(String[]::new);
        classes()
                .that()
                .resideInAPackage("org.waggle.%s.*..".formatted(module))
                .should()
                .resideInAnyPackage(layers)
                .check(PRODUCTION);
        for (int layer = 1; layer < layers.length; layer++) {
            noClasses()
                    .that()
                    .resideInAPackage(layers[layer])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Arrays.copyOf(layers, layer))
                    .check(PRODUCTION);
        }
    }

    @Test
    void pluginsUseExactlyTheListedExecutorTypes() throws IOException {
        String prefix = "org.waggle.executor.";
        Stream<String> listed = Files.readAllLines(ROOT.resolve("config/plugin-api.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"));
        Set<String> used = PRODUCTION.that(resideOutsideOfPackages(CORE)).stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .map(dependency ->
                        dependency.getTargetClass().getBaseComponentType().getName())
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()).replaceFirst("\\$.*", ""))
                .collect(Collectors.toSet());
        assertThat(used)
                .as("executor types that plugins use, against config/plugin-api.txt")
                .containsExactlyInAnyOrderElementsOf(listed.toList());
    }

    @Test
    void theCoreKnowsNoPlugin() {
        noClasses()
                .that()
                .resideInAnyPackage(CORE)
                .should()
                .dependOnClassesThat(resideInAPackage("org.waggle..").and(resideOutsideOfPackages(CORE)))
                .check(PRODUCTION);
    }

    /** A swarm joins the loop by its components alone; the command line prints its keys. */
    @Test
    void onlyTheSwarmKnowsTheSwarm() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..swarm..", "org.waggle.driver.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.waggle..swarm..")
                .check(PRODUCTION);
    }

    @Test
    void dependenciesPointFromDriverToExecutorToCommon() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("driver")
                .definedBy("org.waggle.driver..")
                .layer("executor")
                .definedBy("org.waggle.executor..")
                .layer("common")
                .definedBy("org.waggle.common..")
                .whereLayer("driver")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("executor")
                .mayOnlyBeAccessedByLayers("driver")
                .check(PRODUCTION);
    }

    @Test
    void onlyTheDriverAndItsPluginsKnowSpark() {
        onlyIn(
                "org.apache.spark..",
                "org.waggle.driver..",
                "org.waggle.ml..",
                "org.waggle.curation..",
                "org.waggle.service..");
    }

    @Test
    void onlyEngineAndTokenizerKnowTensors() {
        onlyIn("ai.djl..", "org.waggle.executor.engine..", "org.waggle.executor.text.tokenizer..");
    }

    @Test
    void onlyTheCodecsAndTheDriverKnowArrow() {
        onlyIn("org.apache.arrow..", "org.waggle.common.arrow..", "org.waggle.driver..");
    }

    @Test
    void theVocabularyDependsOnTheJdkOnly() {
        classes()
                .that()
                .resideInAPackage("org.waggle.common.data..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..", "org.jspecify..", "org.waggle.common.data..", "org.waggle.common.failure..")
                .check(PRODUCTION);
    }

    @Test
    void packagesAreFreeOfCycles() {
        slices().matching("org.waggle.(*.*)..").should().beFreeOfCycles().check(PRODUCTION);
        // A plugin's top package has both shared types and the class that registers its subpackages.
        slices().matching("org.waggle.(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(assignableTo(Plugin.class), alwaysTrue())
                .check(PRODUCTION);
    }

    @Test
    void onlyTheCommandLineWritesToTheTerminal() {
        NO_CLASSES_SHOULD_ACCESS_STANDARD_STREAMS.check(PRODUCTION.that(not(resideInAPackage("org.waggle.*.cli.."))));
    }

    @Test
    void ownRddsLogLikeThoseOfSpark() {
        classes()
                .that()
                .areAssignableTo("org.apache.spark.rdd.RDD")
                .should()
                .beAssignableTo("org.waggle.driver.spark.CustomRdd")
                .check(PRODUCTION);
    }

    @Test
    void everyDrawHasAName() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .areAssignableTo("java.util.Random")
                .orShould()
                .callMethod(Math.class, "random")
                .check(PRODUCTION);
    }

    @Test
    void everyPackageIsNullMarked() {
        Set<String> unmarked = PRODUCTION.stream()
                .map(JavaClass::getPackage)
                .filter(candidate -> !candidate.isAnnotatedWith(NullMarked.class))
                .map(candidate -> candidate.getName())
                .collect(Collectors.toSet());
        assertThat(unmarked).isEmpty();
    }

    private static void onlyIn(String library, String... packages) {
        noClasses()
                .that()
                .resideOutsideOfPackages(packages)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .check(PRODUCTION);
    }

    /** Returns the main source files of all modules, by class name. */
    private static Map<String, Path> sources() throws IOException {
        Map<String, Path> sources = new TreeMap<>();
        for (Path module : modules()) {
            try (Stream<Path> files = Files.walk(module)) {
                files.filter(file -> file.toString().endsWith(".java"))
                        .forEach(file -> sources.put(
                                module.relativize(file)
                                        .toString()
                                        .replace(".java", "")
                                        .replace('/', '.'),
                                file));
            }
        }
        return sources;
    }

    /** Returns the folder of the main Java sources of each module. */
    private static List<Path> modules() throws IOException {
        try (Stream<Path> core = Files.list(ROOT);
                Stream<Path> plugins = Files.list(ROOT.resolve("plugins"))) {
            return Stream.concat(core, plugins)
                    .map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }
}
