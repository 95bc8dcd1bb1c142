package org.waggle.driver.spark.files;

import java.util.List;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.NativeDependency;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.HadoopSettings;

/** Loads the native dependencies of components on every executor, so that a run does not start where one is missing. */
public record ClusterLibraries(JavaSparkContext spark) {
    /** Returns the dependencies of a recipe, or of any record, map or list of components. */
    public List<NativeDependency> of(Object root) {
        Storage storage = HadoopSettings.storage(spark);
        return Components.all(root, Component.class).stream()
                .distinct()
                .flatMap(component -> component.nativeDependencies(storage).stream())
                .distinct()
                .toList();
    }

    /** Throws a {@link RunException} that names the first executor on which a dependency cannot be loaded. */
    public void require(Object root) {
        for (NativeDependency library : of(root)) {
            for (EveryExecutor.Answer<List<RunException>> answer :
                    EveryExecutor.runOnEach(spark, () -> failures(library))) {
                if (!answer.value().isEmpty()) {
                    throw answer.value().get(0).withSuffix(spark.isLocal() ? "" : ", on " + answer.displayName());
                }
            }
        }
    }

    /** Returns the failure instead of throwing it, since Spark would retry the task on another executor. */
    private static List<RunException> failures(NativeDependency library) {
        try {
            library.load();
            return List.of();
        } catch (RunException e) {
            return List.of(e);
        }
    }
}
