package org.waggle.executor.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ai.djl.engine.EngineException;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

class OutOfMemoryTest {
    private final EngineException onGpu = new EngineException("""
            The following operation failed in the TorchScript interpreter.
            Traceback of TorchScript (most recent call last):
                return prompts.new_zeros([slots, tokens])
            RuntimeError: CUDA out of memory. Tried to allocate 14.40 GiB. GPU 0 has a total capacity of 22.49 GiB \
            of which 820.00 MiB is free. Of the allocated memory 3.70 GiB is allocated by PyTorch.
            """);

    private static Object fail(RuntimeException failure) {
        throw failure;
    }

    @Test
    void theMessageHasTheSizesAndRecipeKeysButNoTraceback() {
        RunException explained = OutOfMemory.explain(new IllegalStateException("Job aborted", onGpu))
                .orElseThrow();

        assertThat(explained.kind()).isEqualTo(FailureKind.RESOURCE);
        assertThat(explained)
                .hasMessage("Cannot continue: the GPU is out of memory, with 820.00 MiB of 22.49 GiB free and 14.40 GiB"
                        + " more needed (lower engine.slots or engine.micro-batch-tokens, as in --set engine.slots=8;"
                        + " nvidia-smi shows if other processes use it)");
    }

    @Test
    void theInnermostAdviceReplacesThatForARecipe() {
        RunException ofScript = OutOfMemory.explain(onGpu).orElseThrow();

        assertThatThrownBy(() ->
                        OutOfMemory.advising("outer", () -> OutOfMemory.advising("inner", () -> fail(ofScript))))
                .hasMessageContaining("(inner;")
                .hasMessageNotContaining("engine.slots");
    }

    @Test
    void theAllocatorsAssertionOnAMigSliceIsALackOfGpuMemory() {
        EngineException onSlice = new EngineException("NVML_SUCCESS == r INTERNAL ASSERT FAILED at"
                + " \"/pytorch/c10/cuda/CUDACachingAllocator.cpp\":1016, please report a bug to PyTorch.");

        assertThatThrownBy(() -> OutOfMemory.advising("lower --slots", () -> fail(onSlice)))
                .hasMessage("Cannot continue: the GPU is out of memory (lower --slots; nvidia-smi shows if other"
                        + " processes use it)");
    }

    @Test
    void hostMemoryIsToldApartFromTheGpus() {
        EngineException onHost = new EngineException("DefaultCPUAllocator: can't allocate memory: 8 bytes");

        assertThatThrownBy(() -> OutOfMemory.advising("lower --slots", () -> fail(onHost)))
                .hasMessage("Cannot continue: libtorch is out of host memory (lower --slots; or add off-heap memory)");
    }

    @Test
    void aUsersOwnCodeThatRunsOutOfMemoryKeepsItsMessage() {
        RunException ofReward = RunException.input("The reward function failed: CUDA out of memory");

        assertThatThrownBy(() -> OutOfMemory.advising("lower --slots", () -> fail(ofReward)))
                .hasMessage("The reward function failed: CUDA out of memory");
    }
}
