package org.waggle.driver.spark;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import org.apache.spark.serializer.KryoRegistrator;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.execution.columnar.DefaultCachedBatch;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.data.WeightedSums;
import org.waggle.driver.state.GradientShard;
import org.waggle.driver.state.NodeModels;
import org.waggle.driver.state.ReducedShard;
import org.waggle.driver.state.ShardCodec;
import org.waggle.driver.state.StateShard;
import org.waggle.driver.state.WeightShard;

/** Every type that crosses between JVMs as data, with how; registration is required, so nothing crosses by accident. */
public final class KryoTypes implements KryoRegistrator {
    @Override
    public void registerClasses(Kryo kryo) {
        register(kryo, ArrowBatch.class, ArrowBatch[].class, new ArrowBatchSerializer());
        register(kryo, WeightShard.Full.class, WeightShard.Full[].class, new ShardSerializer(ShardCodec.WEIGHTS));
        register(kryo, WeightShard.Half.class, WeightShard.Half[].class, new ShardSerializer(ShardCodec.WEIGHTS));
        register(
                kryo,
                WeightShard.Rounding.class,
                WeightShard.Rounding[].class,
                new ShardSerializer(ShardCodec.WEIGHTS));
        register(kryo, WeightShard.OnDevice.class, WeightShard.OnDevice[].class, new JavaSerializer());
        register(kryo, StateShard.class, StateShard[].class, new ShardSerializer(ShardCodec.STATE));
        register(kryo, GradientShard.class, GradientShard[].class, new ShardSerializer(ShardCodec.GRADIENT));
        register(kryo, ReducedShard.class, ReducedShard[].class, new ShardSerializer(ShardCodec.REDUCED));
        register(kryo, Message.class, Message[].class, new JavaSerializer());
        kryo.register(NodeModels.class, new JavaSerializer());
        kryo.register(WeightedSums.class, new JavaSerializer());
        kryo.register(Object[].class);
        // What Spark found in the footer of a Parquet file, whatever types its columns have.
        kryo.register(StructType.class, new JavaSerializer());
        // The column types that Spark infers from a CSV file.
        kryo.register(DataType[].class, new JavaSerializer());
        // A persisted DataFrame and its column statistics, which Spark registers itself only since 4.1.
        kryo.register(DefaultCachedBatch.class);
        kryo.register(GenericInternalRow.class);
        kryo.register(UTF8String.class);
        // Goes along with every block that Spark copies to a second executor.
        kryo.register(SparkTypes.anyTag().getClass(), new JavaSerializer());
    }

    private static void register(Kryo kryo, Class<?> type, Class<?> array, Serializer<?> serializer) {
        kryo.register(type, serializer);
        kryo.register(array);
    }

    private static final class ArrowBatchSerializer extends Serializer<ArrowBatch> {

        ArrowBatchSerializer() {
            super(false, true);
        }

        @Override
        public void write(Kryo kryo, Output output, ArrowBatch batch) {
            output.writeInt(batch.rows());
            output.writeInt(batch.ipc().length);
            output.writeBytes(batch.ipc());
        }

        @Override
        public ArrowBatch read(Kryo kryo, Input input, Class<ArrowBatch> type) {
            int rows = input.readInt();
            return new ArrowBatch(input.readBytes(input.readInt()), rows);
        }
    }
}
