package org.waggle.executor.model;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.storage.StoredTensors;

/** Finds the tensors of an adapter that only repeat its base model, as PEFT's {@code save_embedding_layers} writes. */
final class BaseCopies {
    private static final int CHUNK = 1 << 22;

    private BaseCopies() {}

    /** Returns the names of the adapter's tensors that equal the base model's. */
    static Set<String> in(WeightFiles adapter, Model base) {
        ModelShape shape = base.spec().shape();
        String tied = shape instanceof TextShape text
                ? StoredTensors.of(Set.of(), text).tiedEmbeddings().orElse("")
                : "";
        Set<String> copies = new TreeSet<>();
        for (Parameter parameter : shape.layout().parameters()) {
            String own = parameter.name();
            boolean isHead = own.equals(tied) || parameter.role() == Role.LM_HEAD;
            for (String name : isHead ? new TreeSet<>(List.of(own, ParameterLayout.HEAD)) : Set.of(own)) {
                String tensor = AdapterLayout.PREFIX + name;
                if (!parameter.isValueHead()
                        && adapter.has(tensor)
                        && isEqual(adapter, tensor, base.weights(), parameter)) {
                    copies.add(tensor);
                }
            }
        }
        return copies;
    }

    private static boolean isEqual(WeightFiles adapter, String tensor, InitialWeights base, Parameter parameter) {
        long[] shape = parameter.shape().stream().mapToLong(Integer::longValue).toArray();
        boolean isEqual = Arrays.equals(adapter.spec(tensor).shape(), shape);
        for (long from = 0; isEqual && from < parameter.size(); from += CHUNK) {
            float[] values = new float[(int) Math.min(CHUNK, parameter.size() - from)];
            adapter.read(tensor, from, values, 0, values.length);
            isEqual = Arrays.equals(values, base.read(parameter.offset() + from, values.length));
        }
        return isEqual;
    }
}
