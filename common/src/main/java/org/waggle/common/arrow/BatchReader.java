package org.waggle.common.arrow;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.ipc.ArrowStreamReader;
import org.apache.arrow.vector.util.ByteArrayReadableSeekableByteChannel;
import org.waggle.common.data.Attachment;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;

/** Turns the columns of a batch back into arrays, [rows]. Nothing that it returns refers to Arrow's memory. */
final class BatchReader implements Columns<RuntimeException> {
    private final VectorSchemaRoot root;
    private final int rows;

    private BatchReader(VectorSchemaRoot root) {
        this.root = root;
        this.rows = root.getRowCount();
    }

    /**
     * Reads a batch and always frees its memory. The checksum detects corruption, not tampering: a batch from an
     * untrusted peer needs a signature.
     *
     * @throws RunException if the schema does not match or the bytes are corrupt
     */
    static <T> T read(ArrowBatch batch, BatchSchema schema, Function<BatchReader, T> body) {
        if (!batch.isSound()) {
            throw damaged(schema, new IOException("checksum mismatch"));
        }
        try (BufferAllocator allocator = Allocators.child("decode " + schema.kind());
                ArrowStreamReader stream =
                        new ArrowStreamReader(new ByteArrayReadableSeekableByteChannel(batch.ipc()), allocator)) {
            VectorSchemaRoot root = stream.getVectorSchemaRoot();
            schema.require(root.getSchema().getCustomMetadata());
            stream.loadNextBatch();
            if (root.getRowCount() != batch.rows()) {
                throw new IOException("%d rows, not %d".formatted(root.getRowCount(), batch.rows()));
            }
            return body.apply(new BatchReader(root));
        } catch (RunException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw damaged(schema, e);
        }
    }

    private static RunException damaged(BatchSchema schema, Exception cause) {
        return new RunException(
                FailureKind.INTERNAL,
                "Cannot read %s: the batch is corrupt (%s)".formatted(schema.kind(), cause.getMessage()),
                cause);
    }

    @Override
    public int rows() {
        return rows;
    }

    @Override
    public int[] ints(String name) {
        int[] values = new int[rows];
        RaggedVectors.whole(vector(name, IntVector.class).getDataBuffer())
                .asIntBuffer()
                .get(values);
        return values;
    }

    @Override
    public long[] longs(String name) {
        long[] values = new long[rows];
        RaggedVectors.whole(vector(name, BigIntVector.class).getDataBuffer())
                .asLongBuffer()
                .get(values);
        return values;
    }

    double[] doubles(String name) {
        double[] values = new double[rows];
        RaggedVectors.whole(vector(name, Float8Vector.class).getDataBuffer())
                .asDoubleBuffer()
                .get(values);
        return values;
    }

    @Override
    public String[] texts(String name) {
        return texts(vector(name, VarCharVector.class), rows);
    }

    int[][] intLists(String name) {
        ListVector list = vector(name, ListVector.class);
        IntBuffer data =
                RaggedVectors.whole(list.getDataVector().getDataBuffer()).asIntBuffer();
        int[][] values = new int[rows][];
        for (int row = 0; row < rows; row++) {
            values[row] = new int[length(list, row, data.limit())];
            data.get(list.getElementStartIndex(row), values[row]);
        }
        return values;
    }

    @Override
    public float[][] floatLists(String name) {
        ListVector list = vector(name, ListVector.class);
        FloatBuffer data =
                RaggedVectors.whole(list.getDataVector().getDataBuffer()).asFloatBuffer();
        float[][] values = new float[rows][];
        for (int row = 0; row < rows; row++) {
            values[row] = new float[length(list, row, data.limit())];
            data.get(list.getElementStartIndex(row), values[row]);
        }
        return values;
    }

    boolean[][] bitLists(String name) {
        ListVector list = vector(name, ListVector.class);
        ByteBuffer data = RaggedVectors.whole(list.getDataVector().getDataBuffer());
        boolean[][] values = new boolean[rows][];
        for (int row = 0; row < rows; row++) {
            values[row] = new boolean[length(list, row, 8 * data.limit())];
            int at = list.getElementStartIndex(row);
            for (int index = 0; index < values[row].length; index++, at++) {
                values[row][index] = (data.get(at >> 3) >> (at & 7) & 1) != 0;
            }
        }
        return values;
    }

    @Override
    public List<List<String>> textLists(String name) {
        ListVector list = vector(name, ListVector.class);
        VarCharVector data = (VarCharVector) list.getDataVector();
        String[] values = texts(data, data.getValueCount());
        List<List<String>> lists = new ArrayList<>(rows);
        for (int row = 0; row < rows; row++) {
            int from = list.getElementStartIndex(row);
            lists.add(List.of(Arrays.copyOfRange(values, from, from + length(list, row, values.length))));
        }
        return lists;
    }

    @Override
    public List<Map<String, String>> textMaps(String name) {
        String[] values = entryTexts(name, MapVector.VALUE_NAME);
        return maps(name, index -> values[index]);
    }

    List<Map<String, Attachment>> attachments() {
        String[] types = entryTexts("media_types", MapVector.VALUE_NAME);
        VarBinaryVector contents = (VarBinaryVector) entries("attachments").getChild(MapVector.VALUE_NAME);
        return maps("attachments", index -> new Attachment(types[index], contents.get(index)));
    }

    List<Map<String, Double>> scoreMaps(String name) {
        Float8Vector values = (Float8Vector) entries(name).getChild(MapVector.VALUE_NAME);
        return maps(name, values::get);
    }

    List<Map<String, double[]>> scoreListMaps(String name) {
        ListVector lists = (ListVector) entries(name).getChild(MapVector.VALUE_NAME);
        var data = RaggedVectors.whole(lists.getDataVector().getDataBuffer()).asDoubleBuffer();
        return maps(name, index -> {
            double[] values = new double[length(lists, index, data.limit())];
            data.get(lists.getElementStartIndex(index), values);
            return values;
        });
    }

    private StructVector entries(String name) {
        return (StructVector) vector(name, MapVector.class).getDataVector();
    }

    private String[] entryTexts(String name, String child) {
        return texts(
                (VarCharVector) entries(name).getChild(child), entries(name).getValueCount());
    }

    private <T> List<Map<String, T>> maps(String name, IntFunction<T> value) {
        MapVector map = vector(name, MapVector.class);
        String[] keys = entryTexts(name, MapVector.KEY_NAME);
        @SuppressWarnings({"unchecked", "rawtypes"})
        Map<String, T>[] maps = new Map[rows];
        for (int row = 0; row < rows; row++) {
            int start = map.getElementStartIndex(row);
            int length = length(map, row, keys.length);
            maps[row] = length == 0 ? Map.of() : new LinkedHashMap<>();
            for (int index = start; index < start + length; index++) {
                maps[row].put(keys[index], value.apply(index));
            }
        }
        return Arrays.asList(maps);
    }

    private static String[] texts(VarCharVector vector, int count) {
        byte[] all = new byte[Math.toIntExact(vector.getDataBuffer().capacity())];
        vector.getDataBuffer().getBytes(0, all);
        String[] values = new String[count];
        for (int row = 0; row < count; row++) {
            int start = vector.getStartOffset(row);
            values[row] = new String(all, start, vector.getEndOffset(row) - start, StandardCharsets.UTF_8);
        }
        return values;
    }

    /** Returns a list's length after a bounds check, so that a corrupt batch cannot cause a huge allocation. */
    private static int length(ListVector list, int row, int elements) {
        int start = list.getElementStartIndex(row);
        int end = list.getElementEndIndex(row);
        Objects.checkFromToIndex(start, end, elements);
        return end - start;
    }

    private <V extends FieldVector> V vector(String name, Class<V> type) {
        return type.cast(Objects.requireNonNull(root.getVector(name), "no column " + name));
    }
}
