package org.waggle.executor.rollout.vllm;

import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.storage.Storage;

/** The policy versions that a run has written for its servers, by the step that samples from them. */
public final class Publications {
    private final Storage storage;
    private final Path folder;
    private final String prefix;
    private final int staleness;
    private final Set<String> names = new HashSet<>();
    private final NavigableMap<Integer, Publication> byStep = new TreeMap<>();

    /**
     * Creates an empty set of publications, without writing any file.
     *
     * @param owner identifies the run across driver restarts, so that an earlier driver's files and adapters are
     *     replaced
     * @throws RunException as {@link #folderOf} does
     */
    public Publications(RolloutsRecipe.Vllm settings, Storage storage, RunFolder run, String owner) {
        this.storage = storage;
        this.folder = folderOf(settings, storage, run);
        this.prefix = "waggle-%08x-".formatted((int) new Seed(0).at(owner).bits());
        this.staleness = settings.staleness();
    }

    /**
     * Returns the folder that holds a run's publications.
     *
     * @throws RunException if it would not be on a mounted file system
     */
    public static Path folderOf(RolloutsRecipe.Vllm settings, Storage storage, RunFolder run) {
        Path folder = storage.qualified(
                settings.folder().isEmpty() ? run.published().toString() : "file:" + settings.folder());
        if (!"file".equals(folder.toUri().getScheme())) {
            throw RunException.input(
                    "Missing value: rollouts.folder (vLLM cannot read weights from %s; set a path that the driver, executors and servers all mount)",
                    run.root());
        }
        return folder;
    }

    /** Returns the folder of a publication. */
    public Path folder(String name) {
        return new Path(folder, name);
    }

    /** Returns an unused name for a version. A resumed run may reach the same version with other weights. */
    public String newName(long version) {
        String name = prefix + version + "-" + UUID.randomUUID().toString().substring(0, 8);
        names.add(name);
        return name;
    }

    /**
     * Records the version that a step samples from, and deletes the run's older versions, including any left by a
     * killed driver. With staleness, the preceding step's version stays, because a checkpoint needs it if that step is
     * abandoned.
     */
    public void put(int step, Publication publication) {
        byStep.put(step, publication);
        byStep.headMap(step - staleness).clear();
        deleteUnused();
    }

    /** Deletes the files of this run's policy versions that no training step samples from. */
    void deleteUnused() {
        delete(name -> name.startsWith(prefix)
                && byStep.values().stream().map(Publication::name).noneMatch(name::equals));
    }

    /** Returns the version that a step samples from, if it is written. */
    public Optional<Publication> of(int step) {
        return Optional.ofNullable(byStep.get(step));
    }

    /** Returns the prefix of this run's publication names, whichever driver wrote them. */
    String prefix() {
        return prefix;
    }

    /** Returns the names under which this driver has published policy versions. */
    Set<String> names() {
        return Set.copyOf(names);
    }

    /** Deletes this driver's files. */
    void delete() {
        delete(names::contains);
    }

    private void delete(Predicate<String> byName) {
        storage.list(folder).stream()
                .map(FileStatus::getPath)
                .filter(path -> byName.test(path.getName()))
                .forEach(storage::delete);
    }
}
