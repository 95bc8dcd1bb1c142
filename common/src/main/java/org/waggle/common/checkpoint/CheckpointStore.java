package org.waggle.common.checkpoint;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.io.IOUtils;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.ChecksummedOutput;
import org.waggle.common.storage.Storage;

/**
 * The checkpoints of a run, in folders such as {@code step-000040/}. Writing {@code manifest.json}, last and
 * atomically, commits a checkpoint. Folders without a manifest are ignored.
 */
public final class CheckpointStore {
    /** File name of a checkpoint's manifest. */
    public static final String MANIFEST = "manifest.json";

    private static final String KEEP = "keep";
    private static final Pattern FOLDER = Pattern.compile("step-(\\d{6,9})");
    static final String REMEDY = "(remove that folder to fall back to the previous checkpoint)";
    private static final int BUFFER_BYTES = 1 << 20;

    private final Storage storage;
    private final Path root;

    /** Opens the checkpoints under {@code root}, which need not exist. */
    public CheckpointStore(Storage storage, Path root) {
        this.storage = storage;
        this.root = root;
    }

    /** Folder of all checkpoints. */
    public Path root() {
        return root;
    }

    /** Folder of the checkpoint after a step. */
    public Path folder(int step) {
        return new Path(root, "step-%06d".formatted(step));
    }

    /** The inverse of {@link #folder}; empty for any other name. */
    public static OptionalInt stepOf(Path folder) {
        Matcher name = FOLDER.matcher(folder.getName());
        return name.matches() ? OptionalInt.of(Integer.parseInt(name.group(1))) : OptionalInt.empty();
    }

    /**
     * Creates an empty folder for a step's checkpoint, removing any files that a crashed driver left there.
     *
     * @return the folder, into which files are written under their final names
     */
    public Path begin(int step) {
        Path folder = folder(step);
        remove(folder);
        storage.makeFolder(folder);
        return folder;
    }

    /** Writes one small file of the checkpoint after a step. */
    public ChecksummedFile write(int step, String name, byte[] bytes) {
        try (ChecksummedOutput out = ChecksummedOutput.create(storage, folder(step), name)) {
            out.write(ByteBuffer.wrap(bytes));
            return out.finish();
        }
    }

    /**
     * Commits a checkpoint by writing its manifest.
     *
     * @throws RunException if a file is missing or has the wrong length; the checkpoint stays uncommitted
     */
    public void commit(Manifest manifest) {
        manifest.files().forEach(file -> verifyLength(manifest, file));
        removeUnfinished(manifest);
        storage.replace(new Path(folder(manifest.step()), MANIFEST), manifest.toJson());
    }

    /** Deletes the temporary files that killed executors left behind. */
    private void removeUnfinished(Manifest manifest) {
        manifest.files().stream()
                .map(file -> new Path(folder(manifest.step()), file.path()).getParent())
                .distinct()
                .flatMap(folder -> storage.list(folder).stream())
                .map(FileStatus::getPath)
                .filter(Storage::isTemporary)
                .forEach(storage::delete);
    }

    /** The finished checkpoints whose manifest can be read, oldest first. */
    public List<Manifest> list() {
        return steps().stream()
                .flatMap(step -> readable(step, warning -> {}).stream())
                .toList();
    }

    /**
     * Verifies every file of every committed checkpoint.
     *
     * @return an error message for each corrupt checkpoint, by step
     */
    public SortedMap<Integer, String> damage() {
        SortedMap<Integer, String> damage = new TreeMap<>();
        for (int step : steps()) {
            readable(step, reason -> damage.put(step, reason))
                    .ifPresent(manifest -> intact(manifest, reason -> damage.put(step, reason)));
        }
        return damage;
    }

    /** Returns the newest committed checkpoint with a readable manifest, without verifying its files. */
    public Optional<Manifest> latest() {
        return steps().stream()
                .sorted(Comparator.reverseOrder())
                .flatMap(step -> readable(step, warning -> {}).stream())
                .findFirst();
    }

    /**
     * The checkpoint after a step.
     *
     * @throws RunException if there is none, or its manifest can't be read
     */
    public Manifest at(int step) {
        if (!steps().contains(step)) {
            throw RunException.input(
                    "Cannot read checkpoint %s: that step has no complete checkpoint (available: %s)",
                    folder(step),
                    steps().isEmpty()
                            ? "none"
                            : steps().stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
        return manifest(step);
    }

    private Manifest manifest(int step) {
        return Manifest.parse(folder(step).toString(), storage.read(new Path(folder(step), MANIFEST)));
    }

    /**
     * Returns the newest checkpoint whose manifest is readable and whose file lengths and checksums match.
     *
     * @param warning receives the reason for skipping each newer checkpoint
     * @return empty if no checkpoint is committed
     * @throws RunException if all committed checkpoints are corrupt
     */
    public Optional<Manifest> latestIntact(Consumer<String> warning) {
        List<Integer> newestFirst =
                steps().stream().sorted(Comparator.reverseOrder()).toList();
        for (int step : newestFirst) {
            Optional<Manifest> found = readable(step, warning).filter(manifest -> intact(manifest, warning));
            if (found.isPresent()) {
                return found;
            }
        }
        if (!newestFirst.isEmpty()) {
            throw RunException.input(
                    "Cannot resume from %s: none of its %d checkpoints is intact (the latest is step %d;"
                            + " remove that folder to restart the run with %s)",
                    root, newestFirst.size(), newestFirst.get(0), Term.RESUME.of("--resume"));
        }
        return Optional.empty();
    }

    /**
     * Verifies the length and checksum of every file of a checkpoint.
     *
     * @throws RunException naming a file that is missing or does not match the manifest
     */
    public void verify(Manifest manifest) {
        Concurrently.check(manifest.files(), file -> verify(manifest, file));
    }

    /**
     * Verifies the files of one model in a checkpoint, skipping optimizer shards and other models.
     *
     * @param model the model's folder in the checkpoint
     * @throws RunException naming a file that is missing or does not match the manifest
     */
    public void verify(Manifest manifest, String model) {
        List<ChecksummedFile> files = manifest.files().stream()
                .filter(file -> file.path().startsWith(model + "/"))
                .toList();
        Concurrently.check(files, file -> verify(manifest, file));
    }

    private void verify(Manifest manifest, ChecksummedFile file) {
        verifyLength(manifest, file);
        Path path = new Path(folder(manifest.step()), file.path());
        if (!Storage.reading(path, () -> sha256(path)).equals(file.sha256())) {
            throw broken(manifest, "%s is corrupt: checksum mismatch".formatted(file.path()));
        }
    }

    /** Marks a committed checkpoint as one that is never pruned. Needs no lease, and does nothing if there is none. */
    public void keep(int step) {
        if (storage.exists(new Path(folder(step), MANIFEST)) && !isKept(step)) {
            storage.putOnce(new Path(folder(step), KEEP), new byte[0]);
        }
    }

    /** Returns whether any checkpoint has the mark of {@link #keep}. */
    public boolean keepsAny() {
        return steps().stream().anyMatch(this::isKept);
    }

    private boolean isKept(int step) {
        return storage.exists(new Path(folder(step), KEEP));
    }

    /**
     * Deletes old checkpoints, including uncommitted ones before the newest committed one. Those that are marked to
     * {@link #keep} stay.
     *
     * @param keepLast number of recent checkpoints to keep, at least 1; recovery checkpoints do not count
     * @param lasting further steps to keep, such as the best one
     */
    public void prune(int keepLast, Set<Integer> lasting) {
        List<Integer> finished = steps();
        List<Integer> newest = finished.stream()
                .sorted(Comparator.reverseOrder())
                .filter(step -> readable(step, warning -> {})
                        .filter(Manifest::onlyForRecovery)
                        .isEmpty())
                .limit(keepLast)
                .toList();
        for (FileStatus status : storage.list(root)) {
            OptionalInt step = step(status);
            if (step.isPresent()
                    && !finished.isEmpty()
                    && step.getAsInt() < finished.get(finished.size() - 1)
                    && !newest.contains(step.getAsInt())
                    && !lasting.contains(step.getAsInt())
                    && !isKept(step.getAsInt())) {
                remove(status.getPath());
            }
        }
    }

    /** Deletes every checkpoint after a step, since a run that resumes from it writes new ones. */
    public void deleteAfter(int step) {
        for (FileStatus status : storage.list(root)) {
            if (step(status).orElse(0) > step) {
                remove(status.getPath());
            }
        }
    }

    private void remove(Path folder) {
        storage.delete(new Path(folder, MANIFEST));
        storage.delete(folder);
    }

    private List<Integer> steps() {
        return storage.list(root).stream()
                .filter(status -> storage.exists(new Path(status.getPath(), MANIFEST)))
                .flatMapToInt(status -> step(status).stream())
                .sorted()
                .boxed()
                .toList();
    }

    private static OptionalInt step(FileStatus status) {
        return status.isDirectory() ? stepOf(status.getPath()) : OptionalInt.empty();
    }

    private Optional<Manifest> readable(int step, Consumer<String> warning) {
        try {
            return Optional.of(manifest(step));
        } catch (RunException e) {
            warning.accept(e.getMessage());
            return Optional.empty();
        }
    }

    private boolean intact(Manifest manifest, Consumer<String> warning) {
        try {
            verify(manifest);
            return true;
        } catch (RunException e) {
            warning.accept(e.getMessage());
            return false;
        }
    }

    private void verifyLength(Manifest manifest, ChecksummedFile file) {
        long length = storage.length(new Path(folder(manifest.step()), file.path()));
        if (length < 0) {
            throw broken(manifest, "%s is missing".formatted(file.path()));
        }
        if (length != file.bytes()) {
            throw broken(
                    manifest,
                    "%s is corrupt: it has %d bytes, but its manifest records %d"
                            .formatted(file.path(), length, file.bytes()));
        }
    }

    private RunException broken(Manifest manifest, String what) {
        return RunException.input("Cannot read checkpoint %s: %s %s", folder(manifest.step()), what, REMEDY);
    }

    private String sha256(Path path) throws IOException {
        MessageDigest digest = DigestUtils.getSha256Digest();
        try (InputStream in = new DigestInputStream(storage.fileSystem(path).open(path, BUFFER_BYTES), digest)) {
            IOUtils.copy(in, OutputStream.nullOutputStream(), BUFFER_BYTES);
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
