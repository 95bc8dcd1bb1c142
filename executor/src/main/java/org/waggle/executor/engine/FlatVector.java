package org.waggle.executor.engine;

import ai.djl.Device;
import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.Shape;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.ShortBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.waggle.common.data.BFloat16;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/**
 * A flat vector in libtorch's memory, on the device of its manager, that Java fills and reads in pieces. Its values are
 * rounded to the requested precision, but may be stored in a wider dtype.
 */
public final class FlatVector {
    /** Number of values written or read per chunk. */
    private static final int PIECE = 1 << 20;

    private final TorchRuntime runtime;
    private final PtNDManager manager;
    private final PtNDArray values;
    private final int threads;
    private final Precision precision;
    private final Precision held;
    private final long size;

    public FlatVector(PtNDManager manager, int threads, Precision precision, long size) {
        this(manager, threads, precision, TorchRuntime.instance().computed(precision, manager.getDevice()), size);
    }

    public FlatVector(PtNDManager manager, int threads, Precision precision, Precision held, long size) {
        this.runtime = TorchRuntime.instance();
        this.threads = threads;
        this.manager = manager;
        this.precision = precision;
        this.held = held;
        this.size = size;
        this.values = vector(manager, held, size);
    }

    /** Returns a float32 vector in host memory, with arbitrary values. The caller must {@link #free} it. */
    public static FlatVector onCpu(long size) {
        return new FlatVector(TorchRuntime.instance().manager(Device.cpu()), 1, Precision.FLOAT32, size);
    }

    /**
     * Allocates a vector through the script, because DJL can neither create a bfloat16 tensor nor query its dtype; Java
     * sees only bytes. Gradient mode is on, because a tensor created without it can never have gradients.
     */
    private PtNDArray vector(PtNDManager owner, Precision type, long length) {
        try (PtNDArray beside = (PtNDArray) owner.create(0f);
                PtNDArray of = Tensors.longs(owner, new long[] {length, Tensors.dtypeCode(type)}, 2)) {
            return script().withGradients(threads, "vector", new NDList(beside, of), owner)
                    .get(0);
        }
    }

    /** Returns the values without a copy; the vector's manager owns them. */
    public PtNDArray tensor() {
        return values;
    }

    /** Returns the manager that owns the values. */
    public PtNDManager manager() {
        return manager;
    }

    /** Returns the dtype in which the values are stored. */
    public Precision precision() {
        return precision;
    }

    /** Sets all values to 0, in place. */
    public void zero() {
        try (TorchArguments arguments = new TorchArguments()) {
            run("zero", arguments.tensor(values));
        }
    }

    /** Copies a buffer of whole values to an offset. */
    void fill(long offset, ByteBuffer piece) {
        int count = piece.remaining() / precision.bytes();
        requireRange(offset, offset + count, size);
        copy(offset, count, piece);
    }

    /** Copies device values to an offset, rounded to the precision. */
    void fill(long offset, DeviceValues values) {
        requireRange(offset, offset + values.length(), size);
        try (PtNDManager scope = scope();
                TorchArguments arguments = new TorchArguments()) {
            arguments
                    .tensor(piece(offset, values.length(), scope))
                    .source(values.tensor(scope), scope.getDevice())
                    .integer(Tensors.dtypeCode(precision));
            run("round_copy", arguments);
        }
    }

    /** Sets all values from a source, which must provide each exactly once. */
    public void load(WeightSource source) {
        undivided().load(source);
    }

    /** Returns these values as the source of another vector of the same size and precision, on any device. */
    public WeightSource asSource() {
        return undivided().asSource();
    }

    private DividedVector undivided() {
        return new DividedVector(VectorDivision.whole(size), List.of(this));
    }

    /** Returns a view of rank 1 or 2 for each fused parameter group of a layout. */
    public List<PtNDArray> views(ParameterLayout layout, PtNDManager owner) {
        try (PtNDManager scope = scope()) {
            long[] cuts = layout.cuts();
            PtNDArray table = Tensors.longs(scope, cuts, cuts.length / 3, 3);
            return script().withoutGradients(threads, "views", new NDList(values, table), owner);
        }
    }

    /** Like {@link #views}, but a parameter of a higher rank has its own shape. */
    public List<PtNDArray> shaped(ParameterLayout layout, PtNDManager owner) {
        List<PtNDArray> views = views(layout, owner);
        return IntStream.range(0, views.size())
                .mapToObj(i -> views.get(i).reshape(inScript(layout.groups().get(i), views.get(i))))
                .toList();
    }

    /** Returns the shape in which scripts take a group's tensor: its own, but a convolution kernel has all its axes. */
    public static Shape inScript(List<ParameterLayout.Parameter> group, PtNDArray tensor) {
        List<Integer> extents = group.get(0).shape();
        return extents.size() > 2
                ? new Shape(extents.stream().mapToLong(Integer::longValue).toArray())
                : tensor.getShape();
    }

    /** Returns a tensor view of each parameter, by name. The parameter layout must have no fused parameters. */
    public Map<String, PtNDArray> named(ParameterLayout layout, PtNDManager owner) {
        Iterator<PtNDArray> views = shaped(layout, owner).iterator();
        Map<String, PtNDArray> named = new LinkedHashMap<>();
        layout.parameters().forEach(parameter -> named.put(parameter.name(), views.next()));
        return named;
    }

    /** Sets all values, in chunks much smaller than a shard. */
    void write(float[] all) {
        for (int from = 0; from < all.length; from += PIECE) {
            int count = Math.min(PIECE, all.length - from);
            ByteBuffer piece = ByteBuffer.allocate(count * Float.BYTES).order(ByteOrder.nativeOrder());
            piece.asFloatBuffer().put(all, from, count);
            fill(from, piece);
        }
    }

    /**
     * Passes float32 values to a reader in host memory. The pieces are small enough for the C library to reuse their
     * memory, which the OS would otherwise have to zero each time.
     */
    void read(long from, int count, Consumer<FloatBuffer> reader) {
        requireRange(from, from + count, size);
        for (long done = 0; done < count; done += PIECE) {
            try (PtNDManager scope = scope()) {
                PtNDArray piece = piece(from + done, Math.min(PIECE, count - done), scope);
                reader.accept(Tensors.floats(piece.toDevice(Device.cpu(), false)));
            }
        }
    }

    /** Returns a manager for the temporary tensors of one call, on the vector's device. */
    PtNDManager scope() {
        return (PtNDManager) manager.newSubManager();
    }

    /** Calls a method of the engine's TorchScript module. */
    void run(String method, TorchArguments arguments) {
        script().run(threads, method, arguments);
    }

    private TorchScript script() {
        return runtime.script().besideBackwardPasses();
    }

    /** Frees the vector and all other tensors of its manager. */
    public void free() {
        manager.close();
    }

    /** Copies {@code count} values, from index {@code first} of a vector of the same precision, to index {@code to}. */
    public void copy(long to, FlatVector source, long first, long count) {
        try (PtNDManager scope = scope();
                TorchArguments arguments = new TorchArguments()) {
            arguments.tensor(piece(to, count, scope)).source(source.piece(first, count, scope), scope.getDevice());
            run("copy", arguments);
        }
    }

    private void copy(long offset, int count, ByteBuffer piece) {
        try (PtNDManager scope = scope()) {
            PtNDArray place = piece(offset, count, scope);
            if (place.getDevice().isGpu()) {
                upload(place, count, piece);
            } else if (held == precision) {
                Tensors.bytes(place).put(piece);
            } else {
                widen(piece.duplicate().order(ByteOrder.LITTLE_ENDIAN).asShortBuffer(), Tensors.floats(place));
            }
        }
    }

    private static void widen(ShortBuffer from, FloatBuffer to) {
        for (int i = 0; i < from.limit(); i++) {
            to.put(i, BFloat16.widen(from.get(i)));
        }
    }

    private void upload(PtNDArray place, int count, ByteBuffer piece) {
        try (PtNDManager cpu = runtime.manager(Device.cpu());
                TorchArguments arguments = new TorchArguments()) {
            PtNDArray source = vector(cpu, precision, count);
            Tensors.bytes(source).put(piece);
            run("copy", arguments.tensor(place).source(source, place.getDevice()));
        }
    }

    /**
     * Returns the float32 values in {@code [from, to)}. On the CPU this is the vector's own memory, which must not be
     * modified and is valid until its manager closes.
     */
    public FloatBuffer slice(long from, long to) {
        requireRange(from, to, size);
        if (from == to) {
            return FloatBuffer.allocate(0);
        }
        if (values.getDevice().isGpu()) {
            return Tensors.floats(piece(from, to - from, manager).toDevice(Device.cpu(), true));
        }
        // The vector owns the memory, so the buffer outlives the view.
        try (PtNDManager scope = scope()) {
            return Tensors.floats(piece(from, to - from, scope));
        }
    }

    PtNDArray piece(long from, long count, PtNDManager scope) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.tensor(values).integer(from).integer(count);
            return script().view("piece", arguments, scope);
        }
    }

    static void requireRange(long from, long to, long size) {
        if (from < 0 || from > to || to > size) {
            throw new RunException(
                    FailureKind.INTERNAL,
                    "Invalid range: [%d, %d) (must be within a vector of %d values)".formatted(from, to, size));
        }
    }
}
