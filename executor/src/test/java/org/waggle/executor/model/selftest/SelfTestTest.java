package org.waggle.executor.model.selftest;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.engine.EngineException;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.waggle.common.data.Precision;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/** The CPU stands in for the GPU. Errors are planted under bfloat16, which has the wider tolerances. */
@Tag("slow")
class SelfTestTest {
    private static final OptionalInt CPU = OptionalInt.empty();

    @ParameterizedTest
    @EnumSource
    void aCorrectDevicePasses(Precision precision) {
        SelfTest test = SelfTest.on(CPU, precision);

        assertThat(test.summary()).startsWith("matches the CPU reference; errors: decode ");
        assertThat(test.passed()).isTrue();
    }

    @Test
    void aGraphThatRepeatsItsLastOutputFails() {
        assertWrong("decode", step -> {
            for (float[] logp : step.decoded().logp()) {
                logp[5] = logp[4];
            }
        });
    }

    @Test
    void aTokenThatItsRandomNumberDoesNotSelectFails() {
        TinyStep step = TinyStep.on(CPU, Precision.BFLOAT16, TinyModel.all().get(0));
        step.decoded().tokens()[0][5] ^= TinyModel.VOCABULARY / 2;

        assertThat(step.errors().get(Stage.SAMPLING)).isGreaterThan(Stage.SAMPLING.tolerance(Precision.BFLOAT16));
        assertWrong("sampling", other -> other.decoded().tokens()[1][2] = TinyModel.VOCABULARY);
    }

    @Test
    void oneNanFailsAnyStage() {
        assertWrong("decode", step -> step.decoded().logp()[1][1] = Float.NaN);
        assertWrong("forward pass", step -> step.backpropagated().scores().entropy()[7] = Float.NaN);
        assertWrong("backward pass", step -> step.backpropagated().gradient()[7] = Float.NaN);
        assertWrong("update", step -> step.updated().state().secondMoment()[7] = Float.NaN);
    }

    @Test
    void aWrongGradientOfOneNormFails() {
        assertWrong("backward pass", step -> {
            Parameter norm = step.model().spec().trained().stream()
                    .filter(parameter -> !parameter.isMatrix())
                    .findFirst()
                    .orElseThrow();
            for (int i = 0; i < norm.size(); i++) {
                step.backpropagated().gradient()[(int) norm.offset() + i] *= 1.25f;
            }
        });
    }

    @Test
    void anUpdateThatSkipsAFewWeightsFails() {
        assertWrong(
                "update",
                step -> System.arraycopy(
                        step.model().trainedWeights(),
                        20_000,
                        step.updated().state().weights(),
                        20_000,
                        8));
    }

    @Test
    void aWrongConvolutionFails() {
        TinyConvolution wrong = convolution();
        Arrays.fill(wrong.gradient(), 0, wrong.gradient().length / 2, 0);

        SelfTest test = SelfTest.of(
                TinyModel.all(), Precision.BFLOAT16, model -> TinyStep.on(CPU, Precision.BFLOAT16, model), () -> wrong);

        assertThat(test.summary()).startsWith("wrong result in the backward pass of a tiny convolutional network");
    }

    @Test
    void aFailureNamesItsModel() {
        SelfTest test = planted(step ->
                step.backpropagated().scores().logp()[0] += step.model().name().equals("GPT-2") ? 2 : 0);

        assertThat(test.summary())
                .isEqualTo(
                        "wrong result in the forward pass of a tiny GPT-2: error 2.0 against the CPU reference, tolerance 0.15");
    }

    @ParameterizedTest
    @CsvSource({
        "no kernel image is available for execution on the device, waggle install-gpu",
        "you must set CUBLAS_WORKSPACE_CONFIG=:4096:8, engine.deterministic: false",
        "CUDA driver version is insufficient for CUDA runtime version, update the NVIDIA driver",
        "CUDA-capable device(s) is/are busy or unavailable, exclusively",
        "out of memory, free the device's memory",
        "NVML_SUCCESS == r INTERNAL ASSERT FAILED at CUDACachingAllocator.cpp, free the device's memory",
        "CUBLAS_STATUS_NOT_SUPPORTED when calling cublasGemmEx(CUDA_R_16BF), set the precision to float32",
        "an illegal memory access was encountered, do not train on this device"
    })
    void aCudaErrorIsOneLineWithARemedy(String error, String remedy) {
        SelfTest test = SelfTest.of(
                TinyModel.all(),
                Precision.FLOAT32,
                model -> {
                    throw new EngineException("Traceback of TorchScript:\n  x.zero_()\nRuntimeError: CUDA error: "
                            + error + "\nFor debugging consider passing CUDA_LAUNCH_BLOCKING=1\n");
                },
                SelfTestTest::convolution);

        assertThat(test.summary()).isEqualTo("cannot run a tiny Llama: CUDA error: " + error);
        assertThat(test.remedy()).contains(remedy);
    }

    @Test
    void aMissingGpuFailsInsteadOfFallingBackToTheCpu() {
        SelfTest test = SelfTest.on(OptionalInt.of(99), Precision.FLOAT32);

        assertThat(test.passed()).isFalse();
        assertThat(test.summary())
                .startsWith("cannot run a tiny Llama: ")
                .containsIgnoringCase("cuda")
                .hasLineCount(1);
    }

    private static void assertWrong(String stage, Consumer<TinyStep> error) {
        SelfTest test = planted(error);

        assertThat(test.passed()).isFalse();
        assertThat(test.summary()).startsWith("wrong result in the " + stage + " of a tiny Llama: ");
    }

    private static SelfTest planted(Consumer<TinyStep> error) {
        return SelfTest.of(
                TinyModel.all(),
                Precision.BFLOAT16,
                model -> {
                    TinyStep step = TinyStep.on(CPU, Precision.BFLOAT16, model);
                    error.accept(step);
                    return step;
                },
                SelfTestTest::convolution);
    }

    private static TinyConvolution convolution() {
        return TinyConvolution.on(CPU, Precision.BFLOAT16);
    }
}
