package org.waggle.executor.engine.loaded;

import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.Weight;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/** The names by which a network's script knows the {@link ParameterLayout#groups} of its parameters. */
public record ScriptNames(Network network) {
    /** Returns the name of a group's tensor, such as {@code mlp.gate_proj+up_proj.weight}. */
    String weight(List<Parameter> group) {
        if (group.size() == 1) {
            return network.nameInScript(group.get(0).name());
        }
        List<Weight> parts = group.stream()
                .map(part -> new Weight(network.nameInScript(part.name()), part.shape(), part.role()))
                .toList();
        Weight first = parts.get(0);
        return parts.stream()
                .map(part -> part.module().substring(part.parent().length()))
                .collect(Collectors.joining(
                        "+",
                        first.parent(),
                        first.name().substring(first.module().length())));
    }

    /** Returns the same name without {@code .weight}. */
    public String module(List<Parameter> group) {
        return weight(group).replaceFirst("\\.weight$", "");
    }
}
