package org.waggle.executor.model.storage;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.weights.StackedMatrix;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;

/**
 * Finds a model's parameters among the tensors of a checkpoint, under the other names that transformers accepts too.
 *
 * @param names the checkpoint's tensors
 * @param tiedEmbeddings the embeddings' parameter, if the LM head shares it
 */
public record StoredTensors(Set<String> names, Optional<String> tiedEmbeddings) {
    /**
     * Matches the names of constant buffers that older versions of transformers saved. Their values can be computed
     * from the model's configuration.
     */
    private static final Pattern BUFFER = Pattern.compile(
            "(^|\\.)((attn|attention)\\.(masked_)?bias|embeddings\\.(position|token_type)_ids|rotary_emb\\.inv_freq)$");

    private static final String OLDER_HEAD = "embed_out.weight";

    /** Matches the tensor names of a checkpoint with a model's shape. */
    public static StoredTensors of(Set<String> names, TextShape shape) {
        return new StoredTensors(
                names,
                shape.layout().parameters().stream()
                        .filter(parameter -> parameter.shape().equals(List.of(shape.vocabulary(), shape.hidden())))
                        .map(Parameter::name)
                        .findFirst()
                        .filter(embeddings -> shape.tiedEmbeddings()));
    }

    /** Returns the name that a parameter is stored under, or the given name if the checkpoint lacks the parameter. */
    public String find(String parameter) {
        // A backbone that was saved without its head lacks the first part of each name, such as "transformer.".
        Stream<String> spellings = Stream.of(parameter, parameter.substring(parameter.indexOf('.') + 1))
                .flatMap(name -> Stream.concat(Stream.of(name, legacy(name)), MultimodalNames.spellings(name)));
        // Of two tied tensors, either may be the one that was saved.
        Stream<String> head = tiedEmbeddings.filter(parameter::equals).map(tied -> head()).stream();
        return Stream.concat(spellings, head)
                .filter(name -> names.contains(holder(name)))
                .findFirst()
                .orElse(parameter);
    }

    /** Returns the name that the LM head is stored under. */
    public String head() {
        return find(ParameterLayout.HEAD);
    }

    /** Whether the checkpoint holds a parameter, under any of its names. */
    public boolean has(String parameter) {
        return names.contains(holder(find(parameter)));
    }

    /** Returns the parameters under their stored names. */
    public List<Parameter> renamed(List<Parameter> parameters) {
        return parameters.stream()
                .map(parameter ->
                        new Parameter(find(parameter.name()), parameter.shape(), parameter.offset(), parameter.role()))
                .toList();
    }

    /** Returns the stored name of the tied embeddings if the checkpoint also has a separate tensor for the LM head. */
    public Optional<String> duplicateOfHead() {
        return tiedEmbeddings.map(this::find).filter(stored -> names.contains(head()) && !stored.equals(head()));
    }

    /**
     * Returns the sorted names of the checkpoint's tensors that match none of the parameters. A tied LM head, constant
     * buffers and {@link FrozenTensors} are not reported.
     */
    public List<String> unused(List<Parameter> parameters) {
        Set<String> unused = new TreeSet<>(names);
        parameters.forEach(parameter -> unused.remove(holder(find(parameter.name()))));
        tiedEmbeddings.ifPresent(tied -> unused.remove(head()));
        unused.removeIf(BUFFER.asPredicate());
        if (FrozenTensors.mayBeBeside(parameters)) {
            unused.removeIf(FrozenTensors.beside(parameters));
        }
        return List.copyOf(unused);
    }

    /** Returns the tensor that would have the values of this name: itself, or else the stack of all experts. */
    private String holder(String name) {
        return names.contains(name)
                ? name
                : StackedMatrix.of(name).map(StackedMatrix::stack).orElse(name);
    }

    /** Returns the other name of a tensor that transformers renames on loading. */
    private static String legacy(String name) {
        return switch (name) {
            case ParameterLayout.HEAD -> OLDER_HEAD;
            case OLDER_HEAD -> ParameterLayout.HEAD;
            default -> name.replace("LayerNorm.weight", "LayerNorm.gamma").replace("LayerNorm.bias", "LayerNorm.beta");
        };
    }
}
