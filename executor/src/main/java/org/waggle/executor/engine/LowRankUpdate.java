package org.waggle.executor.engine;

import ai.djl.Device;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * The update scale · B A that a LoRA adapter adds to one matrix, in float32 and in native memory. The product is
 * computed whole, because libtorch's rounding can depend on the shape.
 */
public final class LowRankUpdate implements AutoCloseable {
    private final TorchRuntime runtime = TorchRuntime.instance();
    private final PtNDManager manager = runtime.manager(Device.cpu());
    private final PtNDArray product;
    private final float scale;

    /**
     * Computes the update on the CPU from the LoRA factors A [rank, inputs] and B [outputs, rank], both in row-major
     * order.
     */
    public LowRankUpdate(AdapterLayout.Target target, float[] a, float[] b, double scale) {
        this.scale = (float) scale;
        try (TorchArguments arguments = new TorchArguments()) {
            arguments
                    .tensor(matrix(target.a(), a))
                    .tensor(matrix(target.b(), b))
                    .flag(target.base().isTransposed());
            int threads = Runtime.getRuntime().availableProcessors();
            this.product = runtime.script()
                    .tensors(threads, "low_rank_product", arguments, manager)
                    .get(0);
        } catch (RuntimeException e) {
            manager.close();
            throw e;
        }
    }

    private PtNDArray matrix(Parameter parameter, float[] values) {
        return Tensors.floats(manager, values, parameter.rows(), parameter.columns());
    }

    /** Returns consecutive values, in the order in which the base model stores the matrix. */
    public float[] read(long from, int length) {
        float[] values = new float[length];
        try (TorchArguments arguments = new TorchArguments();
                PtNDArray piece = runtime.script()
                        .view("piece", arguments.tensor(product).integer(from).integer(length), manager)) {
            Tensors.floats(piece).get(values);
        }
        for (int i = 0; i < length; i++) {
            values[i] *= scale;
        }
        return values;
    }

    @Override
    public void close() {
        manager.close();
    }
}
