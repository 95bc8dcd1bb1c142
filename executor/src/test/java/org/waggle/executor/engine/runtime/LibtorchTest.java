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
                .hasMessage("Invalid --gpu: cuda:0 (must be all, none, a GPU index, or a list such as 0,2)");
    }

    @Test
    void aListKeepsItsOrderAndNamesEachGpuOnce() {
        assertThat(Libtorch.indices("2, 0,03")).containsExactly(2, 0, 3);
        assertThatThrownBy(() -> Libtorch.indices("0,"))
                .hasMessage("Invalid --gpu: 0, (must be all, none, a GPU index, or a list such as 0,2)");
        assertThatThrownBy(() -> Libtorch.indices("1,01"))
                .hasMessage(
                        "Invalid --gpu: 1,01 (must name each GPU once; to share one between lanes, raise engine.lanes)");
        assertThatThrownBy(() -> Libtorch.select("0,999")).hasMessageStartingWith("Invalid --gpu: 0,999 (");
    }
}
