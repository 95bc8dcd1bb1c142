package org.waggle.driver.spark.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.FloatBuffer;
import java.util.List;
import org.apache.spark.util.SizeEstimator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.spark.KryoTypes;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DeviceShard;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.model.policy.DummyModel;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.WeightPieces;

/** State on a device, which is a processor here, and what Spark has of it. */
class DeviceHoldingTest {
    private static final int LENGTH = 100_000;

    /** What Spark would take a megabyte for in arrays. */
    private static final long SMALL = 500;

    private final StateStorage stateStorage =
            new StateStorage.OnDevice(new DeviceShard.Place(DeviceValues.newOwner(), -1, 1));

    @AfterEach
    void free() {
        stateStorage.free();
    }

    private static float[] weights(float first) {
        float[] weights = new float[LENGTH];
        weights[0] = first;
        return weights;
    }

    private static Object written(Object sent) {
        Kryo kryo = new Kryo();
        kryo.setRegistrationRequired(true);
        kryo.setReferences(false);
        new KryoTypes().registerClasses(kryo);
        try (Output output = new Output(100, -1)) {
            kryo.writeClassAndObject(output, sent);
            return kryo.readClassAndObject(new Input(output.toBytes()));
        }
    }

    @Test
    @Tag("slow")
    void whatSparkKeepsIsSmall() {
        StateShard held = stateStorage.hold(StateShard.fresh(0, 0, weights(1)), StateVersion.NONE);
        assertThat(SizeEstimator.estimate(held)).isLessThan(SMALL);
        assertThat(SizeEstimator.estimate(stateStorage.weights(held, Precision.BFLOAT16)))
                .isLessThan(SMALL);
        // On the heap it counts in full, or Spark would never write any to a disk.
        assertThat(SizeEstimator.estimate(ReducedShard.sum(0, LENGTH, List.of())))
                .isGreaterThan(LENGTH * Float.BYTES);
    }

    /** The shuffle collects all of a lane's shards first, so they must not be copies. */
    @Test
    void aGradientShardStaysOnItsDeviceUntilTheShuffleWritesIt() {
        Model model =
                Model.of(DummyModel.of(new LlamaConfig(64, 32, 64, 1, 2, 2, 16, 64, 10_000, 1e-5, false).shape()));
        int size = (int) model.spec().parameters();
        try (OpenPolicy open = OpenPolicy.of(
                        model.spec(),
                        ComputeSettings.cpu(1, 32),
                        new WeightPieces(model.weights(), size, Precision.FLOAT32));
                GradientAccumulator lane = open.policy().accumulator()) {
            GradientValues values = new StateStorage.OnExecutors().gradient(lane, 7, size);
            lane.add(
                    TokenBatch.of(List.of(new TokenBatch.Family(new int[] {1}, List.of(new int[] {2})))),
                    1,
                    scores -> new TokenDerivatives(new float[] {1}, new float[1]));

            GradientShard read = (GradientShard)
                    written(new GradientShard(0, values, GradientTransport.FLOAT32, new WeightedSums()));

            assertThat(values).isInstanceOf(DeviceValues.class);
            assertThat(read.values()).isEqualTo(lane.slice(7, size)).isNotEqualTo(FloatBuffer.allocate(size - 7));
        }
    }

    @Test
    void aShardThatWasOnADiskGoesBackToItsPlace() {
        StateShard held = stateStorage.hold(StateShard.fresh(4, 70, weights(3)), StateVersion.NONE);
        WeightShard gathered = (WeightShard) written(stateStorage.weights(held, Precision.FLOAT32));
        StateShard read = (StateShard) written(held);
        assertThat(read.values().weights()).isEqualTo(weights(3));

        DeviceShard next = (DeviceShard) stateStorage.next(read);

        assertThat(next).isEqualTo(held.held());
        assertThat(gathered.values()).isEqualTo(weights(3));
        assertThatThrownBy(() -> stateStorage.next(read))
                .hasMessage("Cannot update shard 4 again: it was already updated in place");
    }

    @Test
    void weightsAreRoundedForWhoAsks() {
        StateShard held = stateStorage.hold(StateShard.fresh(0, 0, weights(1 + 0x1p-9f)), StateVersion.NONE);
        WeightShard view = stateStorage.weights(held, Precision.BFLOAT16);
        assertThat(view.values()).isEqualTo(weights(1));
        assertThat(view.copy()).isInstanceOf(WeightShard.Half.class);
        assertThat(stateStorage.weights(held, Precision.FLOAT32).values()).isEqualTo(weights(1 + 0x1p-9f));
    }
}
