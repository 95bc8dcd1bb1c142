package org.waggle.driver.spark.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.FloatBuffer;
import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.executor.optimizer.OptimizerShard;

/**
 * The binary encodings of shards in Spark's shuffles and cached blocks. Both Kryo and Java serialization stream these
 * encodings, since a user's own session may use either. Nothing that outlives a session is stored this way.
 */
public enum ShardCodec {
    /** Encodes a {@link WeightShard} in its compute precision. */
    WEIGHTS {
        @Override
        public void write(DataOutput output, Object value) throws IOException {
            WeightShard shard = (WeightShard) value;
            output.writeBoolean(shard.precision() == Precision.FLOAT32);
            output.writeInt(shard.index());
            output.writeLong(shard.offset());
            FloatStreams.write(output, shard.length(), shard.precision().bytes(), shard::copyTo);
        }

        @Override
        public WeightShard read(DataInput input) throws IOException {
            return input.readBoolean()
                    ? new WeightShard.Full(input.readInt(), input.readLong(), FloatStreams.read(input))
                    : new WeightShard.Half(input.readInt(), input.readLong(), FloatStreams.readBits(input));
        }
    },

    /** Encodes a {@link StateShard}. */
    STATE {
        @Override
        public void write(DataOutput output, Object value) throws IOException {
            StateShard shard = (StateShard) value;
            OptimizerShard values = shard.values();
            output.writeInt(shard.index());
            output.writeLong(shard.updates());
            output.writeLong(values.start());
            for (float[] part : List.of(values.weights(), values.firstMoment(), values.secondMoment())) {
                FloatStreams.write(output, FloatBuffer.wrap(part));
            }
        }

        @Override
        public StateShard read(DataInput input) throws IOException {
            return new StateShard(
                    input.readInt(),
                    input.readLong(),
                    new OptimizerShard(
                            input.readLong(),
                            FloatStreams.read(input),
                            FloatStreams.read(input),
                            FloatStreams.read(input)));
        }
    },

    /** Encodes a {@link GradientShard}, or only its in-process handle (ticket) if the shard is passed by reference. */
    GRADIENT {
        @Override
        public void write(DataOutput output, Object value) throws IOException {
            GradientShard shard = (GradientShard) value;
            LocalGradientTransfer.Ticket ticket = shard.ticket();
            output.writeInt(shard.lane());
            output.writeBoolean(ticket != null);
            if (ticket != null) {
                output.writeLong(ticket.handover());
                output.writeInt(ticket.shard());
                return;
            }
            output.writeUTF(shard.transport().name());
            switch (shard.transport()) {
                case FLOAT32 -> FloatStreams.write(output, shard.values());
                case BFLOAT16 -> FloatStreams.writeRounded(output, shard.values());
            }
            writeSummary(output, shard.sums());
        }

        @Override
        public GradientShard read(DataInput input) throws IOException {
            int lane = input.readInt();
            if (input.readBoolean()) {
                return LocalGradientTransfer.redeem(
                        new LocalGradientTransfer.Ticket(input.readLong(), lane, input.readInt()));
            }
            GradientTransport transport = GradientTransport.valueOf(input.readUTF());
            float[] values = switch (transport) {
                case FLOAT32 -> FloatStreams.read(input);
                case BFLOAT16 -> FloatStreams.readRounded(input);
            };
            return new GradientShard(
                    lane, new GradientShard.Received(values), transport, (WeightedSums) readSummary(input));
        }
    },

    /** Encodes a {@link ReducedShard}. */
    REDUCED {
        @Override
        public void write(DataOutput output, Object value) throws IOException {
            ReducedShard shard = (ReducedShard) value;
            FloatStreams.write(output, shard.values());
            writeSummary(output, shard.partial());
        }

        @Override
        public ReducedShard read(DataInput input) throws IOException {
            FloatBuffer values = FloatBuffer.wrap(FloatStreams.read(input));
            return new ReducedShard(() -> values, (ReducedShard.Partial) readSummary(input));
        }
    };

    /** Writes a shard of this codec's type. */
    public abstract void write(DataOutput output, Object value) throws IOException;

    /**
     * Reads a shard. The caller owns the shard's arrays exclusively, unless it is a gradient shard that was passed by
     * reference within the process.
     */
    public abstract Object read(DataInput input) throws IOException;

    /** Returns the object that a shard's {@code writeReplace} passes to Java serialization. */
    Serializable proxy(Object shard) {
        return new Proxy(this, shard);
    }

    private static void writeSummary(DataOutput output, Serializable summary) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream objects = new ObjectOutputStream(bytes)) {
            objects.writeObject(summary);
        }
        output.writeInt(bytes.size());
        output.write(bytes.toByteArray());
    }

    private static Object readSummary(DataInput input) throws IOException {
        byte[] bytes = new byte[input.readInt()];
        input.readFully(bytes);
        try (ObjectInputStream objects = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
            return objects.readObject();
        } catch (ClassNotFoundException e) {
            throw new IOException(e);
        }
    }

    private static final class Proxy implements Serializable {

        private final ShardCodec codec;
        private transient Object shard;

        Proxy(ShardCodec codec, Object shard) {
            this.codec = codec;
            this.shard = shard;
        }

        private void writeObject(ObjectOutputStream output) throws IOException {
            output.defaultWriteObject();
            codec.write(output, shard);
        }

        private void readObject(ObjectInputStream input) throws IOException, ClassNotFoundException {
            input.defaultReadObject();
            shard = codec.read(input);
        }

        private Object readResolve() {
            return shard;
        }
    }
}
