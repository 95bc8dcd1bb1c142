package org.waggle.executor.prompt.image;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.SequenceCost;
import org.waggle.executor.engine.SessionSpec;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.WeightSource;

/**
 * A policy that only reads: it notes the images of each pass, spelled out from the embeddings of {@link TinyVision}.
 */
final class ImageReader implements Policy {
    /** The images that are being shown. */
    final List<EmbeddedImage> shown = new ArrayList<>();

    /** For each pass, the characters of its image tokens. */
    final List<String> passes = new ArrayList<>();

    /** The most images that were shown at once. */
    int mostShown;

    private final ModelShape shape;

    ImageReader(ModelShape shape) {
        this.shape = shape;
    }

    @Override
    public ShownImages show(List<EmbeddedImage> images) {
        shown.addAll(images);
        mostShown = Math.max(mostShown, shown.size());
        return () -> images.forEach(shown::remove);
    }

    private void read(LongStream ids) {
        passes.add(ids.filter(id -> id < 0).mapToObj(this::character).collect(Collectors.joining()));
    }

    private String character(long id) {
        for (EmbeddedImage image : shown) {
            for (int row = 0; row < image.ids().length; row++) {
                if (image.ids()[row] == id) {
                    return Character.toString((int) image.embeddings()[row][0]);
                }
            }
        }
        throw new IllegalStateException("No image that is being shown has the id " + id);
    }

    @Override
    public TokenScores score(TokenBatch batch, double temperature) {
        read(batch.tokens().limit(batch.computed()));
        return new TokenScores(new float[batch.scored()], new float[batch.scored()], new float[0][], new float[0][]);
    }

    @Override
    public float[] headGradientNorms(TokenBatch batch, int[] lengths, double temperature) {
        score(batch, temperature);
        return new float[lengths.length];
    }

    @Override
    public <S> S session(SessionSpec<S> spec) {
        return spec.type().cast(new Session());
    }

    /** Has two slots, and ends every completion at its first token. */
    private final class Session implements DecodingSession {
        private record Prompts(List<int[]> ids) implements Prefix {
            @Override
            public void close() {}
        }

        @Override
        public int slots() {
            return 2;
        }

        @Override
        public boolean ends(int token) {
            return true;
        }

        @Override
        public String text(int[] tokens) {
            return "";
        }

        @Override
        public Prefix prefill(List<int[]> prompts) {
            return new Prompts(prompts);
        }

        @Override
        public void seat(Prefix prefix, int[] rows, int[] slots) {
            read(((Prompts) prefix).ids().stream().flatMapToInt(Arrays::stream).asLongStream());
        }

        @Override
        public Draw step(int[] slots, float[] uniforms, SamplingSettings settings) {
            int count = slots.length;
            return new Draw(new int[count], new float[count], new float[count], new float[count]);
        }

        @Override
        public void close() {}
    }

    @Override
    public ModelShape shape() {
        return shape;
    }

    @Override
    public SequenceCost cost(TrainingSequence sequence) {
        return SequenceCost.causal(sequence);
    }

    @Override
    public Policy adapted(Lora lora, WeightSource source) {
        throw new UnsupportedOperationException("It has no weights");
    }

    @Override
    public WeightSource trainedWeights() {
        throw new UnsupportedOperationException("It has no weights");
    }

    @Override
    public GradientAccumulator accumulator() {
        throw new UnsupportedOperationException("It has no weights");
    }

    @Override
    public void close() {}
}
