package org.waggle.executor.prompt.image;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.waggle.common.architecture.Script;
import org.waggle.common.architecture.Weight;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.text.tokenizer.CharacterTokenizer;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * A model whose images are short texts. An image has one token for each character, and that token's embedding is the
 * character's code times the tower's only weight. A file is unreadable if it starts with '?', and damaged if it ends
 * so.
 */
public record TinyVision(String settings) implements Vision {
    /** The width of an embedding. */
    public static final int HIDDEN = 2;

    /** The name under which the tower's weight is stored. */
    public static final String STORED = "visual.weight";

    /** Counts the images that were encoded. */
    public static final AtomicInteger ENCODED = new AtomicInteger();

    /** Like older templates of SmolVLM, it drops content that is a string. */
    public static final String TEMPLATE = "{% for m in messages %}{{ m.role[0] }}:{% for part in m.content %}"
            + "{% if part.type == 'image' %}<image>{% elif part.type == 'text' %}{{ part.text }}{% endif %}"
            + "{% endfor %}<eos>{% endfor %}{% if add_generation_prompt %}a:{% endif %}";

    private static final CharacterTokenizer TOKENIZER = new CharacterTokenizer(
            IntStream.range(' ', 127).mapToObj(Character::toString).collect(Collectors.joining("", "\n", "")));

    private static final String SCRIPT = """
        from typing import List

        from torch import Tensor

        from tape import Net, param


        def forward(inputs: List[Tensor], net: Net) -> Tensor:
            return inputs[0] * param(net, "model.visual.weight")
        """;

    /** Installs the plugin for the duration of each test. */
    public static final class Installed implements VisionPlugin, BeforeEachCallback, AfterEachCallback {
        @Override
        public void register(ComponentRegistry registry) {}

        @Override
        public Optional<Vision> vision(Map<String, String> files) {
            ObjectNode settings = UntrustedJson.object(files, ImageProcessor.IMAGE_FILE);
            if (settings.has("do_pan_and_scan")) {
                throw RunException.input("Unsupported do_pan_and_scan");
            }
            return Optional.of(new TinyVision(settings.toString()));
        }

        @Override
        public void beforeEach(ExtensionContext context) {
            Thread thread = Thread.currentThread();
            URL[] folder = {TinyVision.class.getResource("plugin/")};
            thread.setContextClassLoader(new URLClassLoader(folder, thread.getContextClassLoader()));
        }

        @Override
        public void afterEach(ExtensionContext context) throws IOException {
            try (URLClassLoader own = (URLClassLoader) Thread.currentThread().getContextClassLoader()) {
                Thread.currentThread().setContextClassLoader(own.getParent());
            }
        }
    }

    /** Returns the small files of the model, whose only chat template is its processor's. */
    public static Map<String, String> files() {
        ObjectNode rules = (ObjectNode) UntrustedJson.tree(TOKENIZER.rules(), "rules");
        ObjectNode special = (ObjectNode) rules.path("added_tokens").get(0);
        rules.withArray("added_tokens")
                .add(special.deepCopy().put("id", TOKENIZER.vocabulary()).put("content", "<row>"))
                .add(special.deepCopy().put("id", TOKENIZER.vocabulary() + 1).put("content", "<image>"));
        return Map.of(
                Tokenizer.RULES_FILE, rules.toString(),
                Tokenizer.CONFIG_FILE, TOKENIZER.config(256),
                Tokenizer.MODEL_FILE, "{\"model_type\": \"tiny\", \"vision_config\": {\"patch_size\": 16}}",
                ChatTemplate.PROCESSOR_FILE,
                        rules.objectNode().put("chat_template", TEMPLATE).toString());
    }

    /** Returns a text prompt with images. */
    public static Problem problem(String prompt, String... images) {
        return with(new Problem("p", prompt, "yes", Map.of()), images);
    }

    /** Returns a conversation with images; its messages are JSON with single quotes. */
    public static Problem chat(String messages, String... images) {
        Chat chat = new Chat("{'messages': [%s]}".formatted(messages).replace('\'', '"'));
        return with(new Problem("p", "", chat, "", Map.of()), images);
    }

    private static Problem with(Problem problem, String... images) {
        return ProblemImages.with(
                problem, Stream.of(images).map(text -> text.getBytes(US_ASCII)).toList());
    }

    @Override
    public String placeholder() {
        return "<image>";
    }

    @Override
    public int imageToken() {
        return TOKENIZER.vocabulary();
    }

    @Override
    public Layout layout(byte[] image) {
        if (image[0] == '?') {
            throw RunException.input("Cannot read the image: unknown format");
        }
        return new Layout("(" + "<row>".repeat(image.length) + ")", image.length, 0);
    }

    @Override
    public ImageGrid grid(byte[] image) {
        return new ImageGrid(image.length, 1, 100, 10);
    }

    @Override
    public void validate(byte[] image) {
        if (image[image.length - 1] == '?') {
            throw RunException.input("Cannot read the image: it is truncated");
        }
    }

    @Override
    public ModuleDefinition tower() {
        return new ModuleDefinition(
                new Script("tiny_tower.py", SCRIPT, Map.of()),
                List.of(new Weight("model." + STORED, List.of(HIDDEN), Weight.Role.OTHER)),
                Map.of("unused", List.of(0.0)));
    }

    @Override
    public List<String> spellings(String weight) {
        return List.of(weight, STORED);
    }

    @Override
    public List<TensorRows> inputs(byte[] image) {
        ENCODED.incrementAndGet();
        return List.of(new TensorRows(
                IntStream.range(0, image.length)
                        .mapToObj(i -> new float[] {image[i]})
                        .toArray(float[][]::new),
                1));
    }

    @Override
    public long activations() {
        return 1;
    }
}
