package org.waggle.integration;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.awt.Color;
import java.awt.Graphics2D;
import java.awt.Rectangle;
import java.awt.geom.Ellipse2D;
import java.awt.image.BufferedImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.imageio.ImageIO;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelSource;

/**
 * Scores drawn scenes with {@code image-judge} and SmolVLM-256M. Appends the figures in plugins/flow/docs/results.md to
 * the file {@code waggle.bench}.
 */
class ImageJudgeBench {
    private static final List<String> NAMES = List.of("red", "green", "blue", "yellow");
    private static final List<Color> COLORS = List.of(Color.RED, Color.GREEN, Color.BLUE, Color.YELLOW);
    private static final List<String> KINDS = List.of("as described", "one wrong color", "places swapped");

    @Test
    void subjectsAndRelations(@TempDir Path folder) throws IOException {
        linkModelWithOneTile(folder);
        for (String column : List.of("subjects", "relations")) {
            String yaml =
                    "{type: image-judge, column: %s, judge: {type: judge, model: '%s', question: 'Does the image show this?', sampling: {max-tokens: 16}}}"
                            .formatted(column, folder);
            Reward reward = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe(folder))
                    .rewards("bench", yaml)
                    .channels()
                    .values()
                    .iterator()
                    .next();
            for (int scene = 0; scene < 12; scene++) {
                Scores scores = reward.score(group(scene), StepContext.single(new Seed(scene)));
                for (int kind = 0; kind < KINDS.size(); kind++) {
                    RewardModelBench.log(scene, column + ", " + KINDS.get(kind), scores.values()[kind]);
                }
            }
        }
    }

    /** The published processor would enlarge each image to 17 tiles. */
    private static void linkModelWithOneTile(Path folder) throws IOException {
        ModelFolder published = ModelSource.resolve(
                        new Storage(new Configuration()), "HuggingFaceTB/SmolVLM-256M-Instruct")
                .folder();
        try (Stream<Path> files = Files.list(Path.of(published.folder().toUri()))) {
            for (Path file : files.toList()) {
                Files.createSymbolicLink(folder.resolve(file.getFileName()), file);
            }
        }
        Path processor = folder.resolve("preprocessor_config.json");
        ObjectNode settings = (ObjectNode) Json.parse(Files.readString(processor));
        Files.delete(processor);
        Files.writeString(processor, settings.put("do_image_splitting", false).toString());
    }

    /** Returns an image of each kind, for one of the 12 ordered pairs of colors. */
    private static Group group(int scene) throws IOException {
        int circle = scene % 4;
        int square = (circle + 1 + scene / 4) % 4;
        int other = (circle + 1 + (scene / 4 + 1) % 3) % 4;
        boolean isAbove = scene % 2 == 0;
        List<String> subjects =
                List.of("a %s circle".formatted(NAMES.get(circle)), "a %s square".formatted(NAMES.get(square)));
        String relation = isAbove ? "a circle above a square" : "a square above a circle";
        Problem problem = new Problem("scene", "", "", Map.of("subjects", Json.line(subjects), "relations", relation));
        List<Completion> images = List.of(
                image(0, circle, square, isAbove),
                image(1, circle, other, isAbove),
                image(2, circle, square, !isAbove));
        return new Group(new GroupId(1, 0, scene), problem, new int[0], 0, new SamplingSettings(1, 0, 1, 0, 1), images);
    }

    private static Completion image(int sample, int circle, int square, boolean isAbove) throws IOException {
        BufferedImage image = new BufferedImage(512, 512, BufferedImage.TYPE_INT_RGB);
        Graphics2D canvas = image.createGraphics();
        canvas.fill(new Rectangle(512, 512));
        canvas.setColor(COLORS.get(circle));
        canvas.fill(new Ellipse2D.Float(176, isAbove ? 56 : 296, 160, 160));
        canvas.setColor(COLORS.get(square));
        canvas.fill(new Rectangle(176, isAbove ? 296 : 56, 160, 160));
        ByteArrayOutputStream png = new ByteArrayOutputStream();
        ImageIO.write(image, "png", png);
        TokenTrace none = TokenTrace.sampled(new float[0], new float[0], new float[0]);
        return new Completion(sample, new int[0], "", none, StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of())
                .attaching(Attachment.OUTPUT, new Attachment("image/png", png.toByteArray()));
    }
}
