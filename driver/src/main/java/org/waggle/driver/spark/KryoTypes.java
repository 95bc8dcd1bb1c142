package org.waggle.driver.spark;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.JavaSerializer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.serializer.KryoRegistrator;
import org.apache.spark.serializer.KryoSerializer;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.execution.columnar.DefaultCachedBatch;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.driver.spark.state.GradientShard;
import org.waggle.driver.spark.state.ReducedShard;
import org.waggle.driver.spark.state.ShardCodec;
import org.waggle.driver.spark.state.StateShard;
import org.waggle.driver.spark.state.WeightShard;

/**
 * Fast Kryo encodings of shards and Arrow batches. In a session without them, {@link Transfers} uses Java
 * serialization.
 */
public final class KryoTypes implements KryoRegistrator {
    private static final String REGISTRATORS = "spark.kryo.registrator";

    /** Adds this class to the Kryo registrators in the configuration of a session that has not started. */
    static void addTo(SparkConf conf) {
        conf.set(
                REGISTRATORS,
                Stream.concat(registrators(conf), Stream.of(KryoTypes.class.getName()))
                        .distinct()
                        .collect(Collectors.joining(",")));
    }

    /** Whether a session's serializer may be unable to write shards and Arrow batches. */
    static boolean areMissingFrom(SparkConf conf) {
        String java = org.apache.spark.serializer.JavaSerializer.class.getName();
        String serializer = conf.get("spark.serializer", java);
        return serializer.equals(KryoSerializer.class.getName())
                ? registrators(conf).noneMatch(KryoTypes.class.getName()::equals)
                : !serializer.equals(java);
    }

    private static Stream<String> registrators(SparkConf conf) {
        return Stream.of(conf.get(REGISTRATORS, "").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty());
    }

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
        registerSparkTypes(kryo);
    }

    /**
     * Registers the Spark types that Spark itself omits, for clusters that set {@code spark.kryo.registrationRequired}.
     */
    private static void registerSparkTypes(Kryo kryo) {
        // The schema that Spark reads from a Parquet footer, with any column types.
        kryo.register(StructType.class, new JavaSerializer());
        // The column types that Spark infers from a CSV file.
        kryo.register(DataType[].class, new JavaSerializer());
        // A persisted DataFrame and its column statistics, which Spark registers itself only since 4.1.
        kryo.register(DefaultCachedBatch.class);
        kryo.register(GenericInternalRow.class);
        kryo.register(UTF8String.class);
        // Spark sends a class tag with every block that it replicates.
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
