package org.waggle.driver.spark.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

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
}
