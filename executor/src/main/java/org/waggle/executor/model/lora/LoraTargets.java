package org.waggle.executor.model.lora;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * The LoRA targets of a model. As in PEFT, a target selects the modules whose name ends with it.
 *
 * @param modules full names of the linear layers, without the head
 * @param stacked those of them that are no modules to PEFT; see {@link Role#STACKED_LINEAR}
 */
public record LoraTargets(List<String> modules, Set<String> stacked) {
    private static final List<String> ROUTERS = List.of(".gate", ".router");
    private static final Set<Role> STACKED = Set.of(Role.STACKED_LINEAR, Role.STACKED_TRANSPOSED_LINEAR);
    private static final Pattern QUERY_OR_VALUE = Pattern.compile("c_attn|(^|_)(q|v|kv|qkv|query|value)(_|$)");
    private static final Pattern INDEX = Pattern.compile("\\d+");

    /** Returns the modules of a model that LoRA can adapt. */
    public static LoraTargets of(ModelShape shape) {
        Set<String> stacked = shape.layout().parameters().stream()
                .filter(parameter -> STACKED.contains(parameter.role()))
                .map(Parameter::module)
                .collect(Collectors.toSet());
        return new LoraTargets(AdapterLayout.modules(shape), stacked);
    }

    /** Returns the modules in some layers; all for an empty list. */
    public LoraTargets in(List<Integer> layers) {
        return new LoraTargets(
                modules.stream()
                        .filter(module -> AdapterLayout.isIn(layers, module))
                        .toList(),
                stacked);
    }

    /** Returns the sorted targets of all linear layers, except a mixture's router and {@link #stacked} experts. */
    public List<String> allLinear() {
        Set<String> adapted = modules.stream()
                .filter(module -> !isRouter(module) && !stacked.contains(module))
                .collect(Collectors.toSet());
        return ofAdapter(adapted, List.of());
    }

    /** Returns the sorted names of the query and value projections, fused or not: PEFT's default. */
    public List<String> queryAndValue() {
        return names().stream().filter(QUERY_OR_VALUE.asPredicate()).toList();
    }

    /** Returns the error message for the first target that selects no module. */
    public Optional<String> findError(String key, List<String> targets) {
        Set<String> known = selectors(modules);
        return targets.stream()
                .filter(target -> !known.contains(target))
                .findFirst()
                .map(target -> "Invalid %s: %s (must be among %s)".formatted(key, target, names()));
    }

    /** Returns those of the targets that select {@link #stacked} experts. */
    public List<String> stackedAmong(List<String> targets) {
        return targets.stream().filter(selectors(stacked)::contains).toList();
    }

    /** Returns a warning if PEFT, which fuses two projections of each expert, refuses these targets. */
    public Optional<Warning> hint(List<String> targets) {
        return hasExperts() && stacked.isEmpty() && targets.contains("gate_proj") != targets.contains("up_proj")
                ? Optional.of(
                        WarningKind.UNPAIRED_EXPERT_TARGETS.of(
                                "PEFT with transformers 5 cannot load an adapter on only one of the experts' gate_proj and"
                                        + " up_proj (target both or neither, or accept that only the merged model opens there)"))
                : Optional.empty();
    }

    /**
     * Infers the targets of a stored adapter from its tensors, since its configuration may hold a pattern or name
     * modules of other architectures.
     *
     * @param adapted full names of the modules that the adapter has tensors for
     * @param listed the targets in the adapter's configuration; each that matches a module of this model must have
     *     tensors
     */
    public List<String> ofAdapter(Set<String> adapted, List<String> listed) {
        Set<String> tooWide = selectors(
                modules.stream().filter(module -> !adapted.contains(module)).toList());
        Set<String> targets = new TreeSet<>(listed);
        targets.retainAll(tooWide);
        targets.removeAll(selectors(adapted));
        for (String module : adapted) {
            List<String> endings = endings(module);
            targets.add(endings.stream()
                    .filter(ending -> !tooWide.contains(ending))
                    .findFirst()
                    .orElse(endings.get(0)));
        }
        return List.copyOf(targets);
    }

    /** Whether a module, or the last part of its name, is the router of a mixture of experts. */
    public boolean isRouter(String module) {
        return ROUTERS.stream().anyMatch(("." + module)::endsWith) && hasExperts();
    }

    private boolean hasExperts() {
        return modules.stream().anyMatch(module -> module.contains(".experts."));
    }

    private List<String> names() {
        return modules.stream()
                .map(module -> endings(module).get(0))
                .distinct()
                .sorted()
                .toList();
    }

    private static Set<String> selectors(Collection<String> modules) {
        return modules.stream().flatMap(module -> endings(module).stream()).collect(Collectors.toSet());
    }

    /**
     * Returns the suffixes of a module's name that can be targets, such as {@code c_proj} and {@code attn.c_proj} for
     * {@code h.0.attn.c_proj}. They omit the layer index, because a target applies to all layers.
     */
    private static List<String> endings(String module) {
        List<String> parts = List.of(module.split("\\.", -1));
        List<String> endings = new ArrayList<>();
        int first = parts.size() - 1;
        do {
            endings.add(String.join(".", parts.subList(first, parts.size())));
            first--;
        } while (first >= 0 && !INDEX.matcher(parts.get(first)).matches());
        // PEFT's name for the first module of a list is to_out.0, not 0.
        endings.removeIf(INDEX.asMatchPredicate());
        return endings;
    }
}
