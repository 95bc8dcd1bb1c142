package org.waggle.executor.model.lora;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.optimizer.FlatRange;

/**
 * The parameters that a model's key {@code frozen} selects among those that would be trained.
 *
 * @param names each is some consecutive parts of a parameter's name, where {@code *} stands for any one part
 * @param trained the parameters of the model or its adapter, in the order of their flat vector
 */
public record FrozenParameters(List<String> names, List<Parameter> trained) {
    /** Returns the places of the frozen parameters in the flat vector, in order. Adjacent ones are joined. */
    public List<FlatRange> ranges() {
        List<FlatRange> ranges = new ArrayList<>();
        for (Parameter parameter : frozen()) {
            boolean isAdjacent =
                    !ranges.isEmpty() && ranges.get(ranges.size() - 1).to() == parameter.offset();
            long from = isAdjacent ? ranges.remove(ranges.size() - 1).from() : parameter.offset();
            ranges.add(new FlatRange(from, parameter.offset() + parameter.size()));
        }
        return List.copyOf(ranges);
    }

    /** Returns the error message if a name selects nothing, or nothing is left to train. */
    public Optional<String> findError(String key) {
        if (frozen().size() == trained.size()) {
            return Optional.of("Invalid %s: %s (must leave a parameter to train)".formatted(key, names));
        }
        return names.stream()
                .filter(name -> trained.stream().noneMatch(selector(name)))
                .findFirst()
                .map(name -> ("Invalid %s: %s (must be a part of the name of a trained parameter, such as %s; a tied LM"
                                + " head has the name of the embeddings)")
                        .formatted(key, name, withoutPrefix(trained.get(trained.size() / 2))));
    }

    private List<Parameter> frozen() {
        List<Predicate<Parameter>> selectors =
                names.stream().map(FrozenParameters::selector).toList();
        return trained.stream()
                .filter(parameter -> selectors.stream().anyMatch(selector -> selector.test(parameter)))
                .toList();
    }

    private static Predicate<Parameter> selector(String name) {
        Predicate<String> matches = Pattern.compile(Stream.of(name.split("\\.", -1))
                        .map(part -> part.equals("*") ? "[^.]+" : Pattern.quote(part))
                        .collect(Collectors.joining("\\.", "\\.", "\\.")))
                .asPredicate();
        return parameter -> Stream.of(withoutPrefix(parameter), usualName(parameter))
                .anyMatch(spelling -> matches.test("." + spelling + "."));
    }

    /** Any LM head also goes by {@code lm_head}, and a multimodal model's text model by the names it has on its own. */
    private static String usualName(Parameter parameter) {
        return parameter.role() == Role.LM_HEAD
                ? ParameterLayout.HEAD
                : Multimodal.withoutNesting(withoutPrefix(parameter));
    }

    private static String withoutPrefix(Parameter parameter) {
        return parameter.name().replace(AdapterLayout.PREFIX, "");
    }
}
