package org.waggle.executor.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.waggle.common.architecture.Weight;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.optimizer.FlatRange;

/**
 * The layout of a LoRA adapter's parameters in one flat float32 vector: A and then B for each target, in the order of
 * the base model's vector, then the parameters that are trained in full, of which a value head comes last. Names and
 * shapes follow PEFT.
 */
public final class AdapterLayout {
    /** PEFT's prefix for the base model's parameter names. */
    public static final String PREFIX = "base_model.model.";

    private static final Pattern LAYER = Pattern.compile("\\.(\\d{1,9})\\.");

    /**
     * An adapted matrix of the base model and its LoRA factors.
     *
     * @param base the matrix W, [outputs, inputs] or transposed, in the base model's vector
     * @param a A, [rank, inputs], in the adapter's vector
     * @param b B, [outputs, rank], in the adapter's vector
     */
    public record Target(Parameter base, Parameter a, Parameter b) {}

    /**
     * A parameter of a value head or of {@link SavedModules}, which is trained in full and initialized from the base
     * model.
     *
     * @param base its location in the base model's vector
     * @param own its location in the adapter's vector
     */
    public record Whole(Parameter base, Parameter own) {}

    private final List<Target> targets = new ArrayList<>();
    private final List<Whole> wholes = new ArrayList<>();
    private final List<FlatRange> ranges = new ArrayList<>();
    private long size;

    private AdapterLayout() {}

    /** Computes the adapter layout for a model. */
    public static AdapterLayout of(ModelShape shape, Lora lora) {
        AdapterLayout layout = new AdapterLayout();
        List<Parameter> parameters = shape.layout().parameters();
        parameters.stream()
                .filter(parameter -> parameter.isLinear() && isTarget(parameter.module(), lora))
                .forEach(parameter -> layout.add(parameter, lora.rank()));
        SavedModules saved = new SavedModules(shape, lora);
        saved.copied().forEach(parameter -> layout.addWhole(parameter, saved.nameOfCopy(parameter)));
        parameters.stream().filter(Parameter::isValueHead).forEach(head -> layout.addWhole(head, head.name()));
        return layout;
    }

    /** Returns the layout of a vector that holds only what adapts one part of the model. */
    public AdapterLayout within(ModelPart part) {
        Set<Parameter> held = Set.copyOf(part.layout().parameters());
        AdapterLayout own = new AdapterLayout();
        targets.stream()
                .filter(target -> held.contains(target.base()))
                .forEach(target ->
                        own.targets.add(new Target(target.base(), own.moved(target.a()), own.moved(target.b()))));
        wholes.stream()
                // The copy of a tied LM head has no parameter of its own in the base.
                .filter(whole -> whole.base().role() == Role.LM_HEAD ? part.isLast() : held.contains(whole.base()))
                .forEach(whole -> own.wholes.add(new Whole(whole.base(), own.moved(whole.own()))));
        return own;
    }

    private Parameter moved(Parameter parameter) {
        Parameter here = new Parameter(parameter.name(), parameter.shape(), size, parameter.role());
        ranges.add(parameter.range());
        size += parameter.size();
        return here;
    }

    /** Returns where the parameters of a layout from {@link #within} are in the whole adapter's vector. */
    public List<FlatRange> ranges() {
        return List.copyOf(ranges);
    }

    private static boolean isTarget(String module, Lora lora) {
        return lora.targets().stream().anyMatch(target -> ("." + module).endsWith("." + target))
                && isIn(lora.layers(), module);
    }

    /** Returns whether a module is in one of some layers. An empty list stands for the whole model. */
    public static boolean isIn(List<Integer> layers, String module) {
        return layers.isEmpty() || layer(module).filter(layers::contains).isPresent();
    }

    /** Returns the layer that a module is in: as in PEFT, the first number in its name. */
    public static Optional<Integer> layer(String module) {
        return LAYER.matcher(module).results().findFirst().map(number -> Integer.valueOf(number.group(1)));
    }

    /** Returns the full names of the modules that LoRA can adapt. */
    public static List<String> modules(ModelShape shape) {
        return shape.layout().parameters().stream()
                .filter(Parameter::isLinear)
                .map(Parameter::module)
                .toList();
    }

    /** The parameters in the order of their offsets, without gaps. */
    public List<Parameter> parameters() {
        return Stream.concat(
                        targets.stream().flatMap(target -> Stream.of(target.a(), target.b())),
                        wholes.stream().map(Whole::own))
                .toList();
    }

    /** Returns the adapted matrices, in the order of both flat vectors. */
    public List<Target> targets() {
        return List.copyOf(targets);
    }

    /** Returns the parameters that are trained in full, in the order of the adapter's vector. */
    public List<Whole> wholes() {
        return List.copyOf(wholes);
    }

    /** Number of values of the flat vector. */
    public long size() {
        return size;
    }

    /**
     * Returns the offset, rows and columns of each adapted base matrix W and of its LoRA factors A and B, [targets *
     * 9].
     */
    public long[] cuts() {
        return cuts(targets.stream().flatMap(target -> Stream.of(target.base(), target.a(), target.b())));
    }

    /** Returns 1 for each adapted base matrix that is stored transposed, and 0 for the others, [targets]. */
    public int[] transposed() {
        return targets.stream()
                .mapToInt(target -> target.base().isTransposed() ? 1 : 0)
                .toArray();
    }

    /** Returns the layout of the adapter's parameters, named without PEFT's prefix. */
    public ParameterLayout withoutPrefix() {
        ParameterLayout.Builder layout = new ParameterLayout.Builder();
        for (Parameter parameter : parameters()) {
            layout.fused(new Weight(parameter.name().substring(PREFIX.length()), parameter.shape(), parameter.role()));
        }
        return layout.build();
    }

    /** Returns (offset, rows, columns) of each fully trained matrix in the base and in the adapter, [matrices * 6]. */
    public long[] wholeCuts() {
        return cuts(wholes.stream().flatMap(whole -> Stream.of(whole.base(), whole.own())));
    }

    private static long[] cuts(Stream<Parameter> matrices) {
        return matrices.flatMapToLong(matrix -> LongStream.of(matrix.offset(), matrix.rows(), matrix.columns()))
                .toArray();
    }

    /**
     * Returns three numbers per target, [targets * 3]: the index of its fused parameter group in the base model, the
     * index of its first output within that group, and the group's total outputs.
     */
    public long[] joins(ParameterLayout ofBase) {
        Set<Parameter> adapted = targets.stream().map(Target::base).collect(Collectors.toSet());
        LongStream.Builder joins = LongStream.builder();
        for (int index = 0; index < ofBase.groups().size(); index++) {
            List<Parameter> group = ofBase.groups().get(index);
            long first = 0;
            for (Parameter matrix : group) {
                if (adapted.contains(matrix)) {
                    joins.add(index)
                            .add(first)
                            .add(group.stream()
                                    .mapToLong(AdapterLayout::outputs)
                                    .sum());
                }
                first += outputs(matrix);
            }
        }
        return joins.build().toArray();
    }

    private static long outputs(Parameter matrix) {
        return matrix.isTransposed() ? matrix.columns() : matrix.rows();
    }

    private void add(Parameter base, int rank) {
        String name = PREFIX + base.module();
        int inputs = base.isTransposed() ? 0 : 1;
        Parameter a = parameter(name + ".lora_A.weight", rank, base.shape().get(inputs));
        Parameter b = parameter(name + ".lora_B.weight", base.shape().get(1 - inputs), rank);
        targets.add(new Target(base, a, b));
    }

    private void addWhole(Parameter base, String name) {
        wholes.add(new Whole(base, new Parameter(PREFIX + name, base.shape(), size, base.role())));
        size += base.size();
    }

    private Parameter parameter(String name, int rows, int columns) {
        Parameter parameter = new Parameter(name, List.of(rows, columns), size, Role.OTHER);
        size += parameter.size();
        return parameter;
    }
}
