package org.waggle.executor.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

class LibtorchTest {
    @Test
    void aProcessTakesAGpuOnlyWhereLibtorchSeesOne() {
        assertThat(Libtorch.gpu("none")).isEmpty();
        assertThat(Libtorch.gpu("").isPresent()).isEqualTo(Libtorch.loaded().gpus() > 0);
        assertThatThrownBy(() -> Libtorch.gpu("999"))
                .isInstanceOfSatisfying(
                        RunException.class, e -> assertThat(e.kind()).isEqualTo(FailureKind.RESOURCE))
                .hasMessageStartingWith("Invalid --gpu: 999 (");
        assertThatThrownBy(() -> Libtorch.gpu("cuda:0"))
                .isInstanceOf(RunException.class)
                .hasMessage("Invalid --gpu: cuda:0 (must be none or a GPU index)");
    }
}
