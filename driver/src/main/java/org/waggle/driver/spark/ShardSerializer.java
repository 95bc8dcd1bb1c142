package org.waggle.driver.spark;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;
import org.waggle.driver.spark.state.ShardCodec;

/** Adapts a {@link ShardCodec} to Kryo. */
final class ShardSerializer extends Serializer<Object> {

    private final ShardCodec codec;

    ShardSerializer(ShardCodec codec) {
        super(false, true);
        this.codec = codec;
    }

    @Override
    public void write(Kryo kryo, Output output, Object shard) {
        try {
            codec.write(new DataOutputStream(unbuffered(output)), shard);
        } catch (IOException e) {
            throw new KryoException(e);
        }
    }

    /**
     * Flushes Kryo's buffer and returns the underlying stream, if any. Kryo flushes the stream whenever its 4 KiB
     * buffer fills, which would cost a system call per page.
     */
    private static OutputStream unbuffered(Output output) {
        output.flush();
        return Objects.requireNonNullElse(output.getOutputStream(), output);
    }

    @Override
    public Object read(Kryo kryo, Input input, Class<Object> type) {
        try {
            return codec.read(new DataInputStream(new UnbufferedInput(input)));
        } catch (IOException e) {
            throw new KryoException(e);
        }
    }

    /** Drains Kryo's buffer, and then reads arrays directly from the underlying stream. */
    private static final class UnbufferedInput extends FilterInputStream {

        private final Input input;

        UnbufferedInput(Input input) {
            super(input);
            this.input = input;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int buffered = input.limit() - input.position();
            if (buffered > 0) {
                return input.read(bytes, offset, Math.min(length, buffered));
            }
            InputStream source = Objects.requireNonNullElse(input.getInputStream(), input);
            return source.read(bytes, offset, length);
        }
    }
}
