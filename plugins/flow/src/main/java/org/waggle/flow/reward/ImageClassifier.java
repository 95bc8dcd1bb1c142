package org.waggle.flow.reward;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Resource;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.NativeModel;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.ModelFolder;
import org.waggle.flow.image.Image;
import org.waggle.flow.network.ImageEncoders;
import org.waggle.flow.network.Part;
import org.waggle.flow.network.PartReader;
import org.waggle.flow.schedule.Vectors;

/**
 * Rewards an image by the log of the total probability that a ResNet classifier gives to the configured class labels.
 */
@Doc("Images: the log-probability that a ResNet classifier gives to some labels together. Differentiable.")
public record ImageClassifier(
        @Resource(Resource.Kind.MODEL)
        @Doc("Folder or Hub id of a ResNetForImageClassification, such as microsoft/resnet-50.")
        String model,

        @Default("[]")
        @Doc("Label names, indices, or ranges of indices such as 151-268; [] uses each problem's answer, else its"
                + " prompt.")
        List<String> labels,

        @Default("0") @Doc("Side in pixels that images are resized and cropped to; 0 uses the model's.")
        int resolution,

        @Default("1") @Doc(THREADS) int threads)
        implements ImageModelReward {
    private static final Pattern RANGE = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");
    private static final int MAX_RESOLUTION = 4096;

    public ImageClassifier {
        labels = List.copyOf(labels);
        Check.that(resolution >= 0 && resolution <= MAX_RESOLUTION, "resolution", resolution, "must be in [0, 4096]");
        Check.that(threads >= 1, "threads", threads, "must be >= 1");
    }

    private record Open(TorchModule network, List<String> names) implements NativeModel {
        @Override
        public void close() {
            network.close();
        }
    }

    @Override
    public double[] score(Problem problem, List<Image> images, Seed seed) {
        return use(Open.class, this::open, open -> {
            Set<Integer> wanted = indices(open.names, labels(problem));
            return Stream.of(ImageModelReward.encoded(open.network, images))
                    .mapToDouble(logits -> logSum(logits, wanted::contains) - logSum(logits, any -> true))
                    .toArray();
        });
    }

    @Override
    public float[] gradient(Problem problem, Image image, Seed seed) {
        return use(Open.class, this::open, open -> {
            Set<Integer> wanted = indices(open.names, labels(problem));
            float[] logits = ImageModelReward.encoded(open.network, List.of(image))[0];
            double some = logSum(logits, wanted::contains);
            double all = logSum(logits, any -> true);
            float[] slopes = Vectors.of(
                    logits.length,
                    i -> (wanted.contains(i) ? Math.exp(logits[i] - some) : 0) - Math.exp(logits[i] - all));
            return open.network.inputGradient(ImageModelReward.inputs(List.of(image)), new float[][] {slopes})[0];
        });
    }

    private static double logSum(float[] logits, IntPredicate among) {
        return Softmax.logSum(IntStream.range(0, logits.length)
                .filter(among)
                .mapToDouble(i -> logits[i])
                .toArray());
    }

    private List<String> labels(Problem problem) {
        return labels.isEmpty() ? List.of(problem.answer().isEmpty() ? problem.prompt() : problem.answer()) : labels;
    }

    /**
     * Returns the class indices of the wanted labels. A label may match any of the comma-separated synonyms in an
     * ImageNet class name.
     */
    private Set<Integer> indices(List<String> names, List<String> wanted) {
        Set<Integer> all = new TreeSet<>();
        for (String label : wanted) {
            List<Integer> found = IntStream.range(0, names.size())
                    .filter(i -> Stream.concat(
                                    Stream.of(names.get(i)),
                                    Stream.of(names.get(i).split(", ", -1)))
                            .anyMatch(label::equalsIgnoreCase))
                    .boxed()
                    .toList();
            all.addAll(found.isEmpty() ? range(label, names) : found);
        }
        return all;
    }

    private List<Integer> range(String label, List<String> names) {
        Matcher range = RANGE.matcher(label);
        int first = range.matches() ? Integer.parseInt(range.group(1)) : -1;
        int last = first >= 0 && range.group(2) != null ? Integer.parseInt(range.group(2)) : first;
        if (first < 0 || last < first || last >= names.size()) {
            throw RunException.input(
                    "Invalid label: '%s' (labels must have names of %s such as '%s', or indices below %d)",
                    label, model, names.get(0), names.size());
        }
        return IntStream.rangeClosed(first, last).boxed().toList();
    }

    private Open open(PartReader reader, ComputeSettings settings) {
        return new Open(network(reader).open(settings), names(reader));
    }

    private Part network(PartReader reader) {
        ConfigNode config = reader.config(ModelFolder.CONFIG);
        config.require("model_type", "resnet");
        return reader.read(
                WeightFiles.MODEL,
                ImageEncoders.resnet(
                        config,
                        reader.config(ImageEncoders.PROCESSOR),
                        names(reader).size(),
                        resolution));
    }

    /**
     * Returns the class names from {@code id2label}, or transformers' two default names, which it omits from
     * configurations.
     */
    private static List<String> names(PartReader reader) {
        ConfigNode names = reader.config(ModelFolder.CONFIG).child("id2label");
        return IntStream.range(0, Math.max(2, names.node().size()))
                .mapToObj(i -> names.text(String.valueOf(i), "LABEL_" + i))
                .toList();
    }

    @Override
    public long inspectModel(Storage storage) {
        PartReader reader = reader(storage);
        Part network = network(reader);
        indices(names(reader), labels);
        return network.bytes();
    }
}
