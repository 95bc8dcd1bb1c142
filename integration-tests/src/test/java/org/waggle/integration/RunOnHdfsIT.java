package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.hdfs.MiniDFSCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.integration.component.Faults;

/** A whole run whose folder lies on HDFS. */
@Tag("faults")
class RunOnHdfsIT {
    @TempDir
    private Path folder;

    @Test
    @Tag("slice")
    void aRunOnHdfsThatFailsGoesOnToTheBitsOfOneOnTheDisk() throws IOException {
        String recipe = Waggle.tiny(folder);
        RunFiles expected = TinyRun.copyTo(folder.resolve("expected"));
        Configuration configuration = new Configuration();
        configuration.set(
                MiniDFSCluster.HDFS_MINIDFS_BASEDIR, folder.resolve("disks").toString());
        try (MiniDFSCluster cluster =
                new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
            cluster.waitActive();
            String run = cluster.getFileSystem().getUri() + "/runs/tiny";
            Faults.plant(folder, "gradient-5", Faults.Kind.THROW);

            Waggle.Outcome failed = Waggle.faulty(folder, "local[2]", "train", recipe, "--run", run);
            assertThat(failed.err()).startsWith("waggle: ").contains("planted at gradient-5");
            Waggle.Outcome resumed = Waggle.spark("local[2]", "train", "--resume", run);
            assertThat(resumed.code()).as(resumed.err()).isZero();
            assertThat(resumed.out()).contains("step 5/7").doesNotContain("step 4/7");

            Waggle.Outcome report = Waggle.run("report", run);
            assertThat(report.out()).isEqualTo(run + "/report.html\n");
            byte[] model = new Storage(new Configuration())
                    .read(new org.apache.hadoop.fs.Path(run, "checkpoints/step-000007/policy/model.safetensors"));
            assertThat(model).isEqualTo(expected.model(7));
        }
    }

    @Test
    void aRunOnHdfsFollowsTheUsersUmask() throws IOException {
        Configuration configuration = new Configuration();
        configuration.set(
                MiniDFSCluster.HDFS_MINIDFS_BASEDIR, folder.resolve("disks").toString());
        try (MiniDFSCluster cluster =
                new MiniDFSCluster.Builder(configuration).numDataNodes(1).build()) {
            cluster.waitActive();
            String run = cluster.getFileSystem().getUri() + "/runs/tiny";
            UserEnvironment.use(System.getenv(), "", 0077);

            Waggle.Outcome trained = Waggle.spark("local[2]", "train", Waggle.tiny(folder), "--run", run);

            assertThat(trained.code()).as(trained.err()).isZero();
            assertThat(below(new Storage(new Configuration()), new org.apache.hadoop.fs.Path(run))
                            .toList())
                    .anySatisfy(file -> assertThat(file.getPath().getName()).endsWith(".parquet"))
                    .allSatisfy(file -> assertThat(file.getPermission().toOctal())
                            .as(file.getPath().toString())
                            .isEqualTo((short) (file.isFile() ? 600 : 700)));
        } finally {
            UserEnvironment.use(System.getenv(), "");
        }
    }

    private static Stream<FileStatus> below(Storage storage, org.apache.hadoop.fs.Path folder) {
        return storage.list(folder).stream()
                .flatMap(entry -> Stream.concat(
                        Stream.of(entry), entry.isFile() ? Stream.empty() : below(storage, entry.getPath())));
    }
}
