package org.waggle.executor.engine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.VectorDivision.Run;

/**
 * A flat vector whose values lie in one or more vectors of equal precision, on any devices.
 *
 * @param parts a vector for each part of the division
 */
public record DividedVector(VectorDivision division, List<FlatVector> parts) {

    /** Sets all values from a source, which must provide each exactly once. It is read once, whatever the parts. */
    public void load(WeightSource source) {
        Filling sink = new Filling(this, new LongAdder());
        source.copyTo(sink);
        if (sink.filled().sum() != division.size()) {
            throw new RunException(
                    FailureKind.INTERNAL,
                    "Cannot open the policy: its source gave %d values (must be %d)"
                            .formatted(sink.filled().sum(), division.size()));
        }
    }

    /** Returns these values as the source of another vector of the same size and precision, on any devices. */
    public WeightSource asSource() {
        return sink -> division.originals(0, division.size())
                .forEach(run -> sink.copy(run.from(), parts.get(run.part()), run.offset(), run.length()));
    }

    private record Filling(DividedVector vector, LongAdder filled) implements WeightSource.Sink {
        @Override
        public void fill(long offset, ByteBuffer values) {
            int width = vector.parts().get(0).precision().bytes();
            if (values.remaining() % width != 0) {
                throw new IllegalArgumentException(
                        "Invalid piece: %d bytes (must be a multiple of %d)".formatted(values.remaining(), width));
            }
            for (Run run : places(offset, values.remaining() / width)) {
                int start = values.position() + (int) (run.from() - offset) * width;
                part(run).fill(run.offset(), values.slice(start, (int) run.length() * width));
            }
            values.position(values.limit());
        }

        @Override
        public boolean copy(long offset, DeviceValues values) {
            for (Run run : places(offset, values.length())) {
                long start = values.from() + run.from() - offset;
                part(run).fill(run.offset(), new DeviceValues(values.vector(), start, (int) run.length()));
            }
            return true;
        }

        @Override
        public void copy(long to, FlatVector source, long first, long count) {
            places(to, count)
                    .forEach(run -> part(run).copy(run.offset(), source, first + run.from() - to, run.length()));
        }

        private List<Run> places(long offset, long count) {
            filled.add(count);
            return vector.division().places(offset, offset + count);
        }

        private FlatVector part(Run run) {
            return vector.parts().get(run.part());
        }
    }
}
