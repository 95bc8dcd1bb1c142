package org.waggle.explore.diversity;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.explore.network.LinearLayers;
import org.waggle.explore.network.LinearLayers.Layer;
import org.waggle.explore.network.MiniBatches;
import org.waggle.explore.network.Trainable;

/**
 * A learned behavior space, which describes an episode by an autoencoder's latent vector of the episode's final image.
 * Immutable.
 */
record Autoencoder(AutoencoderSettings settings, LinearLayers network, Trainable parameters) implements BehaviorSpace {
    private static final int VALIDATION_FRACTION = 5;
    private static final int PATIENCE = 4;

    static LinearLayers network(AutoencoderSettings settings, int pixels) {
        return LinearLayers.of(
                "autoencoder.py",
                List.of(
                        new Layer("encoder.0", pixels, settings.hidden()),
                        new Layer("encoder.1", settings.hidden(), settings.latent()),
                        new Layer("decoder.0", settings.latent(), settings.hidden()),
                        new Layer("decoder.1", settings.hidden(), pixels)),
                Map.of("latent", settings.latent()));
    }

    @Override
    public List<Descriptor> describe(List<Individual> individuals) {
        try (TorchModule module = network.open(parameters.weights())) {
            float[][] outputs = module.infer(inputs(individuals));
            return IntStream.range(0, outputs.length)
                    .mapToObj(
                            row -> descriptor(outputs[row], individuals.get(row).image()))
                    .toList();
        }
    }

    private Descriptor descriptor(float[] output, float[] image) {
        double[] code = new double[settings.latent()];
        Arrays.setAll(code, i -> output[i]);
        double squares = 0;
        for (int i = 0; i < image.length; i++) {
            double error = output[code.length + i] - image[i];
            squares += error * error;
        }
        return new Descriptor(code, squares / image.length);
    }

    /**
     * Returns the autoencoder trained on 80% of the individuals' images. Training stops early after four epochs in
     * which the validation error on the other 20% was above its best value.
     */
    Autoencoder trained(List<Individual> individuals, Seed seed) {
        List<Individual> shuffled = MiniBatches.shuffled(individuals, seed.at("split"));
        int heldOut = Math.max(1, shuffled.size() / VALIDATION_FRACTION);
        Autoencoder current = this;
        double best = Double.POSITIVE_INFINITY;
        int worse = 0;
        for (int epoch = 0; epoch < settings.epochs() && worse < PATIENCE; epoch++) {
            List<Individual> order = MiniBatches.shuffled(shuffled.subList(heldOut, shuffled.size()), seed.at(epoch));
            for (List<Individual> batch : MiniBatches.of(order, settings.batchSize())) {
                current = current.updated(batch);
            }
            double error = current.error(shuffled.subList(0, heldOut));
            worse += error > best ? 1 : 0;
            best = Math.min(best, error);
        }
        return current;
    }

    /** Returns the mean squared error of the reconstructions. */
    double error(List<Individual> individuals) {
        return describe(individuals).stream()
                .mapToDouble(Descriptor::surprise)
                .average()
                .orElseThrow();
    }

    private Autoencoder updated(List<Individual> batch) {
        float[] gradient = network.gradient(parameters.weights(), inputs(batch), outputs -> {
            float[][] derivatives = new float[outputs.length][outputs[0].length];
            for (int row = 0; row < outputs.length; row++) {
                float[] image = batch.get(row).image();
                for (int i = 0; i < image.length; i++) {
                    int column = settings.latent() + i;
                    derivatives[row][column] = 2 * (outputs[row][column] - image[i]) / (outputs.length * image.length);
                }
            }
            return derivatives;
        });
        return new Autoencoder(settings, network, parameters.descend(gradient, settings.learningRate(), 0));
    }

    private List<TensorRows> inputs(List<Individual> individuals) {
        int pixels = network.definition().weights().get(0).shape().get(1);
        float[][] images = individuals.stream().map(Individual::image).toArray(float[][]::new);
        for (float[] image : images) {
            if (image.length != pixels) {
                throw RunException.input(
                        "Invalid image of the environment: %d values, but also %d (must have one size)",
                        image.length, pixels);
            }
        }
        return List.of(new TensorRows(images, pixels));
    }
}
