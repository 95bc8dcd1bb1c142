package org.waggle.executor.engine;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * What an adapter's {@code modules-to-save} select in a model. As in PEFT, the adapter trains a copy of each such
 * module, so an LM head and the embeddings that it is tied to go separate ways, unless {@code ensure-weight-tying} is
 * set.
 */
public final class SavedModules {
    private final Lora lora;
    private final List<Parameter> parameters;
    private final Optional<Parameter> tied;

    /** Applies an adapter's settings to a model. */
    public SavedModules(ModelShape shape, Lora lora) {
        String name = shape instanceof TextShape text ? text.tiedHead().orElse("") : "";
        this.lora = lora;
        this.parameters = shape.layout().parameters();
        this.tied = parameters.stream()
                .filter(parameter -> parameter.name().equals(name))
                .findFirst();
    }

    /** Returns whether a name selects a parameter: it ends the name of its module, or of a module around that. */
    public static boolean selects(String module, String parameter) {
        return ("." + parameter).contains("." + module + ".");
    }

    /**
     * Returns the parameters that the adapter has copies of, without a value head, in the model's order. The copy of a
     * tied LM head comes last, and has the offset of the embeddings.
     */
    public List<Parameter> copied() {
        List<Parameter> own = parameters.stream()
                .filter(parameter -> parameter.role() != Role.BUFFER && parameter.role() != Role.ROUTING_BIAS)
                .filter(parameter -> !parameter.isValueHead())
                .filter(parameter -> isSelected(nameOfCopy(parameter))
                        || (sharedCopy().isPresent() && parameter.equals(tied.orElseThrow())))
                .toList();
        return Stream.concat(own.stream(), untiedHead().filter(head -> isSelected(head.name())).stream())
                .toList();
    }

    /**
     * Returns the name of a parameter's copy. An LM head that is stored under another name is {@code lm_head} if it was
     * selected as that, because PEFT knows it by its name in memory.
     */
    String nameOfCopy(Parameter parameter) {
        return parameter.role() == Role.LM_HEAD && isSelected(ParameterLayout.HEAD)
                ? ParameterLayout.HEAD
                : parameter.name();
    }

    /** Returns the LM head, at the offset of the embeddings, if the adapter ends their tie by training either. */
    public Optional<Parameter> untiedHead() {
        return touchedTie()
                .filter(embeddings -> !lora.ensureWeightTying())
                .map(embeddings ->
                        new Parameter(ParameterLayout.HEAD, embeddings.shape(), embeddings.offset(), Role.LM_HEAD));
    }

    /** Returns the embeddings if the adapter's copy of them is also its LM head. */
    public Optional<Parameter> sharedCopy() {
        return touchedTie().filter(embeddings -> lora.ensureWeightTying());
    }

    private Optional<Parameter> touchedTie() {
        return tied.filter(embeddings -> isSelected(embeddings.name()) || isSelected(ParameterLayout.HEAD));
    }

    private boolean isSelected(String parameter) {
        return lora.modulesToSave().stream().anyMatch(module -> selects(module, parameter));
    }
}
