package org.waggle.common.arrow;

import java.util.List;
import java.util.function.Function;
import org.waggle.common.data.Group;

/** Encodes groups as Arrow, one row per completion. Preserves order, and numbers bit for bit. */
public final class GroupCodec {
    private static final BatchSchema SCHEMA = new BatchSchema("groups", 3);

    private GroupCodec() {}

    /** Encodes a list of groups, which may be empty. */
    public static ArrowBatch encode(List<Group> groups) {
        List<GroupColumns.Row<Group>> rows = GroupColumns.rows(groups, Function.identity());
        try (BatchWriter<GroupColumns.Row<Group>> writer = new BatchWriter<>(SCHEMA, rows)) {
            GroupColumns.write(writer);
            return writer.batch();
        }
    }

    /**
     * Decodes the output of {@link #encode}.
     *
     * @throws org.waggle.common.failure.RunException if the schema's kind or version differs, or the bytes are corrupt
     */
    public static List<Group> decode(ArrowBatch batch) {
        return BatchReader.read(batch, SCHEMA, GroupColumns::read);
    }
}
