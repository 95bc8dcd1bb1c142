package org.waggle.driver.dataset.reader;

import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.ArrowType.ArrowTypeID;
import org.waggle.driver.dataset.schema.SizeLimit;

/** Measures Arrow values for the {@link SizeLimit}, from their offsets and without copying them. */
final class ArrowSize {
    private ArrowSize() {}

    /** Returns the bytes of text and binary data in the values {@code [from, to)}. */
    static long of(FieldVector vector, int from, int to) {
        if (from == to) {
            return 0;
        }
        ArrowTypeID type = vector.getField().getType().getTypeID();
        return switch (type) {
            case Utf8, LargeUtf8 -> offset(vector, to) - offset(vector, from);
            case Binary, LargeBinary -> (offset(vector, to) - offset(vector, from)) / SizeLimit.BINARY_FACTOR;
            case List, LargeList, Map -> ofChildren(vector, (int) offset(vector, from), (int) offset(vector, to));
            case Struct -> ofChildren(vector, from, to);
            default -> 0;
        };
    }

    private static long ofChildren(FieldVector vector, int from, int to) {
        return vector.getChildrenFromFields().stream()
                .mapToLong(child -> of(child, from, to))
                .sum();
    }

    private static long offset(FieldVector vector, long index) {
        return switch (vector.getField().getType().getTypeID()) {
            case LargeUtf8, LargeBinary, LargeList -> vector.getOffsetBuffer().getLong(index * Long.BYTES);
            default -> vector.getOffsetBuffer().getInt(index * Integer.BYTES);
        };
    }
}
