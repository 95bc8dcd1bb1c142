package org.waggle.driver.spark.files;

import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.ResourceFiles;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.storage.FileBundle;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.model.storage.BaseFingerprint;

/**
 * Makes the files and models that components declare available to executors. It sends small files, offers Hub models,
 * and checks the rest on every executor.
 *
 * @param stored the Python code that a run has stored, by the file that its recipe names
 */
public record ClusterResources(JavaSparkContext spark, Map<String, PythonCode> stored) {
    /** Creates an instance that reads Python code from the user's original files, not from a run's stored copy. */
    public ClusterResources(JavaSparkContext spark) {
        this(spark, Map.of());
    }

    /**
     * Prepares all files and models declared by a recipe, or by any record, map or list of components.
     *
     * @return the same components, with paths that are valid on executors
     * @throws RunException if an executor cannot read a file or model; the message names the recipe key
     */
    public <T> T prepare(T root) {
        return prepare(root, declared -> true);
    }

    /**
     * Like {@link #prepare(Object)}, but only for the resources that pass {@code isNeeded} and the recipe's models that
     * they refer to.
     */
    public <T> T prepare(T root, Predicate<Declared> isNeeded) {
        Set<String> named = Resources.of(root, Resource.Kind.MODEL).stream()
                .filter(isNeeded)
                .map(declared -> "models.%s.path".formatted(declared.value()))
                .collect(Collectors.toSet());
        Map<List<Object>, String> prepared = new HashMap<>();
        return Resources.replace(
                root,
                declared -> !namesModelOf(root, declared) && (isNeeded.test(declared) || named.contains(declared.key()))
                        ? prepared.computeIfAbsent(
                                List.of(declared.kind(), declared.value()), any -> prepared(declared))
                        : declared.value());
    }

    /**
     * Returns whether a component refers to a model of the recipe, which takes precedence over a folder of that name.
     */
    public static boolean namesModelOf(Object root, Declared declared) {
        return root instanceof Recipe recipe
                && declared.kind() == Resource.Kind.MODEL
                && !(declared.owner() instanceof ModelRecipe)
                && recipe.models().containsKey(declared.value());
    }

    /**
     * Makes a model's weight files available to executors: offers them, or checks that executors can already read them.
     *
     * @throws RunException if an executor cannot read the files
     */
    public void prepareWeights(Model model) {
        BaseFingerprint.requireUnchanged(model.spec(), model.base());
        HubShipping.ship(spark, model);
        HubShipping.weightFiles(model)
                .filter(file -> HubShipping.snapshotOf(file).isEmpty())
                .forEach(file -> new SharedPaths(spark).requireReadable(file.getParent(), "the model"));
    }

    private String prepared(Declared declared) {
        return switch (declared.kind()) {
            case FILE, COMMAND, PYTHON -> file(declared);
            case MODEL -> spark.isLocal() ? declared.value() : model(declared);
            case SHARED -> spark.isLocal() ? declared.value() : inPlace(declared);
            case DATA, TABLE, DRIVER -> declared.value();
        };
    }

    private String file(Declared declared) {
        String value = declared.value();
        boolean isCode = declared.kind() == Resource.Kind.PYTHON;
        Optional<PythonCode> code = Optional.ofNullable(isCode ? stored.get(value) : null);
        if (code.isEmpty() && !declared.isLocalFile()) {
            if (declared.kind() != Resource.Kind.COMMAND) {
                requireOnExecutors(declared);
            }
        } else if (!spark.isLocal()) {
            FileShipping.ship(spark, declared, code);
            if (!isCode) {
                lacking(value).ifPresent(location -> {
                    throw RunException.input(
                            "Cannot use %s: %s cannot access %s, and %s not sent (put it at the same path on every machine, or pass it with --files or --archives)",
                            declared.key(),
                            location,
                            value,
                            declared.isProgram()
                                    ? "installed programs are"
                                    : "more than %d MiB or %d files are"
                                            .formatted(FileBundle.MAX_BYTES >> 20, FileBundle.MAX_FILES));
                });
            }
        }
        return value;
    }

    /**
     * Checks that every executor has a file that the driver lacks. The file may come from --files or the executors'
     * image.
     */
    private void requireOnExecutors(Declared declared) {
        Optional<String> where =
                spark.isLocal() ? Optional.of("") : lacking(declared.value()).map(" on the driver or on "::concat);
        if (where.isPresent()) {
            throw RunException.input(
                    "Cannot read %s: there is no such file%s (check %s)",
                    declared.value(), where.get(), declared.key());
        }
    }

    private Optional<String> lacking(String file) {
        return new SharedPaths(spark).firstFailing(() -> Files.isReadable(ResourceFiles.locate(file)));
    }

    private String model(Declared declared) {
        Storage storage = storage();
        String name = declared.value();
        Optional<Path> path = ModelSource.existing(storage, name);
        // A reward that only overrides asking() may have names that merely look like Hub ids.
        boolean mayBeHubId = Resources.keys(declared.owner().getClass()).containsValue(Resource.Kind.MODEL)
                && HubId.parse(name.replaceFirst("#.*", "")).isPresent();
        if (path.map(this::isFolder).orElse(mayBeHubId)) {
            ModelSource source = ModelSource.resolve(storage, new RunFolders(storage).forRecipe(name));
            source.snapshots().forEach(id -> HubShipping.ship(spark, id));
            if (source.hub().isEmpty()) {
                new SharedPaths(spark).requireSameWeights(source.path(), role(declared));
            }
            source.localBase()
                    .ifPresent(base -> new SharedPaths(spark).requireReadable(base, "the base of " + role(declared)));
        }
        return inPlace(declared);
    }

    private boolean isFolder(Path path) {
        return Storage.reading(
                path, () -> storage().fileSystem(path).getFileStatus(path).isDirectory());
    }

    /**
     * Checks that executors can read a resource that is not sent to them. Returns its absolute path, unless executors
     * have only the relative path, as with --archives.
     */
    private String inPlace(Declared declared) {
        String value = declared.value();
        Optional<Path> path = ModelSource.existing(storage(), value).filter(SharedPaths::isLocal);
        if (path.isEmpty()) {
            return value;
        }
        SharedPaths shared = new SharedPaths(spark);
        Optional<String> lacking = shared.lacking(path.get());
        boolean isRelative = !new Path(value).isAbsolute();
        if (lacking.isEmpty()) {
            return isRelative ? storage().qualified(value).toUri().getPath() : value;
        }
        // The driver resolves a trained model's path for the executors.
        if (isRelative
                && !(declared.owner() instanceof ModelRecipe)
                && lacking(value).isEmpty()) {
            return value;
        }
        throw SharedPaths.onlyOnDriver(role(declared), lacking.get(), path.get());
    }

    private static String role(Declared declared) {
        return declared.key().replaceFirst("^models\\.(.*)\\.path$", "model $1");
    }

    private Storage storage() {
        return HadoopSettings.storage(spark);
    }
}
