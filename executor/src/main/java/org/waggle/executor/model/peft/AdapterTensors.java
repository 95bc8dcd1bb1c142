package org.waggle.executor.model.peft;

import java.io.Serializable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.storage.StoredTensors;
import org.waggle.executor.model.storage.StoredWeights;

/**
 * Reads PEFT's tensors as LoRA matrices A and B of one rank and scale, in each of the adapter's layers.
 *
 * <p>A smaller rank is padded with zeros, and a module without an adapter is all zeros. That leaves B A unchanged, and
 * the zeros get no gradient. A module's own scale is multiplied into its B.
 *
 * <p>For the E stacked experts of transformers 5 and rank r, PEFT stores A as [E, r, inputs] and B as [outputs, r, E],
 * flattened to matrices. The gate and up projections share their A.
 *
 * @param parameters which of {@code gate_up_proj} and {@code down_proj} are adapted; empty without stacked experts
 */
public record AdapterTensors(StoredTensors file, Set<String> parameters, AdapterModules modules) {
    public static final String A = ".lora_A.weight";
    public static final String B = ".lora_B.weight";
    static final String GATE_UP = "gate_up_proj";
    static final String DOWN = "down_proj";

    private static final Pattern EXPERT =
            Pattern.compile("(.*\\.experts)\\.(\\d+)\\.(gate|up|down|gate_up)_proj(\\.lora_[AB]\\.weight)");

    /** Returns the name of the stored tensor that contains the named LoRA matrix. */
    String storedName(String name) {
        Matcher expert = EXPERT.matcher(name);
        if (!expert.matches() || !parameters.contains(isDown(expert) ? DOWN : GATE_UP)) {
            return name;
        }
        // PEFT wraps the experts once for each parameter; gate_up_proj has the inner wrapper.
        return expert.group(1) + (!isDown(expert) && parameters.contains(DOWN) ? ".base_layer" : "") + expert.group(4);
    }

    /**
     * Returns an adapter's tensor names, with each stacked tensor replaced by the per-expert matrices that it contains.
     */
    public Set<String> unstacked(Set<String> tensors, Stream<String> matrices) {
        Set<String> names = new TreeSet<>(tensors);
        matrices.filter(name -> tensors.contains(storedName(name))).forEach(name -> {
            names.remove(storedName(name));
            names.add(name);
        });
        return names;
    }

    /** Returns the adapter's weights. {@code open} validates and opens tensors of the adapter's file. */
    public InitialWeights weights(List<Parameter> trained, Function<List<Parameter>, StoredWeights> open) {
        List<Parameter> present = present(trained);
        if (present.isEmpty() || (parameters.isEmpty() && modules.isUniform() && present.size() == trained.size())) {
            return open.apply(file.renamed(trained));
        }
        int experts = trained.stream()
                .map(parameter -> EXPERT.matcher(parameter.name()))
                .filter(Matcher::matches)
                .mapToInt(expert -> Integer.parseInt(expert.group(2)) + 1)
                .max()
                .orElse(1);
        List<Slice> slices =
                present.stream().map(parameter -> slice(parameter, experts)).toList();
        List<Parameter> stored = slices.stream().map(Slice::source).distinct().toList();
        return new Sliced(open.apply(stored), slices);
    }

    /** Returns a hint if further training would differ from PEFT's. */
    public Optional<Warning> hint(List<Parameter> trained) {
        return present(trained).stream()
                .map(Parameter::name)
                .filter(name -> name.endsWith(B))
                .map(this::patternName)
                .filter(module -> modules.relativeScale(module) != 1)
                .findFirst()
                .map(module -> WarningKind.ADAPTER_MODULE_SCALE.of(
                        "%s has a LoRA scale of its own, which is multiplied into its B; the outputs equal PEFT's, but further training uses the adapter's default scale"
                                .formatted(module)));
    }

    /** Returns the full name of the module that a LoRA matrix adapts. */
    public static String module(String matrix) {
        return matrix.substring(AdapterLayout.PREFIX.length()).replaceFirst("\\.lora_[AB]\\.weight$", "");
    }

    private List<Parameter> present(List<Parameter> trained) {
        return file.renamed(trained).stream()
                .filter(parameter -> file.has(storedName(parameter.name())))
                .toList();
    }

    /** Returns the name by which PEFT looks up the rank and alpha of a matrix. */
    private String patternName(String matrix) {
        Matcher expert = EXPERT.matcher(matrix);
        boolean isStacked = expert.matches() && !storedName(matrix).equals(matrix);
        return module(isStacked ? expert.group(1) + "." + (isDown(expert) ? DOWN : GATE_UP) : matrix);
    }

    private Slice slice(Parameter target, int experts) {
        String name = file.find(storedName(target.name()));
        Matcher expert = EXPERT.matcher(target.name());
        boolean isStacked = expert.matches() && !storedName(target.name()).equals(target.name());
        int count = isStacked ? experts : 1;
        int index = isStacked ? Integer.parseInt(expert.group(2)) : 0;
        boolean isFused = isStacked && expert.group(3).matches("gate|up");
        String module = patternName(target.name());
        int stored = modules.rank(module);
        int rows = target.rows();
        int columns = width(target);
        if (name.endsWith(A)) {
            return new Slice(
                    target, matrix(name, count * stored, columns), index * stored * columns, 1, stored, columns, 1);
        }
        if (name.endsWith(B)) {
            int firstRow = isFused && expert.group(3).equals("up") ? rows : 0;
            Parameter source = matrix(name, isFused ? 2 * rows : rows, stored * count);
            return new Slice(
                    target,
                    source,
                    firstRow * stored * count + index,
                    count,
                    rows,
                    stored,
                    modules.relativeScale(module));
        }
        return new Slice(target, target, 0, 1, rows, columns, 1);
    }

    /** Returns the length of a row, which is 1 in a head's bias. */
    private static int width(Parameter parameter) {
        return Math.toIntExact(parameter.size() / parameter.rows());
    }

    private static boolean isDown(Matcher expert) {
        return expert.group(3).equals("down");
    }

    private static Parameter matrix(String name, int rows, int columns) {
        return new Parameter(name, List.of(rows, columns), 0, Role.OTHER);
    }

    /**
     * Locates a LoRA matrix in a stored tensor. The target's upper left [rows, columns] block is every
     * {@code stride}-th value of the source, from index {@code first}, times {@code scale}; the rest is zero.
     */
    private record Slice(Parameter target, Parameter source, int first, int stride, int rows, int columns, float scale)
            implements Serializable {
        boolean isWhole() {
            return !target.name().endsWith(A) && !target.name().endsWith(B);
        }

        float value(float[] stored, long index) {
            int row = (int) (index / width(target));
            int column = (int) (index % width(target));
            return row < rows && column < columns ? scale * stored[first + (row * columns + column) * stride] : 0;
        }
    }

    private record Sliced(StoredWeights stored, List<Slice> slices) implements InitialWeights {
        @Override
        public float[] read(long from, int length) {
            float[] values = new float[length];
            Map<Parameter, float[]> tensors = new HashMap<>();
            try (WeightFiles files = stored.open()) {
                for (Slice slice : slices) {
                    long offset = slice.target().offset();
                    long begin = Math.max(from, offset);
                    long end = Math.min(from + length, offset + slice.target().size());
                    if (begin < end && slice.isWhole()) {
                        // Embeddings are too large to read whole for each range.
                        files.read(slice.source().name(), begin - offset, values, (int) (begin - from), (int)
                                (end - from));
                    } else if (begin < end) {
                        float[] tensor = tensors.computeIfAbsent(slice.source(), source -> tensor(files, source));
                        for (long i = begin; i < end; i++) {
                            values[(int) (i - from)] = slice.value(tensor, i - offset);
                        }
                    }
                }
            }
            return values;
        }

        private static float[] tensor(WeightFiles files, Parameter source) {
            float[] values = new float[Math.toIntExact(source.size())];
            files.read(source.name(), 0, values, 0, values.length);
            return values;
        }
    }
}
