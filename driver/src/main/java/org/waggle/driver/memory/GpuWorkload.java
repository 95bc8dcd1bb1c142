package org.waggle.driver.memory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Records;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.DecodingPrecision;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.SequenceCost;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.config.ScriptArguments;
import org.waggle.executor.gradient.MicroBatches;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.policy.ModelSpec;

/**
 * A model, engine settings and sequence lengths whose GPU memory is to be counted.
 *
 * @param config the text of a config.json
 * @param loraRank rank of an adapter on all linear layers; 0 for full fine-tuning
 * @param gpuBytes the GPU for which {@code offload: auto} is resolved, as if vLLM generated
 */
public record GpuWorkload(
        String config,
        int loraRank,
        Quantization quantization,
        Offload offload,
        long gpuBytes,
        Precision precision,
        Activations activations,
        int microBatchTokens,
        int headChunkTokens,
        int slots,
        List<Lengths> groups) {
    /** The tokens of a prompt, and of each of its completions. */
    public record Lengths(int prompt, List<Integer> completions) {}

    /** Returns the bytes that {@link MemoryPlan} reserves, and the {@link ScriptArguments} of every micro-batch. */
    public Map<String, Object> plan() {
        TextShape shape = ModelConfig.read(config, "config.json");
        ModelSpec spec = spec(shape);
        List<TrainingSequence> sequences = sequences(shape);
        int longest =
                sequences.stream().mapToInt(TrainingSequence::totalLength).max().orElse(0);
        GpuMemory memory = shape.gpuMemory(precision);
        long tokens = memory.microBatchTokens(microBatchTokens, 1, longest);
        Offload chosen = chosenOffload(spec, tokens);
        ComputeSettings settings = new ComputeSettings(
                OptionalInt.of(0), 1, 1, headChunkTokens, activations, precision, DecodingPrecision.EXACT, chosen);
        ScriptArguments arguments = new ScriptArguments(shape, settings);
        MicroBatches cut = new MicroBatches(microBatchTokens, sequence -> SequenceCost.of(sequence, shape, settings));
        Map<String, Object> plan = new HashMap<>();
        plan.put("model", arguments.model());
        plan.put("parameters", shape.layout().size());
        plan.put("values", shape.values());
        plan.put(
                "batches",
                cut.packed(sequences, shape.values()).stream()
                        .map(arguments::batch)
                        .toList());
        plan.put("offload", Records.kebab(chosen.name()));
        plan.put("training_bytes", trainingBytes(spec, chosen, tokens));
        plan.put("total_bytes", totalBytes(spec, chosen, tokens));
        if (spec.adapter() instanceof Lora lora) {
            plan.put("adapter", arguments.adapter(lora));
            plan.put("extras", arguments.extras(lora, spec::isQuantized));
        }
        if (shape.hasLmHead()) {
            plan.putAll(decoding(spec, arguments, longest));
        }
        return plan;
    }

    private Map<String, Object> decoding(ModelSpec spec, ScriptArguments arguments, int longest) {
        GpuMemory memory = spec.shape().gpuMemory(precision);
        int prompt = groups.stream().mapToInt(Lengths::prompt).max().orElse(0);
        double bytes = memory.cache().cache(slots, longest)
                + memory.decoding(slots, prompt, longest)
                + weights(spec, arguments.settings().offload()).expanded(Activations.RECOMPUTED);
        return Map.of("decoding", arguments.decoding(slots, prompt, longest), "decoding_bytes", bytes);
    }

    private ModelSpec spec(TextShape shape) {
        AdapterRecipe adapter =
                loraRank == 0 ? new AdapterRecipe.None() : new Lora(loraRank, loraRank, AdapterLayout.modules(shape));
        return QuantizedModels.spec(
                new ModelSpec("model", shape, Map.of(), new PromptRecipe.Plain(), adapter), quantization);
    }

    private Offload chosenOffload(ModelSpec spec, long tokens) {
        if (offload != Offload.AUTO) {
            return offload;
        }
        List<Offload> possible = Stream.of(Offload.NONE, Offload.ACTIVATIONS, Offload.BASE)
                .filter(each -> each == Offload.NONE || activations == Activations.RECOMPUTED)
                .filter(each -> OffloadSupport.findError(each, spec).isEmpty())
                .toList();
        return possible.stream()
                .filter(each -> totalBytes(spec, each, tokens) <= GpuFit.USABLE * gpuBytes)
                .findFirst()
                .orElse(possible.get(possible.size() - 1));
    }

    private double totalBytes(ModelSpec spec, Offload chosen, long tokens) {
        double weights = weights(spec, chosen).trained().stream()
                .filter(MemoryPart::onGpu)
                .mapToDouble(MemoryPart::bytes)
                .sum();
        return weights + (double) spec.parameters() * Float.BYTES + trainingBytes(spec, chosen, tokens);
    }

    private double trainingBytes(ModelSpec spec, Offload chosen, long tokens) {
        GpuMemory memory = spec.shape().gpuMemory(precision);
        return memory.training(activations, tokens, headChunkTokens)
                - memory.offloaded(chosen, tokens)
                + weights(spec, chosen).expanded(activations);
    }

    private WeightMemory weights(ModelSpec spec, Offload chosen) {
        return new WeightMemory(new BaseModel(spec, "", OptionalInt.empty()), precision, chosen, Device.GPU);
    }

    private List<TrainingSequence> sequences(TextShape shape) {
        List<TrainingSequence> sequences = new ArrayList<>();
        for (Lengths group : groups) {
            Check.that(group.prompt() >= 1, "prompt", group.prompt(), "must be >= 1");
            int[] prompt = new int[group.prompt()];
            // Equal prompts would be shared.
            prompt[0] = sequences.size();
            for (int length : group.completions()) {
                Check.that(
                        length >= 1 && length <= shape.maxPositions() - prompt.length,
                        "completion length",
                        length,
                        "must be >= 1, and fit the context length %d with its prompt".formatted(shape.maxPositions()));
                sequences.add(new TrainingSequence(
                        prompt, new int[length], new float[length], new float[length], new boolean[length]));
            }
        }
        return sequences;
    }
}
