package org.waggle.ml;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.model.ModelOrigin;
import org.waggle.executor.model.export.ModelExport;

/**
 * The files of a loaded model, kept in the driver's temporary folder for as long as the model is reachable.
 *
 * <p>A loaded model only points to its saved folder, and Spark's {@code PipelineModel} deletes the path that it
 * overwrites before it calls any stage. So load time is the last chance to secure the weights. Hard links make that
 * free on the same local file system; elsewhere the files are copied.
 */
final class ModelBackup {
    private static final Logger LOG = LoggerFactory.getLogger(ModelBackup.class);
    private static final Cleaner CLEANER = Cleaner.create();
    private static final Pattern IN_PIPELINE =
            Pattern.compile("/(stages/[^/]+|bestModel)(/" + PolicyModelWriter.FOLDER + ")?/?$");

    private final File folder;
    private final List<String> names = new ArrayList<>();
    private final Cleaner.Cleanable deletion;

    private ModelBackup(File folder) {
        this.folder = folder;
        this.deletion = CLEANER.register(this, () -> FileUtil.fullyDelete(folder));
        folder.deleteOnExit();
    }

    /** What happens if a backup cannot be made. */
    interface OnFailure {
        /** Returns the backup to use instead, if there is one. */
        Optional<ModelBackup> instead(Warning failure);
    }

    /**
     * Returns whether a path is inside a saved pipeline or tuned model, which Spark deletes before it overwrites it.
     */
    static boolean isInPipeline(String path) {
        return IN_PIPELINE.matcher(path).find();
    }

    /** A model that is saved by itself is replaced safely, so it can do without a backup. */
    static OnFailure onFailureAt(String path) {
        return isInPipeline(path) ? ModelBackup::refuse : ModelBackup::warn;
    }

    /** Throws, unless the user allows the warning. */
    static Optional<ModelBackup> refuse(Warning failure) {
        return warn(failure.ofInference());
    }

    static Optional<ModelBackup> warn(Warning failure) {
        LOG.warn(failure.line());
        return Optional.empty();
    }

    /** Backs up a model's folder. */
    static Optional<ModelBackup> of(Storage storage, Path model, OnFailure onFailure) {
        Optional<ModelBackup> backup = Optional.empty();
        try {
            FileSystem files = storage.fileSystem(model);
            File temporary = new File(System.getProperty("java.io.tmpdir"));
            backup = Optional.of(new ModelBackup(Files.createTempDirectory(temporary.toPath(), "waggle-model-")
                    .toFile()));
            for (String name : names(files, model)) {
                backup.get().add(files, new Path(model, name), name);
            }
            return backup;
        } catch (IOException e) {
            backup.ifPresent(partial -> partial.deletion.clean());
            Warning failure = WarningKind.MODEL_BACKUP_FAILED.of(
                    "%s could not be backed up (%s), so saving a pipeline over it would delete its weights; give the driver's java.io.tmpdir room for them"
                            .formatted(Storage.shown(model), e));
            return storage.exists(model) ? onFailure.instead(failure) : Optional.empty();
        }
    }

    /**
     * Lists the files to back up, including those in direct subfolders, which hold a diffusion pipeline's networks and
     * further chat templates. Skips {@code metadata}, which Spark writes itself, and the folders of runs, which quote
     * their data.
     */
    private static List<String> names(FileSystem files, Path model) throws IOException {
        List<String> names = new ArrayList<>();
        for (FileStatus entry : files.listStatus(model)) {
            String name = entry.getPath().getName();
            if (entry.isFile()) {
                names.add(name);
            } else if (!name.equals("metadata") && !files.exists(new RunFolder(entry.getPath()).recipe())) {
                Stream.of(files.listStatus(entry.getPath()))
                        .filter(FileStatus::isFile)
                        .forEach(file -> names.add(name + "/" + file.getPath().getName()));
            }
        }
        for (String name : ModelOrigin.NAMES) {
            if (files.exists(new Path(model, name))) {
                names.add(name);
            }
        }
        return names;
    }

    private void add(FileSystem files, Path file, String name) throws IOException {
        File kept = new File(folder, name);
        names.add(name);
        Files.createDirectories(kept.getParentFile().toPath());
        for (int end = name.indexOf('/'); end > 0; end = name.indexOf('/', end + 1)) {
            new File(folder, name.substring(0, end)).deleteOnExit();
        }
        kept.deleteOnExit();
        if (!"file".equals(file.toUri().getScheme())
                || !link(kept, new File(file.toUri().getPath()))) {
            try (InputStream bytes = files.open(file)) {
                Files.copy(bytes, kept.toPath());
            }
        }
    }

    private static boolean link(File link, File existing) {
        try {
            Files.createLink(link.toPath(), existing.toPath().toRealPath());
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Returns the folder as a Hadoop path. It lives as long as this backup. */
    String path() {
        return new Path(folder.toURI()).toString();
    }

    ModelExport.Contents contents() {
        return names.contains(WeightFiles.ADAPTER) ? ModelExport.Contents.ADAPTER_ONLY : ModelExport.Contents.MERGED;
    }

    /** Puts the backed-up files into a new folder that outlives the JVM, and returns that folder. */
    File keep() throws IOException {
        File kept = Files.createTempDirectory("waggle-rescued-").toFile();
        for (String name : names) {
            File file = new File(folder, name);
            File target = new File(kept, name);
            Files.createDirectories(target.getParentFile().toPath());
            if (!link(target, file)) {
                Files.copy(file.toPath(), target.toPath());
            }
        }
        return kept;
    }

    /** Writes the files into a new folder. */
    void copyTo(Storage storage, Path target) throws IOException {
        try {
            storage.makeFolder(target);
            for (String name : names) {
                Path file = new Path(target, name);
                if (!StoredRun.mayQuoteData(target, file)) {
                    try (OutputStream bytes = storage.create(file)) {
                        Files.copy(new File(folder, name).toPath(), bytes);
                    }
                }
            }
        } finally {
            Reference.reachabilityFence(this);
        }
    }
}
