package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.spark.lend.Fetch;
import org.waggle.driver.spark.lend.Loan;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.optimizer.GradientValues;
import org.waggle.executor.engine.optimizer.ShardLoops;

/**
 * A lane's part of a shard, which has stayed on the lane's executor.
 *
 * @param transport the encoding of the loan's values, which are little-endian
 */
public record LentGradient(Loan loan, GradientTransport transport) implements GradientValues, Serializable {

    /** Returns the bytes of one value in an encoding. */
    public static int width(GradientTransport transport) {
        return transport == GradientTransport.FLOAT32 ? Float.BYTES : Short.BYTES;
    }

    /** Returns values from any device in an encoding, in an array of the {@link ArrayPool}. */
    public static byte[] encoded(DeviceValues values, GradientTransport transport) {
        ByteBuffer bytes = ByteBuffer.wrap(ArrayPool.bytes(values.length() * width(transport)))
                .order(ByteOrder.LITTLE_ENDIAN);
        values.read(piece -> {
            switch (transport) {
                case FLOAT32 -> bytes.asFloatBuffer().put(0, piece, 0, piece.limit());
                case BFLOAT16 -> ShardLoops.fastest().round(piece, bytes);
            }
            bytes.position(bytes.position() + piece.limit() * width(transport));
        });
        return bytes.array();
    }

    /** Returns the number of values. */
    int length() {
        return loan.bytes() / width(transport);
    }

    /** Starts to fetch the values into an array, [length]. */
    Fetch fetchInto(float[] values) {
        int width = width(transport);
        return Fetch.start(loan, (offset, chunk) -> {
            switch (transport) {
                case FLOAT32 -> chunk.asFloatBuffer().get(values, offset / width, chunk.limit() / width);
                case BFLOAT16 -> FloatStreams.widen(chunk, values, offset / width, chunk.limit() / width);
            }
        });
    }

    @Override
    public FloatBuffer floats() {
        throw new IllegalStateException("A lent gradient must be fetched first");
    }
}
