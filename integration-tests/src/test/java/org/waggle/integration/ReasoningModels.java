package org.waggle.integration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Copies of a tiny model with 4,096 positions and the templates of reasoning models. None ever ends its reasoning. */
final class ReasoningModels {
    private static final Path BASE = Path.of("../driver/src/test/resources/reward-models/base");

    private ReasoningModels() {}

    /** Writes a model whose template opens the reasoning, as that of R1-Distill does. */
    static Path opening(Path folder) throws IOException {
        return endingIn(folder, "{{ '<think>\\n' }}");
    }

    /** Writes a model whose template adds something to the generation prompt. */
    static Path endingIn(Path folder, String cue) throws IOException {
        Files.createDirectories(folder);
        try (Stream<Path> files = Files.list(BASE)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(file.getFileName()));
            }
        }
        Path template = folder.resolve("chat_template.jinja");
        Files.writeString(template, Files.readString(template).replace("{% endif %}", cue + "{% endif %}"));
        return folder;
    }
}
