package org.waggle.driver.cli.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.spark.files.ClusterLibraries;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.train.context.RunCode;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.PythonComponent;
import org.waggle.executor.call.python.PythonImports;
import org.waggle.executor.call.python.WorkerProgram;

/** Checks what a training or job recipe needs on executors: files, native libraries and Python packages. */
record RecipeRequirements(JavaSparkContext spark, Record recipe) {
    private static final String FILES = "files";
    private static final String PYTHON = "python";

    /**
     * Sends the recipe's files and models to the executors and checks them, as a run does, but collects all failures.
     * Call this before running the probes on executors.
     */
    List<Finding> files() {
        List<Finding> failures = new ArrayList<>();
        for (Declared declared : Resources.of(recipe)) {
            try {
                new ClusterResources(spark).prepare(recipe, other -> other.key().equals(declared.key()));
            } catch (RunException e) {
                failures.add(Finding.failed(FILES, "cluster", Probe.reason(e), ""));
            }
        }
        return failures.isEmpty()
                ? List.of(Finding.ok(FILES, "cluster", "executors have the recipe's models and code"))
                : failures.stream().distinct().toList();
    }

    Stream<Probe> probes() {
        Stream<Probe> libraries =
                new ClusterLibraries(spark).of(recipe).stream().map(LibraryProbe::new);
        return Stream.concat(
                libraries,
                Components.find(recipe, PythonComponent.class).stream()
                        .distinct()
                        .map(this::imports));
    }

    private Probe imports(PythonComponent component) {
        PythonCode code = StoredCode.originals((Record) component).get(component.file());
        WorkerProgram program = new WorkerProgram(
                "",
                component.file(),
                RunCode.interpreter(component, spark.getConf()),
                code == null ? WorkerProgram.ofFile(component).code() : () -> code);
        return location -> Probe.attempt(PYTHON, location, () -> PythonImports.check(component, program));
    }
}
