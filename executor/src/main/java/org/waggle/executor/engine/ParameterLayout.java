package org.waggle.executor.engine;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.executor.engine.optimizer.FlatRange;

/** The offsets of a model's parameters in one flat vector. Names and shapes are those of Hugging Face. */
public final class ParameterLayout {
    /** Name of an untied LM head in a checkpoint. */
    public static final String HEAD = "lm_head.weight";

    /** Name of the value head's weight, as in transformers' classifiers. */
    public static final String VALUES = "score.weight";

    /** Name of the value head's bias, which only a critic has. */
    public static final String VALUE_BIAS = "score.bias";

    /** Libraries of matrix products choose their code, and so their rounding, by addresses modulo 256 bytes. */
    private static final int ALIGNMENT = 128;

    private static final Pattern EXPERT = Pattern.compile("\\.experts\\.\\d+\\.");

    /**
     * One parameter.
     *
     * @param name Hugging Face's name
     * @param shape extents, outermost first: [size], [rows, columns], or more for a convolution kernel
     * @param offset index of its first value in the flat vector
     * @param role how the model uses it
     */
    public record Parameter(String name, List<Integer> shape, long offset, Role role) implements Serializable {
        /** Number of values. */
        public long size() {
            long size = 1;
            for (int side : shape) {
                size *= side;
            }
            return size;
        }

        /** Returns its place in the flat vector. */
        FlatRange range() {
            return new FlatRange(offset, offset + size());
        }

        /**
         * Returns whether this parameter belongs to the value or classification head. That head comes last in the flat
         * vector of both a model and an adapter.
         */
        public boolean isValueHead() {
            return role == Role.CLASSIFIER;
        }

        /** Whether it is the matrix of a linear layer that LoRA can adapt. */
        public boolean isLinear() {
            return role == Role.LINEAR || role == Role.STACKED_LINEAR || isTransposed();
        }

        /** Whether it is a linear layer stored as [inputs, outputs]. */
        public boolean isTransposed() {
            return role == Role.TRANSPOSED_LINEAR || role == Role.STACKED_TRANSPOSED_LINEAR;
        }

        /** Whether it belongs to a routed expert of a mixture. */
        public boolean isExpert() {
            return EXPERT.matcher(name).find();
        }

        /** Returns a name that this parameter shares with its counterparts in the layer's other experts. */
        String nameWithoutExpert() {
            return EXPERT.matcher(name).replaceFirst(".experts.");
        }

        /** Returns the name without its last part: {@code lm_head} for {@code lm_head.weight}. */
        public String module() {
            return new Weight(name, shape, role).module();
        }

        /** Whether it is a matrix or a kernel of higher rank; vectors (norms, biases) get no weight decay. */
        public boolean isMatrix() {
            return shape.size() >= 2;
        }

        /** Returns the size of the first dimension. */
        public int rows() {
            return shape.get(0);
        }

        /** Returns the product of all dimensions but the first; 0 for a vector. */
        public long columns() {
            return isMatrix() ? size() / rows() : 0;
        }
    }

    private final List<Parameter> parameters;
    private final List<List<Parameter>> groups;
    private final List<long[]> cuts;
    private final long size;

    private ParameterLayout(Builder builder) {
        this.parameters = List.copyOf(builder.parameters);
        this.groups = List.copyOf(builder.groups);
        this.cuts = List.copyOf(builder.cuts);
        this.size = builder.size;
    }

    /** The parameters in the order of their offsets, without gaps. */
    public List<Parameter> parameters() {
        return parameters;
    }

    /**
     * Returns the parameters in groups, one group per tensor that the TorchScript code receives. Fused parameters share
     * a group.
     */
    public List<List<Parameter>> groups() {
        return groups;
    }

    /**
     * Returns the index in {@link #groups} at which the value head starts, or the number of groups if there is no value
     * head.
     */
    public int valueHeadGroup() {
        return (int)
                groups.stream().takeWhile(group -> !group.get(0).isValueHead()).count();
    }

    /** Number of values of the flat vector. */
    public long size() {
        return size;
    }

    /**
     * Returns the layout of a vector that holds only some groups, with the gaps that align each as it is here. Their
     * parameters keep the offsets that they have here, whereas {@link #size} and {@link #cuts} describe that vector.
     */
    ParameterLayout select(Predicate<List<Parameter>> isHeld) {
        Builder selected = new Builder();
        groups.stream().filter(isHeld).forEach(group -> {
            selected.size += gap(group.get(0).offset(), selected.size);
            selected.append(group);
        });
        return selected.build();
    }

    /** Returns how many values a part of this size skips before the one that has this offset in the whole vector. */
    static long gap(long offset, long size) {
        return Math.floorMod(offset - size, ALIGNMENT);
    }

    /** Returns where the parameters are in the whole model's vector. */
    public List<FlatRange> ranges() {
        return parameters.stream().map(Parameter::range).toList();
    }

    /** Returns (offset, rows, columns) for each tensor of the script's weight list, [n * 3]; a vector has 0 columns. */
    public long[] cuts() {
        return cuts.stream().flatMapToLong(Arrays::stream).toArray();
    }

    /** Appends parameters in the order of the flat vector. */
    public static final class Builder {
        private final List<Parameter> parameters = new ArrayList<>();
        private final List<long[]> cuts = new ArrayList<>();
        private final List<List<Parameter>> groups = new ArrayList<>();
        private long size;

        /** Appends parameters that differ only in their first extent, and that scripts use as one tensor. */
        public Builder fused(Weight... parts) {
            List<Parameter> group = new ArrayList<>();
            long offset = size;
            for (Weight part : parts) {
                Parameter parameter = new Parameter(part.name(), part.shape(), offset, part.role());
                group.add(parameter);
                offset += parameter.size();
            }
            append(List.copyOf(group));
            return this;
        }

        private void append(List<Parameter> group) {
            long rows = group.stream().mapToLong(Parameter::rows).sum();
            parameters.addAll(group);
            groups.add(group);
            cuts.add(new long[] {size, rows, group.get(0).columns()});
            size += group.stream().mapToLong(Parameter::size).sum();
        }

        /** Returns the layout of the parameters appended so far. */
        public ParameterLayout build() {
            return new ParameterLayout(this);
        }
    }
}
