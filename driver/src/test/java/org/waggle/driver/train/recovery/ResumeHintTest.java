package org.waggle.driver.train.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResumeHintTest {
    @Test
    void theCommandNamesAClusterButNoLocalMaster() {
        assertThat(new ResumeHint("runs/a", "yarn").command()).isEqualTo("waggle train --resume runs/a --master yarn");
        assertThat(new ResumeHint("runs/a", "local[2]").command()).isEqualTo("waggle train --resume runs/a");
    }
}
