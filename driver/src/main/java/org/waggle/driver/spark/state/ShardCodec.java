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
import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.engine.optimizer.OptimizerShard;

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
            writeHeld(output, shard.version(), () -> {
                OptimizerShard values = shard.values();
                output.writeUTF(shard.version().run());
                output.writeLong(shard.version().number());
                output.writeInt(shard.index());
                output.writeLong(shard.updates());
                output.writeLong(values.start());
                for (float[] part : List.of(values.weights(), values.firstMoment(), values.secondMoment())) {
                    FloatStreams.write(output, FloatBuffer.wrap(part));
                }
            });
        }

        @Override
        public StateShard read(DataInput input) throws IOException {
            requireHeld(input);
            StateVersion version = new StateVersion(input.readUTF(), input.readLong());
            // An executor with only replicas runs no update that would free their arrays.
            version.previous().retireEarlier();
            return new StateShard(
                            input.readInt(),
                            input.readLong(),
                            new OptimizerShard(
                                    input.readLong(),
                                    FloatStreams.read(input),
                                    FloatStreams.read(input),
                                    FloatStreams.read(input)))
                    .in(version);
        }
    },

    /** Encodes a {@link GradientShard}, or only its address if it is passed by reference or lent. */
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
            output.writeBoolean(shard.held() instanceof LentGradient);
            if (shard.held() instanceof LentGradient lent) {
                writeSummary(output, lent);
            } else if (shard.transport() == GradientTransport.FLOAT32) {
                FloatStreams.write(output, shard.values());
            } else {
                FloatStreams.writeRounded(output, shard.values());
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
            GradientValues values = input.readBoolean()
                    ? (LentGradient) readSummary(input)
                    : new GradientShard.Received(
                            transport == GradientTransport.FLOAT32
                                    ? FloatStreams.read(input)
                                    : FloatStreams.readRounded(input));
            return new GradientShard(lane, values, transport, (WeightedSums) readSummary(input));
        }
    },

    /** Encodes a {@link ReducedShard}. */
    REDUCED {
        @Override
        public void write(DataOutput output, Object value) throws IOException {
            ReducedShard shard = (ReducedShard) value;
            writeHeld(output, shard.version(), () -> {
                FloatStreams.write(output, shard.values());
                writeSummary(output, shard.partial());
            });
        }

        @Override
        public ReducedShard read(DataInput input) throws IOException {
            requireHeld(input);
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

    @FunctionalInterface
    private interface Writing {
        void run() throws IOException;
    }

    /**
     * A retired shard fails its reader and not its writer, which may be any task that has Spark spill a stale block.
     */
    private static void writeHeld(DataOutput output, StateVersion version, Writing writing) throws IOException {
        Optional<Runnable> release = version.hold();
        try {
            output.writeBoolean(release.isPresent());
            if (release.isPresent()) {
                writing.run();
            }
        } finally {
            release.ifPresent(Runnable::run);
        }
    }

    private static void requireHeld(DataInput input) throws IOException {
        if (!input.readBoolean()) {
            throw StateVersion.retired();
        }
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
