package org.waggle.executor.engine.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.EncoderTokens;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.PrefillLimits;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.general.NetworkSettings;
import org.waggle.executor.engine.general.NetworkShape;
import org.waggle.executor.engine.tuned.DecoderLayout;
import org.waggle.executor.engine.tuned.DecoderShape;
import org.waggle.executor.engine.tuned.ScriptNumbers;

/**
 * Describes what the engine passes to its scripts, as maps, lists and arrays, so that PyTorch can replay the calls
 * without weights. The keys are the arguments' names in api.py and network_api.py.
 */
public record ScriptArguments(TextShape shape, ComputeSettings settings) {
    /** Returns the model's settings and the shapes of its weights; on the general path, also its script. */
    public Map<String, Object> model() {
        if (shape instanceof NetworkShape general) {
            NetworkSettings numbers = new NetworkSettings(general.network(), settings);
            return Map.of(
                    "script", general.network().script(),
                    "weights", named(general, shape.layout()),
                    "settings", numbers.values(),
                    "frequencies", numbers.frequencies());
        }
        DecoderShape tuned = (DecoderShape) shape;
        return Map.of(
                "cuts", shape.layout().cuts(),
                "numbers", ScriptNumbers.of(tuned, settings, new DecoderLayout(tuned)),
                "frequencies", tuned.rotary().inverseFrequencies(tuned.headSize()));
    }

    /** Returns the layout of an adapter. */
    public Map<String, Object> adapter(Lora lora) {
        AdapterLayout layout = AdapterLayout.of(shape, lora);
        return shape instanceof NetworkShape general
                ? Map.of("size", layout.size(), "trained", named(general, layout.withoutPrefix()))
                : Map.of(
                        "size",
                        layout.size(),
                        "cuts",
                        layout.cuts(),
                        "rows",
                        layout.places(shape.layout()),
                        "wholes",
                        layout.wholes());
    }

    /**
     * Returns the parameter groups and adapter layout from which {@code FrozenLoader} and {@code Adapter.factors} build
     * the script's argument {@code extras}.
     *
     * @param quantized tests whether a matrix of the base model is in NF4
     */
    public Map<String, Object> extras(Lora lora, Predicate<Parameter> quantized) {
        ParameterLayout base = shape.layout();
        AdapterLayout adapter = AdapterLayout.of(shape, lora);
        List<Map<String, Object>> groups = new ArrayList<>();
        for (List<Parameter> group : base.groups()) {
            Object key = shape instanceof NetworkShape general
                    ? general.network().nameInScript(group.get(0).name())
                    : groups.size();
            List<Map<String, Object>> parts = group.stream()
                    .filter(Parameter::isLinear)
                    .map(part -> Map.<String, Object>of(
                            "shape", part.shape(), "transposed", part.isTransposed(), "nf4", quantized.test(part)))
                    .toList();
            groups.add(Map.of("key", key, "parts", parts));
        }
        return Map.of("groups", groups, "cuts", adapter.cuts(), "joins", adapter.joins(base));
    }

    /** Returns the packed tokens of a batch. */
    public Map<String, Object> batch(TokenBatch batch) {
        Map<String, Object> arguments =
                new HashMap<>(Map.of("plan", batch.plan(), "sizes", batch.sizes(), "selected", batch.selection()));
        if (shape.isEncoder()) {
            EncoderTokens tokens = EncoderTokens.of(batch);
            arguments.putAll(Map.of(
                    "plan", tokens.packed().plan(), "sizes", tokens.packed().sizes(), "selected", tokens.selection()));
        }
        arguments.put(
                "lengths",
                batch.families().stream()
                        .flatMap(family -> family.completions().stream())
                        .map(tokens -> tokens.length)
                        .toList());
        return arguments;
    }

    /**
     * Returns the largest decoding shapes, assuming that every slot has its own prompt: the rows and tokens of a
     * prefill ({@code ids}) and of the KV cache ({@code cache}), and the tokens of an append and of one span
     * ({@code append}).
     */
    public Map<String, Object> decoding(int slots, int promptTokens, int tokens) {
        int length = Padding.prompt(promptTokens);
        return Map.of(
                "ids", List.of(Math.min(Padding.rows(slots), PrefillLimits.rowsPerPart(length)), length),
                "append",
                        List.of(
                                PrefillLimits.maxAppendTokens(slots, tokens),
                                Math.min(tokens, PrefillLimits.SPAN_TOKENS)),
                "cache", List.of(Padding.rows(slots), Padding.cache(tokens)));
    }

    private static Map<String, List<Integer>> named(NetworkShape general, ParameterLayout layout) {
        String head = general.lmHead().orElse("");
        Map<String, List<Integer>> shapes = new LinkedHashMap<>();
        for (Parameter parameter : layout.parameters()) {
            shapes.put(general.network().nameInScript(parameter.name()), parameter.shape());
            if (parameter.name().equals(head)) {
                shapes.put(ParameterLayout.HEAD, parameter.shape());
            }
        }
        return shapes;
    }
}
