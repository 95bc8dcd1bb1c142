package org.waggle.executor.host.natives;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class CudaDriverTest {
    @Test
    void turningOffTf32AlsoCoversConvolutions() {
        assertThat(CudaDriver.defaults(Map.of("TORCH_ALLOW_TF32_CUBLAS_OVERRIDE", "0")))
                .containsEntry("NVIDIA_TF32_OVERRIDE", "0");
        assertThat(CudaDriver.defaults(Map.of())).doesNotContainKey("NVIDIA_TF32_OVERRIDE");
    }
}
