package org.waggle.service.store;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Folders;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.RunCatalog;
import org.waggle.driver.observe.status.Submission;

/**
 * The folder {@code runs} of a server. Each id that was ever given has an empty file in {@code runs/.ids}, which
 * outlasts its run, however that is deleted.
 */
public final class RunDirectory {
    /** The setting for the folder that holds {@code runs}; by default the working folder. */
    public static final String HOME = "spark.waggle.folder";

    private final Storage storage;
    private final RunCatalog catalog;
    private final Path ids;

    /** Opens the folder of a context, with the server's own credentials. */
    public RunDirectory(SparkContext context) {
        this.storage = new Storage(context.hadoopConfiguration());
        this.catalog = new RunCatalog(storage, new Path(home(context), "runs"));
        this.ids = new Path(catalog.root(), ".ids");
    }

    /** Returns the server's folder. */
    public static Path home(SparkContext context) {
        return new Storage(context.hadoopConfiguration())
                .qualified(context.getConf().get(HOME, "."));
    }

    /** As {@link RunCatalog#plain}. */
    public static String plain(SparkContext context, Path path) {
        return RunCatalog.plain(context.hadoopConfiguration(), path);
    }

    /** Returns the runs as the server can read them. */
    public RunCatalog catalog() {
        return catalog;
    }

    /**
     * Returns the folder of an id or a path, which is read with the caller's credentials.
     *
     * @throws RunException if there is no such run, or no longer
     */
    public Path find(Storage ofCaller, String id) {
        return search(ofCaller, id)
                .filter(folder -> Submission.isIn(ofCaller, folder))
                .orElseThrow(() -> {
                    boolean wasGiven = storage.exists(mark(id))
                            || (id.contains("/") && storage.exists(mark(catalog.id(ofCaller.qualified(id), 1))));
                    return RunException.input(
                            "Unknown run: %s (%s)",
                            id, wasGiven ? "it was deleted" : Term.LIST_RUNS.of() + " lists the ids");
                });
    }

    /** As {@link #find}, but also finds a run that has no record, and is empty if there is no folder for the id. */
    public Optional<Path> search(Storage ofCaller, String id) {
        List<Path> candidates = Stream.of(id, id.replaceFirst("@\\d+$", ""))
                .filter(name -> !name.isEmpty())
                .flatMap(name -> Stream.of(catalog.root(), catalog.root().getParent())
                        .map(base ->
                                ofCaller.qualified(name.matches("(?s)([\\w+.-]+:)?/.*") ? name : base + "/" + name)))
                .toList();
        Optional<Path> recorded = candidates.stream()
                .filter(folder -> Submission.isIn(ofCaller, folder))
                .findFirst();
        recorded.ifPresent(folder -> requireSameRun(ofCaller, id, folder));
        return recorded.or(() -> candidates.stream()
                .filter(folder -> ofCaller.exists(new RunFolder(folder).recipe()))
                .findFirst());
    }

    private void requireSameRun(Storage ofCaller, String id, Path folder) {
        if (id.matches(Pattern.quote(catalog.id(folder, 1)) + "(@\\d+)?")
                && !id.equals(RunCatalog.plain(storage.configuration(), folder))) {
            String present =
                    catalog.id(folder, Submission.read(ofCaller, folder).generation());
            if (!present.equals(id)) {
                throw RunException.input(
                        "Unknown run: %s (it is gone, and its folder now has the run %s)", id, present);
            }
        }
    }

    /** Returns a test of whether a folder has had a run until now, even one that was deleted. */
    public Predicate<Path> usedFolders() {
        Set<String> marks = marks();
        return folder -> marks.contains(mark(catalog.id(folder, 1)).getName());
    }

    /** Returns whether a path is or contains what all runs share: the ids, the links or the uploads. */
    public boolean holdsSharedFiles(Path path) {
        return Stream.of(ids, catalog.link(path).getParent(), new Path("file:" + Uploads.root()))
                .anyMatch(shared -> Folders.contains(path, shared));
    }

    /** Returns the generation that gives a new run in a folder an id of its own. */
    public int nextGeneration(Path folder) {
        return IntStream.iterate(1, number -> number + 1)
                .filter(generation -> !storage.exists(mark(catalog.id(folder, generation))))
                .findFirst()
                .orElseThrow();
    }

    /** Lists a run, and uses up its id. */
    public void add(Path folder, int generation) {
        if (!catalog.root().equals(folder.getParent())) {
            write(catalog.link(folder), folder.toString());
        }
        write(mark(catalog.id(folder, generation)), "");
    }

    private void write(Path file, String text) {
        storage.makeFolder(file.getParent());
        storage.replace(file, text.getBytes(StandardCharsets.UTF_8));
    }

    private Set<String> marks() {
        return storage.list(ids).stream().map(file -> file.getPath().getName()).collect(Collectors.toSet());
    }

    private Path mark(String id) {
        return new Path(
                ids, UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8)).toString());
    }
}
