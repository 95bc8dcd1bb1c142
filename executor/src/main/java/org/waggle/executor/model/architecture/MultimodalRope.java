package org.waggle.executor.model.architecture;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.architecture.Network;

/**
 * Turns {@code mrope_section} into {@link ImageInput#rotaryAxes}.
 *
 * @param parameters the RoPE parameters of a {@code text_config}
 * @param sections how many frequencies follow time, the row and the column
 * @param frequencies how many a head has; 0 if no layer rotates
 */
record MultimodalRope(ConfigNode parameters, List<Integer> sections, int frequencies) {
    private static final String SECTIONS = "mrope_section";

    /** Reads the sections of a multimodal configuration. */
    static MultimodalRope of(ConfigNode config, Network network, List<Integer> defaultSections) {
        ConfigNode parameters = parameters(config.child(VisionFamily.TEXT_CONFIG));
        List<Integer> sections = parameters.has(SECTIONS) ? parameters.integers(SECTIONS) : defaultSections;
        if (sections.size() < ImageInput.AXES || sections.stream().anyMatch(size -> size < 0)) {
            throw parameters.invalid(SECTIONS, "three numbers of frequencies, for time, height and width");
        }
        int frequencies = network.layers().stream()
                .map(Block::rotary)
                .filter(Objects::nonNull)
                .mapToInt(rotary -> rotary.frequencies().size())
                .findFirst()
                .orElse(0);
        return new MultimodalRope(parameters, sections, frequencies);
    }

    /** Returns the object that holds a text model's RoPE parameters, where {@code rope_scaling} wins. */
    static ConfigNode parameters(ConfigNode text) {
        return text.child(text.child("rope_scaling").node().isEmpty() ? "rope_parameters" : "rope_scaling");
    }

    /** Returns Qwen2-VL's axes (arXiv:2409.12191): each has consecutive frequencies. */
    List<Integer> consecutive() {
        if (sections.stream().mapToLong(size -> size).sum() != frequencies) {
            throw parameters.invalid(SECTIONS, "sizes that add up to %d, half the head size".formatted(frequencies));
        }
        List<Integer> axes = new ArrayList<>();
        for (int i = 0; i < sections.size(); i++) {
            axes.addAll(Collections.nCopies(sections.get(i), i % ImageInput.AXES));
        }
        return axes;
    }

    /** Returns Qwen3-VL's axes (arXiv:2511.21631): they take turns, and time gets the frequencies that remain. */
    List<Integer> interleaved() {
        return IntStream.range(0, frequencies)
                .mapToObj(i -> i / ImageInput.AXES < sections.get(i % ImageInput.AXES) ? i % ImageInput.AXES : 0)
                .toList();
    }
}
