package org.waggle.driver.spark.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.FloatBuffer;
import org.junit.jupiter.api.Test;

/** Floats on a stream: as they are, and rounded to bfloat16. */
class FloatStreamsTest {
    private static final float ULP = 0x1p-7f; // of a bfloat16 between 1 and 2

    @Test
    void valuesOfManyChunksComeBackAsTheyWere() throws IOException {
        float[] values = new float[40_000];
        for (int i = 0; i < values.length; i++) {
            values[i] = i * 0.1f;
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        FloatStreams.write(new DataOutputStream(bytes), FloatBuffer.wrap(values));
        assertThat(FloatStreams.read(input(bytes))).isEqualTo(values);
    }

    @Test
    void roundingGoesToTheNearestAndTiesToEven() throws IOException {
        float[] values = {1 + 0.4f * ULP, 1 + 0.6f * ULP, 1 + 0.5f * ULP, 1 + 1.5f * ULP, -1 - 1.5f * ULP};
        assertThat(rounded(values)).containsExactly(1, 1 + ULP, 1, 1 + 2 * ULP, -1 - 2 * ULP);
    }

    @Test
    void whatIsNotFiniteStaysSo() throws IOException {
        float[] values = {Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY, Float.MAX_VALUE, 0};
        assertThat(rounded(values))
                .containsExactly(
                        Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY, Float.POSITIVE_INFINITY, 0);
    }

    @Test
    void roundedValuesTakeHalfTheBytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream output = new DataOutputStream(bytes)) {
            FloatStreams.writeRounded(output, FloatBuffer.wrap(new float[40_000]));
        }
        assertThat(bytes.size()).isEqualTo(Integer.BYTES + 40_000 * Short.BYTES);
    }

    private static float[] rounded(float[] values) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        FloatStreams.writeRounded(new DataOutputStream(bytes), FloatBuffer.wrap(values));
        return FloatStreams.readRounded(input(bytes));
    }

    private static DataInputStream input(ByteArrayOutputStream bytes) {
        return new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
    }
}
