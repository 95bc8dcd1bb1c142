package org.waggle.integration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.executor.text.tokenizer.CharacterTokenizer;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * The architecture that {@code docs/guides/models.md} adds, built from that page's code.
 *
 * @param jar the plugin
 * @param model a random GPT-NeoX that transformers saved, with the tokenizer of {@code tiny.yaml}
 */
record ManualArchitecture(String jar, String model) {
    /** The model's log-probabilities of {@link #INPUT} in transformers 5.27, in float32. */
    static final double[] EXPECTED = {-2.408710, -3.150916, -2.672098, -2.301510, -2.723814, -2.516669};

    private static final String INPUT = "{\"ids\": [5, 8, 13, 2, 7, 3, 11]}";

    static ManualArchitecture build(Path folder) throws IOException {
        return new ManualArchitecture(
                compile(folder).toString(), copyModel(folder).toString());
    }

    /** Replaces a recipe's random Llama with the model. */
    void useIn(Path recipe) throws IOException {
        Matcher llama = Pattern.compile("(?s)type: random-llama.*?(?=\n\n)").matcher(Files.readString(recipe));
        assertThat(llama.find()).isTrue();
        Files.writeString(
                recipe, llama.replaceFirst(Matcher.quoteReplacement("path: " + model + "\n    prompts: plain")));
    }

    /** Returns what {@link #run} prints, after asserting that it succeeded. */
    double[] logProbabilities(String source) throws IOException {
        Waggle.Outcome outcome = run(source);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return new ObjectMapper().readerFor(double[].class).at("/logp").readValue(outcome.out());
    }

    /** Runs {@code waggle logprobs} with the plugin, on a model or a run. */
    Waggle.Outcome run(String source) {
        InputStream before = System.in;
        System.setIn(new ByteArrayInputStream(INPUT.getBytes(UTF_8)));
        try {
            return Waggle.run("logprobs", "--model", source, "--jars", jar);
        } finally {
            System.setIn(before);
            System.clearProperty("spark.jars");
        }
    }

    private static Path compile(Path folder) throws IOException {
        Path source = Files.writeString(folder.resolve("NeoX.java"), inManual("```java\n(.*?)```"));
        return new UserJar(folder.resolve("neox"))
                .compile(List.of(source))
                .with("com/example/neox.py", inManual("```python\n(.*?)```"))
                .ofPlugin(inManual("\n    (com\\.example\\.\\S+)"));
    }

    private static String inManual(String pattern) throws IOException {
        Matcher found = Pattern.compile("(?s)## Adding an architecture.*?" + pattern)
                .matcher(Files.readString(Path.of("../docs/guides/models.md")));
        assertThat(found.find()).as(pattern).isTrue();
        return found.group(1);
    }

    private static Path copyModel(Path folder) throws IOException {
        Path model = Files.createDirectory(folder.resolve("gpt-neox"));
        for (String file : List.of("config.json", "model.safetensors")) {
            Files.copy(Path.of("src/test/resources/gpt-neox", file), model.resolve(file));
        }
        CharacterTokenizer tokenizer = new CharacterTokenizer("0123456789+=");
        Files.writeString(model.resolve(Tokenizer.RULES_FILE), tokenizer.rules());
        Files.writeString(model.resolve(Tokenizer.CONFIG_FILE), tokenizer.config(16));
        return model;
    }
}
