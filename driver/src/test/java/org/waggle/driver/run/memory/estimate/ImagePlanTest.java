package org.waggle.driver.run.memory.estimate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.architecture.Script;
import org.waggle.common.architecture.Weight;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Records;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.Models;
import org.waggle.executor.prompt.image.ImageGrid;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.executor.prompt.image.VisionPlugin;

@Tag("slow")
class ImagePlanTest {
    private static final String MODELS = "src/test/resources/reward-models/";
    private static final int HIDDEN = 16;

    private final Storage storage = new Storage(new Configuration());
    private final ClassLoader usual = Thread.currentThread().getContextClassLoader();

    @TempDir
    private Path model;

    /** Takes the decoder's final norm for a tower that needs 4 GiB of activations. */
    public static final class AnyTower implements VisionPlugin, Vision {
        @Override
        public void register(ComponentRegistry registry) {}

        @Override
        public Optional<Vision> vision(Map<String, String> files) {
            return Optional.of(this);
        }

        @Override
        public String placeholder() {
            return "+";
        }

        @Override
        public int imageToken() {
            return Integer.MAX_VALUE;
        }

        @Override
        public String settings() {
            return "";
        }

        @Override
        public Layout layout(byte[] image) {
            return new Layout("", 0, 0);
        }

        @Override
        public ImageGrid grid(byte[] image) {
            return new ImageGrid(1, 1, 1, 1);
        }

        @Override
        public void validate(byte[] image) {}

        @Override
        public ModuleDefinition tower() {
            Weight norm = new Weight("model.norm.weight", List.of(HIDDEN), Weight.Role.OTHER);
            return new ModuleDefinition(new Script("", "", Map.of()), List.of(norm), Map.of());
        }

        @Override
        public List<String> spellings(String weight) {
            return List.of(weight);
        }

        @Override
        public List<TensorRows> inputs(byte[] image) {
            return List.of();
        }

        @Override
        public long activations() {
            return 1L << 30;
        }
    }

    /** Only its third problem has an image. */
    record Mixed() implements Task {
        @Override
        public long size(Split split) {
            return 3;
        }

        @Override
        public Problem problem(Seed seed, Split split, long index) {
            return ProblemImages.with(
                    new Problem("p", "1+1=", "2", Map.of()), index == 2 ? List.of(new byte[1]) : List.of());
        }
    }

    record Sharing() implements ExchangeRecipe {}

    @BeforeEach
    void installTheTowerAndWriteItsModel() throws IOException {
        URL[] plugin = {ImagePlanTest.class.getResource("plugin/")};
        Thread.currentThread().setContextClassLoader(new URLClassLoader(plugin, usual));
        try (Stream<Path> files = Files.list(Path.of(MODELS, "base"))) {
            for (Path file : files.toList()) {
                Files.copy(file, model.resolve(file.getFileName()));
            }
        }
        Path config = model.resolve(ModelFolder.CONFIG);
        Files.writeString(
                config, "{\"vision_config\": {}," + Files.readString(config).substring(1));
        Files.writeString(model.resolve(ImageProcessor.IMAGE_FILE), "{\"max_image_size\": {\"longest_edge\": 512}}");
    }

    @AfterEach
    void removeTheTower() {
        Thread.currentThread().setContextClassLoader(usual);
    }

    private Recipe ofText(String... overrides) throws IOException {
        String policy = "models.policy={type: pretrained, path: '%s', prompts: plain}".formatted(model);
        return new ShippedRecipe("arithmetic-grpo.yaml")
                .read(Stream.concat(Stream.of(policy, "evaluators={}"), Stream.of(overrides))
                        .toList());
    }

    private Recipe ofImages(String... overrides) throws IOException {
        return ofText(overrides).withTask(new Mixed());
    }

    private String error(Recipe recipe) {
        return new ImagePlan(recipe, storage)
                .findError()
                .map(DeferredRecipeError::what)
                .orElse("");
    }

    @Test
    void vllmAndSwarmsAreRefusedOnlyWithImages() throws IOException {
        String vllm = "rollouts={type: vllm, urls: ['http://127.0.0.1:1']}";

        assertThat(error(ofImages())).isEmpty();
        assertThat(error(ofText(vllm))).isEmpty();
        assertThat(error(ofImages(vllm))).startsWith("Invalid rollouts: vllm (must be local: images");
        assertThat(error(Records.with(ofImages(), "exchange", new Sharing())))
                .startsWith("Invalid exchange: a swarm cannot share prompts with images");
    }

    @Test
    void aScoringModelMustReadTheImagesUnlessTheyAreHidden() throws IOException {
        String judge = "rewards.correct={type: judge, question: Right, model: '%s', shows-images: %s}";

        assertThat(error(ofImages(judge.formatted(MODELS + "base", true))))
                .contains("the model of rewards.correct: it reads none", "or set shows-images: false");
        assertThat(error(ofImages(judge.formatted(MODELS + "base", false)))).isEmpty();
        assertThat(error(ofImages(judge.formatted(model, true)))).isEmpty();
        assertThat(error(ofImages("rewards.correct={type: model, model: %sone-label}".formatted(MODELS))))
                .endsWith("it reads none (use a supported vision-language model)");
    }

    @Test
    void aReferenceModelMustReadTheImages() throws IOException {
        String reference = "phases.grpo.reference={type: model, model: '%s'}";
        String penalty = "phases.grpo.objective.kl-coefficient=0.1";

        assertThat(error(ofImages(penalty, reference.formatted(MODELS + "base"))))
                .startsWith("Cannot show images to the teacher or reference model: it reads none");
        assertThat(error(ofImages(penalty, reference.formatted(model)))).isEmpty();
    }

    @Test
    void theTowerIsPlannedOnlyWithImages() throws IOException {
        MemoryNeed text = RunMemory.of(ofText(), storage).need(Device.GPU);
        MemoryNeed images = RunMemory.of(ofImages(), storage).need(Device.GPU);

        assertThat(images.gpuWeightBytes() - text.gpuWeightBytes()).isEqualTo(HIDDEN * Float.BYTES);
        assertThat(text.gpuBytes(1)).isLessThan(4L << 30);
        assertThat(images.gpuGenerationBytes(1)).isGreaterThan(4L << 30);
    }

    @Test
    void aRecipesImageSizesAreSavedWithTheModel() throws IOException {
        Recipe recipe = ofText("models.policy.images.tile-size=256", "models.policy.images.splitting=false");

        Map<String, byte[]> saved =
                ModelFolder.whole(Models.ofNodes(recipe, storage).get(0).spec());

        assertThat(saved.get(ImageProcessor.IMAGE_FILE))
                .asString()
                .contains("\"longest_edge\" : 256", "\"do_image_splitting\" : false");
        assertThat(saved.get(ImageProcessor.FILE)).asString().contains("\"image_seq_len\" : 16");
    }
}
