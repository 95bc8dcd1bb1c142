package org.waggle.flow.reward;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.spi.Resource;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.NativeModel;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.flow.image.Image;
import org.waggle.flow.image.ImageSources;
import org.waggle.flow.network.ClipText;
import org.waggle.flow.network.ImageEncoders;
import org.waggle.flow.network.Part;
import org.waggle.flow.network.PartReader;
import org.waggle.flow.schedule.Vectors;

/**
 * The cosine similarity of CLIP's embeddings (arXiv:2103.00020) of an image and its prompt. With an image weight λ, the
 * reward is RPO's weighted harmonic mean (arXiv:2407.12164) of the similarities to the prompt and to the problem's own
 * image, with s = (cosine + 1) / 2:
 *
 * <pre>r = 1 / (λ / s_image + (1 - λ) / s_text)</pre>
 */
@Doc("Images: CLIP's cosine similarity with the prompt, or its harmonic mean with that to the problem's own image."
        + " Differentiable.")
public record ClipSimilarity(
        @Resource(Resource.Kind.MODEL) @Doc("Folder or Hub id of a CLIPModel.")
        String model,

        @Default("''") @Doc("Text to compare with; empty for each problem's prompt.")
        String text,

        @Default("0")
        @Doc("Weight of the similarity to the problem's own image, in [0, 1]. Above 0, cosines are mapped to [0, 1].")
        double imageWeight,

        @Default("1") @Doc(THREADS) int threads)
        implements ImageModelReward {
    private static final double EPSILON = 1e-8;

    public ClipSimilarity {
        Check.that(imageWeight >= 0 && imageWeight <= 1, "image-weight", imageWeight, "must be in [0, 1]");
        Check.that(threads >= 1, "threads", threads, "must be >= 1");
    }

    private record Parts(Part vision, Part text, int positions, Tokenizer tokenizer) {}

    private record Open(TorchModule vision, TorchModule text, Parts parts) implements NativeModel {
        @Override
        public void close() {
            vision.close();
            text.close();
        }
    }

    /**
     * The unit embeddings of the prompt and of the problem's image. If the image weight is 0, {@code image} repeats
     * {@code text}.
     */
    private record Anchors(float[] text, float[] image) {}

    @Override
    public double[] score(Problem problem, List<Image> images, Seed seed) {
        return use(Open.class, this::open, open -> {
            float[][] embeddings = ImageModelReward.encoded(open.vision, images);
            Anchors anchors = anchors(open, problem, embeddings[0].length);
            return Stream.of(embeddings)
                    .map(ClipSimilarity::unit)
                    .mapToDouble(unit -> combined(Vectors.dot(unit, anchors.text), Vectors.dot(unit, anchors.image)))
                    .toArray();
        });
    }

    @Override
    public float[] gradient(Problem problem, Image image, Seed seed) {
        return use(Open.class, this::open, open -> {
            float[] embedding = ImageModelReward.encoded(open.vision, List.of(image))[0];
            Anchors anchors = anchors(open, problem, embedding.length);
            float[] unit = unit(embedding);
            double toText = Vectors.dot(unit, anchors.text);
            double toImage = Vectors.dot(unit, anchors.image);
            double reward = combined(toText, toImage);
            float[] slope = imageWeight == 0
                    ? anchors.text
                    : Vectors.sum(
                            (1 - imageWeight) * Math.pow(reward / shifted(toText), 2) / 2,
                            anchors.text,
                            imageWeight * Math.pow(reward / shifted(toImage), 2) / 2,
                            anchors.image);
            double norm = Vectors.dot(unit, embedding);
            float[][] tangent = {Vectors.sum(1 / norm, slope, -Vectors.dot(slope, unit) / norm, unit)};
            return open.vision.inputGradient(ImageModelReward.inputs(List.of(image)), tangent)[0];
        });
    }

    private double combined(double toText, double toImage) {
        return imageWeight == 0 ? toText : 1 / (imageWeight / shifted(toImage) + (1 - imageWeight) / shifted(toText));
    }

    private static double shifted(double cosine) {
        return (cosine + 1) / 2 + EPSILON;
    }

    private Anchors anchors(Open open, Problem problem, int size) {
        Tokenizer tokenizer = open.parts.tokenizer;
        int[] tokens = tokenizer.encodeSequence(text.isEmpty() ? problem.prompt() : text);
        float[] encoded =
                open.text.infer(ClipText.inputs(tokens, tokenizer, Math.min(tokens.length, open.parts.positions)))[0];
        float[] ofText = unit(Arrays.copyOfRange(encoded, encoded.length - size, encoded.length));
        if (imageWeight == 0) {
            return new Anchors(ofText, ofText);
        }
        Image own = ImageSources.of(problem, "image-weight");
        return new Anchors(ofText, unit(ImageModelReward.encoded(open.vision, List.of(own))[0]));
    }

    private static float[] unit(float[] vector) {
        double norm = Math.max(EPSILON, Math.sqrt(Vectors.dot(vector, vector)));
        return Vectors.of(vector.length, i -> vector[i] / norm);
    }

    private Open open(PartReader reader, ComputeSettings settings) {
        Parts parts = parts(reader);
        return new Open(parts.vision.open(settings), parts.text.open(settings), parts);
    }

    private static Parts parts(PartReader reader) {
        ConfigNode config = reader.config(ModelFolder.CONFIG);
        config.require("model_type", "clip");
        int projection = config.size("projection_dim", 512);
        ClipText text = ClipText.of(config.child("text_config"), projection);
        ModuleDefinition vision =
                ImageEncoders.clip(config.child("vision_config"), reader.config(ImageEncoders.PROCESSOR), projection);
        Tokenizer tokenizer = TokenizerCache.prompts(reader.folder().files(), new PromptRecipe.Plain())
                .tokenizer();
        return new Parts(
                reader.read(WeightFiles.MODEL, vision),
                reader.read(WeightFiles.MODEL, text.module()),
                text.positions(),
                tokenizer);
    }

    @Override
    public long inspectModel(Storage storage) {
        Parts parts = parts(reader(storage));
        return parts.vision.bytes() + parts.text.bytes();
    }
}
