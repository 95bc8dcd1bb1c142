package org.waggle.executor.model.storage;

import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.architecture.Multimodal;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * File and tensor names of {@link Multimodal} models. Tensor names vary with the transformers class that saved the
 * model.
 */
public final class MultimodalNames {
    /** The settings of the image and video processors. */
    public static final List<String> PROCESSOR_FILES =
            List.of("processor_config.json", "preprocessor_config.json", "video_preprocessor_config.json");

    /**
     * Matches modules outside the text model. Used as PEFT's {@code exclude_modules}, since a target such as
     * {@code q_proj} also matches in a vision encoder.
     */
    public static final String OTHER_MODULES = "(?!model\\.(language|text)_model\\.).*";

    private static final List<String> PREFIXES = List.of(Multimodal.PREFIX, "language_model.model.", "model.");

    /**
     * Matches a tensor name of the text model. Group 1 is PEFT's prefix, which may be empty, and group 2 is the name
     * within the text model.
     */
    private static final Pattern TEXT = Pattern.compile("(base_model\\.model\\.|)model\\.(?:language_model\\.)?(.+)");

    private static final Pattern ADAPTED =
            Pattern.compile("^base_model\\.model\\.(language_model\\.)?model\\.(?=(layers|embed_tokens|norm)\\.)");

    private static final Pattern TRAINED =
            Pattern.compile("^((model\\.)?(language|text)_model|model\\.(embed_tokens|layers|norm)|lm_head|score)\\.");

    private MultimodalNames() {}

    /** Whether the parameters are those of a multimodal model's text model. */
    public static boolean isMultimodal(List<Parameter> parameters) {
        return parameters.stream().anyMatch(one -> Multimodal.PREFIXES.stream().anyMatch(one.name()::startsWith));
    }

    /** Whether a tensor of a multimodal model belongs neither to its text model nor to a head. */
    static boolean isFrozen(String tensor) {
        return !TRAINED.matcher(tensor).find();
    }

    /**
     * Returns the tensors of a model's adapter under Waggle's names, without those of frozen modules.
     *
     * @param stored the tensors in the adapter's file
     */
    public static Set<String> ofAdapter(Set<String> stored, ModelShape shape) {
        if (!isMultimodal(shape.layout().parameters())) {
            return stored;
        }
        return stored.stream()
                .filter(tensor -> !adaptsFrozen(tensor))
                .map(tensor -> ADAPTED.matcher(tensor).replaceFirst(AdapterLayout.PREFIX + Multimodal.PREFIX))
                .collect(Collectors.toSet());
    }

    /** Returns the tensors that {@link #ofAdapter} leaves out, in order. */
    public static Stream<String> frozenAmong(Set<String> stored, ModelShape shape) {
        return isMultimodal(shape.layout().parameters())
                ? stored.stream().filter(MultimodalNames::adaptsFrozen).sorted()
                : Stream.empty();
    }

    private static boolean adaptsFrozen(String tensor) {
        return tensor.startsWith(AdapterLayout.PREFIX) && isFrozen(tensor.substring(AdapterLayout.PREFIX.length()));
    }

    /** Returns the names that a parameter may have in a folder that was, or still is, multimodal. */
    static Stream<String> spellings(String parameter) {
        Matcher text = TEXT.matcher(parameter);
        return text.matches()
                ? PREFIXES.stream().map(prefix -> text.group(1) + prefix + text.group(2))
                : Stream.of("language_model." + parameter);
    }
}
