package org.waggle.driver.spark.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.FloatBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.SparkConf;
import org.apache.spark.serializer.DeserializationStream;
import org.apache.spark.serializer.JavaSerializer;
import org.apache.spark.serializer.KryoSerializer;
import org.apache.spark.serializer.SerializationStream;
import org.apache.spark.serializer.Serializer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.spark.KryoTypes;
import org.waggle.executor.engine.optimizer.OptimizerShard;
import scala.reflect.ClassTag;
import scala.reflect.ClassTag$;

/** Shards on the streams of both of Spark's serializers. */
class ShardCodecTest {

    private static final ClassTag<Object> TAG = ClassTag$.MODULE$.AnyRef();
    /** Around the sizes of Kryo's buffer and of a chunk. */
    private static final int[] LENGTHS = {0, 1, 1_023, 1_025, 32_768, 3, 70_001};

    static List<Serializer> serializers() {
        SparkConf conf = new SparkConf(false).set("spark.kryo.registrator", KryoTypes.class.getName());
        return List.of(
                new JavaSerializer(conf),
                new KryoSerializer(conf.clone().set("spark.kryo.unsafe", "true")),
                new KryoSerializer(conf.clone().set("spark.kryo.unsafe", "false")));
    }

    @ParameterizedTest
    @MethodSource("serializers")
    void consecutiveShardsOfAnyLengthArriveWhole(Serializer serializer) {
        for (int length : LENGTHS) {
            OptimizerShard state = new OptimizerShard(9, ramp(length, 1), ramp(length, 2), ramp(length, 3));
            List<Object> sent = List.of(
                    new StateShard(2, 5, state),
                    WeightShard.of(Precision.BFLOAT16, 2, 9, ramp(length, 4)),
                    length,
                    WeightShard.of(Precision.FLOAT32, 2, 9, ramp(length, 5)));

            assertThat(through(serializer, sent))
                    .usingRecursiveComparison()
                    .withEqualsForType(Arrays::equals, float[].class)
                    .withEqualsForType(Arrays::equals, byte[].class)
                    .isEqualTo(sent);
        }
    }

    @ParameterizedTest
    @MethodSource("serializers")
    void recyclingPartsLeavesEarlierSumsIntact(Serializer serializer) {
        int length = 40_000;
        List<GradientShard> parts = through(serializer, List.of(part(1, ramp(length, 1)), part(0, ramp(length, 2))));
        ReducedShard first = ReducedShard.sum(0, length, parts);
        List<GradientShard> later = through(serializer, List.of(part(0, ramp(length, 4)), part(1, ramp(length, 8))));
        ReducedShard second = ReducedShard.sum(1, length, later);

        assertThat(later.get(0).values().array()).isSameAs(parts.get(0).values().array());
        assertThat(first.values()).isEqualTo(FloatBuffer.wrap(ramp(length, 3)));
        assertThat(through(serializer, List.of(second)).get(0).values()).isEqualTo(FloatBuffer.wrap(ramp(length, 12)));
    }

    private static GradientShard part(int lane, float[] values) {
        return new GradientShard(lane, () -> FloatBuffer.wrap(values), GradientTransport.FLOAT32, new WeightedSums());
    }

    private static float[] ramp(int length, float slope) {
        float[] values = new float[length];
        for (int i = 0; i < length; i++) {
            values[i] = slope * i;
        }
        return values;
    }

    @SuppressWarnings("unchecked")
    private static <T> List<T> through(Serializer serializer, List<T> sent) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (SerializationStream output = serializer.newInstance().serializeStream(bytes)) {
            sent.forEach(value -> output.writeObject(value, TAG));
        }
        try (DeserializationStream input =
                serializer.newInstance().deserializeStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return sent.stream().map(value -> (T) input.readObject(TAG)).toList();
        }
    }
}
