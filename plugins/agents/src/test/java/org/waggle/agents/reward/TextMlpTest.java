package org.waggle.agents.reward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Seed;

class TextMlpTest {
    private static final TextFeatures INPUT = TextFeatures.of("you hear a click");

    private static TextMlp.Term term() {
        return new TextMlp.Term(INPUT, output -> new double[] {1, -2});
    }

    private static double loss(byte[] network, int weight, float shift) {
        ByteBuffer bytes = ByteBuffer.wrap(network.clone());
        bytes.putFloat(offset(weight), bytes.getFloat(offset(weight)) + shift);
        double[] output = TextMlp.read(bytes.array()).apply(INPUT);
        return output[0] - 2 * output[1];
    }

    private static int offset(int index) {
        return 2 * Integer.BYTES + index * Float.BYTES;
    }

    /** After one update, Adam's first moment is a tenth of the gradient. */
    @Test
    void gradientsMatchFiniteDifferences() {
        TextMlp network = TextMlp.random(2, new Seed(1));
        byte[] before = network.bytes();
        int size = (before.length - offset(0)) / Float.BYTES;
        network.update(List.of(term()), 0.01);
        ByteBuffer after = ByteBuffer.wrap(network.bytes());

        int row = INPUT.indices()[0] * 64;
        IntStream.concat(IntStream.range(row, row + 64), IntStream.range(size - 130, size))
                .forEach(weight -> assertThat(10.0 * after.getFloat(offset(size + weight)))
                        .isCloseTo((loss(before, weight, 1e-2f) - loss(before, weight, -1e-2f)) / 2e-2, within(1e-3)));
    }

    @Test
    void trainingContinuesFromItsBytes() {
        TextMlp network = TextMlp.random(2, new Seed(1));
        network.update(List.of(term()), 0.01);
        TextMlp copy = TextMlp.read(network.bytes());

        network.update(List.of(term()), 0.01);
        copy.update(List.of(term()), 0.01);

        assertThat(copy.bytes()).isEqualTo(network.bytes());
    }
}
