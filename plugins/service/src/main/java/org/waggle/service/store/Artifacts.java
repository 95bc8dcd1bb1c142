package org.waggle.service.store;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkFiles;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.slf4j.LoggerFactory;
import org.waggle.common.storage.PrivateFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.SessionVariables;
import org.waggle.driver.spark.files.SentFile;
import org.waggle.driver.spark.files.SentFiles;
import scala.Tuple3;

/**
 * A run's copy of the modules, files and archives of {@code spark.addArtifact}, which Spark drops with their session.
 * Executors put all sessions' files into one folder, so a run's own go to a folder that is named after their content.
 */
public record Artifacts(SparkSession spark, Path run) {
    /** Tells Python workers that folder's name. */
    private static final String VARIABLE = SessionVariables.PREFIX + "WAGGLE_ARTIFACTS";

    /** Tells them the prefix of the names under which the run's archives are unpacked. */
    private static final String ARCHIVES_VARIABLE = SessionVariables.PREFIX + "WAGGLE_ARCHIVES";

    private static final String FILES = PrivateFolder.ARTIFACTS.prefix() + "/files";
    private static final String ARCHIVES = PrivateFolder.ARTIFACTS.prefix() + "/archives";

    /** Copies the session's artifacts into the run's folder, in place of earlier ones with their names. */
    public void store() {
        Storage storage = HadoopSettings.storage(spark);
        ofSession().forEach((target, source) -> {
            storage.makeFolder(target.getParent());
            storage.replaceBy(target, draft -> storage.copy(source, draft));
        });
    }

    /** Returns the session's files by their paths in the run. An archive is in a folder that has its unpacked name. */
    private Map<Path, Path> ofSession() {
        Map<Path, Path> files = new TreeMap<>();
        try {
            Object manager = property(spark, "artifactManager");
            for (Object added : (List<?>) property(manager, "sparkContextRelativePaths")) {
                Tuple3<?, ?, ?> artifact = (Tuple3<?, ?, ?>) added;
                Path file = new Path("file:%s/%s".formatted(property(manager, "artifactPath"), artifact._2()));
                Object name = artifact._3() instanceof scala.Some<?> fragment ? fragment.get() : file.getName();
                String kind = artifact._1().toString();
                // Only the reading of a table uses a session's jars, and a run has a copy of the rows.
                if (!kind.equals("JAR")) {
                    files.put(
                            new Path(run, (kind.equals("FILE") ? FILES : ARCHIVES + "/" + name) + "/" + file.getName()),
                            file);
                }
            }
        } catch (ReflectiveOperationException e) {
            if (!spark.version().startsWith("3.")) {
                LoggerFactory.getLogger(Artifacts.class).warn("Runs keep no artifacts on this Spark: {}", e.toString());
            }
        }
        return files;
    }

    /** The sessions of Spark 3.5 have no artifacts, so this cannot be compiled against them. */
    private static Object property(Object owner, String name) throws ReflectiveOperationException {
        return owner.getClass().getMethod(name).invoke(owner);
    }

    /**
     * Sends the run's copies to the executors, and points the session's Python workers to them. They stay at least
     * until the calling thread, which is the run's own, has ended.
     */
    public void offer() {
        Storage storage = HadoopSettings.storage(spark);
        List<Path> files = list(storage, new Path(run, FILES));
        if (!files.isEmpty()) {
            String name = "waggle-artifacts-" + hash(storage, files);
            add(storage, name + ".zip", name, target -> zip(storage, files, target));
            spark.conf().set(VARIABLE, name);
        }
        offerArchives(storage);
    }

    /** An archive is also unpacked under its plain name, by which code may open it in the working folder. */
    private void offerArchives(Storage storage) {
        Map<Path, String> hashes = new TreeMap<>();
        list(storage, new Path(run, ARCHIVES)).stream()
                .flatMap(folder -> list(storage, folder).stream())
                .forEach(archive -> hashes.put(archive, hash(storage, List.of(archive))));
        String contents = hashes.entrySet().stream()
                .map(archive -> archive.getKey().getParent().getName() + "/" + archive.getValue())
                .collect(Collectors.joining("/"));
        String prefix =
                "waggle-archive-%s-".formatted(DigestUtils.sha256Hex(contents).substring(0, 16));
        Set<Path> present = ofSession().keySet();
        hashes.forEach((archive, hash) -> {
            String name = archive.getParent().getName();
            Storage.FileWriter copy = target -> storage.copy(archive, target);
            add(storage, prefix + name + "-" + archive.getName(), prefix + name, copy);
            if (!present.contains(archive)) {
                add(storage, hash + archive.getName(), name, copy);
            }
            spark.conf().set(ARCHIVES_VARIABLE, prefix);
        });
    }

    /** Spark may serve an archive after its run has been deleted, so that must not be a file of the run. */
    private void add(Storage storage, String file, String unpacked, Storage.FileWriter writer) {
        File local = new File(SparkFiles.getRootDirectory(), "waggle-archives/" + file);
        SentFiles.send(
                JavaSparkContext.fromSparkContext(spark.sparkContext()),
                local.getPath(),
                Thread.currentThread()::isAlive,
                () -> {
                    if (local.length() > 0) {
                        return Optional.empty();
                    }
                    storage.replaceBy(new Path(local.toURI()), writer);
                    return Optional.of(new SentFile(local, unpacked));
                });
    }

    private static List<Path> list(Storage storage, Path folder) {
        return storage.list(folder).stream().map(FileStatus::getPath).toList();
    }

    private static String hash(Storage storage, List<Path> files) {
        MessageDigest digest = DigestUtils.getSha256Digest();
        for (Path file : files) {
            digest.update(DigestUtils.sha256(file.getName()));
            Storage.reading(file, () -> {
                try (InputStream in = storage.fileSystem(file).open(file)) {
                    return DigestUtils.updateDigest(digest, in);
                }
            });
        }
        return HexFormat.of().formatHex(digest.digest(), 0, 8);
    }

    private static void zip(Storage storage, List<Path> files, Path target) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(storage.create(target))) {
            for (Path file : files) {
                out.putNextEntry(new ZipEntry(file.getName()));
                try (InputStream in = storage.fileSystem(file).open(file)) {
                    in.transferTo(out);
                }
            }
        }
    }
}
