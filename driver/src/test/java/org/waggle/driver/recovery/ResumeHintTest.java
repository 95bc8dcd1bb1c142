package org.waggle.driver.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResumeHintTest {
    @Test
    void theCommandNamesAClusterButNoLocalMaster() {
        ResumeHint hint = new ResumeHint("runs/a");

        assertThat(hint.command("yarn")).isEqualTo("waggle train --resume runs/a --master yarn");
        assertThat(hint.command("local[2]")).isEqualTo("waggle train --resume runs/a");
    }
}
