package org.waggle.executor.model.lora;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * Resolves the forms of PEFT's {@code target_modules} to the targets that a recipe stores.
 *
 * @param shape the model
 * @param rule {@code all-linear}, {@code query-value}, {@code any-of NAME NAME …}, or {@code matching REGEX}, which
 *     must match a module's full name
 */
public record LoraSelection(ModelShape shape, String rule) {
    /**
     * Returns the sorted targets.
     *
     * @param hints receives a hint if names are skipped, since they may be misspelled
     * @throws RunException if the rule selects nothing, a module that cannot be adapted, or only some of the layers
     */
    public List<String> targets(Consumer<Warning> hints) {
        LoraTargets linear = LoraTargets.of(shape);
        String[] parts = rule.split(" ", 2);
        return switch (parts[0]) {
            case "all-linear" -> linear.allLinear();
            case "query-value" -> linear.queryAndValue();
            case "any-of" -> anyOf(linear, List.of(parts[1].split("[ ,]+", -1)), hints);
            case "matching" -> matching(linear, parts[1]);
            default -> throw invalid("must be all-linear, query-value, any-of NAMES or matching REGEX");
        };
    }

    private List<String> anyOf(LoraTargets linear, List<String> names, Consumer<Warning> hints) {
        List<String> skipped = names.stream()
                .filter(name -> linear.modules().stream().noneMatch(endsWithAny(List.of(name))))
                .toList();
        requireLinear(endsWithAny(skipped));
        List<String> targets = shortened(linear, endsWithAny(names));
        if (!skipped.isEmpty()) {
            hints.accept(WarningKind.UNKNOWN_LORA_TARGETS.of(
                    "the model has no linear layers named %s; LoRA adapts %s".formatted(skipped, targets)));
        }
        return targets;
    }

    private List<String> matching(LoraTargets linear, String regex) {
        try {
            Predicate<String> matches = Pattern.compile(regex).asMatchPredicate();
            requireLinear(matches);
            return shortened(linear, matches);
        } catch (PatternSyntaxException e) {
            throw invalid("must be a regular expression: " + e.getDescription());
        }
    }

    /**
     * Rejects a rule that selects a module which cannot be adapted, such as the embeddings or the LM head. PEFT would
     * adapt these modules, so they must not be skipped silently.
     */
    private void requireLinear(Predicate<String> selects) {
        Stream<String> others = shape.layout().parameters().stream()
                .filter(parameter -> parameter.shape().size() > 1 && !parameter.isLinear() && !parameter.isValueHead())
                .map(Parameter::module);
        Stream.concat(others, shape.headModules().stream())
                .filter(selects)
                .findFirst()
                .ifPresent(module -> {
                    throw invalid("%s cannot be adapted; leave it out, or train it in full with modules-to-save"
                            .formatted(module));
                });
    }

    private List<String> shortened(LoraTargets linear, Predicate<String> matches) {
        Predicate<String> selects = matches.and(module -> !linear.stacked().contains(module));
        Set<String> selected = linear.modules().stream().filter(selects).collect(Collectors.toSet());
        if (selected.isEmpty()) {
            throw invalid("must select at least one of %s, whose full names are like %s"
                    .formatted(linear.allLinear(), linear.modules().get(0)));
        }
        List<String> targets = linear.ofAdapter(selected, List.of());
        linear.modules().stream()
                .filter(endsWithAny(targets).and(selects.negate()))
                .findFirst()
                .ifPresent(module -> {
                    throw invalid("must select the same modules in every layer, but leaves out " + module);
                });
        return targets;
    }

    private static Predicate<String> endsWithAny(List<String> names) {
        return module -> names.stream().anyMatch(name -> ("." + module).endsWith("." + name));
    }

    private RunException invalid(String reason) {
        return RunException.input("Invalid LoRA targets: %s (%s)", rule, reason);
    }
}
