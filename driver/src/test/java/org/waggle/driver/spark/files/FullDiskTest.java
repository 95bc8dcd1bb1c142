package org.waggle.driver.spark.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.apache.spark.SparkException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

class FullDiskTest {

    private static String explanation(String cause) {
        return FullDisk.explain(new IOException(cause)).orElseThrow().marked();
    }

    @Test
    void anotherLocalFolderIsAdvisedForAFullDiskButNotForAnHdfsQuota() {
        assertThat(explanation("No space left on device")).contains("spark.local.dir");
        assertThat(explanation("The DiskSpace quota of /team is exceeded"))
                .contains("/team", "have the quota raised")
                .doesNotContain("spark.local.dir");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "java.io.FileNotFoundException: /tmp/a b/shuffle_0 (No space left on device)",
                "java.nio.file.FileSystemException: /tmp/a: Disk quota exceeded",
                "com.esotericsoftware.kryo.KryoException: java.io.IOException: No space left on device",
                "SparkOutOfMemoryError: error while calling spill() on Sorter : No space left on device SQLSTATE: 82003",
                "org.apache.hadoop.ipc.RemoteException(DSQuotaExceededException): The DiskSpace quota of /a is exceeded"
            })
    void aFailedWriteIsFoundInTheTextThatSparkKeeps(String text) {
        assertThat(FullDisk.explain(new SparkException("Job aborted: Lost task 0.0: " + text + "\n\tat X")))
                .isPresent();
    }

    @Test
    void aFailedWriteOfWaggleKeepsItsMessage() {
        RunException own = new RunException(
                FailureKind.RESOURCE, "Cannot write /a: Disk quota exceeded", new IOException("Disk quota exceeded"));

        assertThat(FullDisk.explain(new SparkException("Job aborted: " + own, own)))
                .containsSame(own);
    }
}
