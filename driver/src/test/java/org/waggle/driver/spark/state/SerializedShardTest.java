package org.waggle.driver.spark.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.FloatBuffer;
import java.util.List;
import org.apache.spark.SparkConf;
import org.apache.spark.serializer.JavaSerializer;
import org.apache.spark.serializer.SerializerInstance;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import scala.reflect.ClassTag;
import scala.reflect.ClassTag$;

/** Shards by Java's serialization, which a session has that somebody else started. */
class SerializedShardTest {
    private static final float[] VALUES = {1, -2.5f, 3.14159f, Float.MIN_VALUE};

    private static <T> T arrived(T sent) {
        ClassTag<T> tag = ClassTag$.MODULE$.apply(Object.class);
        SerializerInstance java = new JavaSerializer(new SparkConf(false)).newInstance();
        return java.deserialize(java.serialize(sent, tag), SerializedShardTest.class.getClassLoader(), tag);
    }

    @Test
    void stateArrivesWhole() {
        StateShard sent = StateShard.fresh(3, 40, VALUES);
        StateShard arrived = arrived(sent);
        assertThat(arrived.index()).isEqualTo(3);
        assertThat(arrived.values().start()).isEqualTo(40);
        assertThat(arrived.values().weights()).isEqualTo(VALUES);
        assertThat(arrived.take().firstMoment()).hasSize(4);
    }

    @ParameterizedTest
    @EnumSource
    void weightsArriveAsTheyAreComputedWith(Precision precision) {
        WeightShard sent = WeightShard.view(precision, 1, 8, VALUES);
        WeightShard arrived = arrived(sent);
        assertThat(arrived.precision()).isEqualTo(precision);
        assertThat(arrived.values()).isEqualTo(sent.values());
    }

    @ParameterizedTest
    @EnumSource
    void gradientsArriveAsByKryo(GradientTransport transport) {
        GradientShard sent = new GradientShard(2, () -> FloatBuffer.wrap(VALUES), transport, new WeightedSums());
        GradientShard arrived = arrived(sent);
        float third = transport == GradientTransport.FLOAT32 ? 3.14159f : 3.140625f;
        assertThat(arrived.lane()).isEqualTo(2);
        assertThat(arrived.values().get(2)).isEqualTo(third);
        assertThat(ReducedShard.sum(0, 4, List.of(sent)).values()).isEqualTo(FloatBuffer.wrap(VALUES));
        ReducedShard sum = arrived(ReducedShard.sum(0, 4, List.of(arrived)));
        assertThat(sum.values().get(2)).isEqualTo(third);
    }

    @Test
    void aTicketIsRedeemedWhereItArrives() {
        LocalGradientTransfer transfer = LocalGradientTransfer.begin();
        GradientShard left = transfer.leave(
                0, new GradientShard(1, () -> FloatBuffer.wrap(VALUES), GradientTransport.FLOAT32, new WeightedSums()));
        GradientShard arrived = arrived(left);
        assertThat(arrived.values()).isEqualTo(FloatBuffer.wrap(VALUES));
        assertThat(arrived.ticket()).isNotNull();
        transfer.finish();
    }
}
