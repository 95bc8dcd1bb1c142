package org.waggle.common.weights;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NarrowingTest {
    private static final TensorSpec HALF = new TensorSpec("w", Dtype.F16, 1);
    private static final int LARGEST = 0x7BFF;

    private static int bits(float value) {
        return Short.toUnsignedInt(Narrowing.bytes(HALF, new float[] {value}).getShort());
    }

    @Test
    void float16RoundsToTheNearestValueWithTiesToEven() {
        for (int low = 0; low < LARGEST; low++) {
            float value = Widening.half((short) low);
            float tie = (value + Widening.half((short) (low + 1))) / 2;
            assertThat(new int[] {bits(value), bits(-value), bits(Math.nextDown(tie)), bits(tie), bits(Math.nextUp(tie))
                    })
                    .isEqualTo(new int[] {low, low | 0x8000, low, low + low % 2, low + 1});
        }
    }

    @ParameterizedTest
    @CsvSource({"BF16, 1, 0x1p-7", "BF16, -1.5, 0x1p-7", "F16, 0.25, 0x1p-12", "F16, 0, 0x1p-24"})
    void aValueAQuarterOfTheWayToTheNextIsRoundedUpAQuarterOfTheTime(Dtype dtype, float below, float spacing) {
        float value = below + spacing / 4;

        assertThat(Narrowing.roundedStochastically(dtype, value, 0.749)).isEqualTo(below);
        assertThat(Narrowing.roundedStochastically(dtype, value, 0.75)).isEqualTo(below + spacing);
        assertThat(Narrowing.roundedStochastically(dtype, below, 0.999)).isEqualTo(below);
    }

    @Test
    void onlyAFiniteValueOverflows() {
        assertThat(bits(Math.nextDown(65520f))).isEqualTo(LARGEST);
        assertThat(bits(Float.NEGATIVE_INFINITY)).isEqualTo(0xFC00);
        assertThat(Narrowing.rounded(Dtype.F16, Float.NaN)).isNaN();
        assertThatThrownBy(() -> bits(65520))
                .hasMessage("Cannot write w: its value 65520.0 overflows float16 (use the dtype bfloat16 or float32)");
    }
}
