package org.waggle.driver.spark.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.Umask;
import org.waggle.driver.spark.HadoopSettings;

/**
 * The Params of a saved Spark ML stage, in Spark's layout. The driver writes them, because Spark's own writer runs in a
 * task, which may not reach the folder, and applies Hadoop's umask.
 *
 * @param path the stage's folder
 */
public record SavedParams(SparkSession spark, String path) {
    /** Returns the stage's folder. A relative path is resolved as Spark does for the pipeline around it. */
    public Path stage() {
        Path stage = new Path(path);
        return Storage.reading(
                stage, () -> stage.getFileSystem(HadoopSettings.of(spark)).makeQualified(stage));
    }

    /** Writes the Params, given as one line of JSON. They are private if they hold a secret. */
    public void write(String json) {
        write(json, RecipeSecrets.holdsSecret(json) ? Umask.PRIVATE : storage().umask(stage()));
    }

    /** As {@link #write(String)}, for Params that hold code. */
    public void writePrivately(String json) {
        write(json, Umask.PRIVATE);
    }

    private void write(String json, Umask umask) {
        Storage storage = storage();
        Path folder = metadata();
        new SharedPaths(DriverFiles.of(spark).spark()).requirePipelineMetadata(stage());
        if (storage.exists(folder)) {
            throw RunException.input(
                    "Cannot save to %s: it already exists (write().overwrite().save replaces it)", path);
        }
        storage.makeFolder(folder);
        storage.replace(new Path(folder, "part-00000"), (json + "\n").getBytes(UTF_8), umask);
        storage.replace(new Path(folder, "_SUCCESS"), new byte[0]);
    }

    /** Throws a {@link RunException} if this user may not read the Params. Spark's reader would fail in a task. */
    public void requireAccess() {
        Storage storage = storage();
        storage.requireAccess(metadata());
        storage.list(metadata()).stream().filter(FileStatus::isFile).forEach(file -> storage.read(file.getPath(), 1));
    }

    private Path metadata() {
        return new Path(stage(), "metadata");
    }

    private Storage storage() {
        return HadoopSettings.storage(spark);
    }
}
