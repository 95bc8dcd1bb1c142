package org.waggle.driver.cli.inference;

import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.image.Vision;
import picocli.CommandLine.Option;

/** The images that {@code waggle generate} shows to a vision-language model. */
final class ImageOptions {
    private static final int MAX_BYTES = SizeLimit.TEXT_BYTES * SizeLimit.BINARY_FACTOR;

    @Option(
            names = "--image",
            paramLabel = "FILE",
            description = "Image for a vision-language model; may be repeated. Each prompt becomes a user message that"
                    + " starts with all images.")
    private List<String> files = List.of();

    boolean areGiven() {
        return !files.isEmpty();
    }

    /** Throws a {@link RunException} if there are images, and the model reads none. */
    void requireReadBy(ModelSpec model) {
        if (areGiven() && !TokenizerCache.prompts(model).readsImages()) {
            throw RunException.input(
                    "Invalid --image: the model reads no images (use a supported vision-language model)");
        }
    }

    /**
     * Returns the problems with the images.
     *
     * @throws RunException if the model cannot use a file, which the message names
     */
    List<Problem> addedTo(List<Problem> problems, ModelSpec model) {
        List<byte[]> images = files.stream()
                .map(file ->
                        read(file, TokenizerCache.prompts(model).processor().vision()))
                .toList();
        return problems.stream()
                .map(problem -> ProblemImages.with(problem, images))
                .toList();
    }

    private static byte[] read(String file, Vision vision) {
        if (file.matches("(?is)https?:.*")) {
            throw RunException.input("Invalid --image: %s is a web address (download it, and pass the file)", file);
        }
        Storage storage = Storages.open();
        Path path = storage.qualified(file);
        if (storage.length(path) > MAX_BYTES) {
            throw RunException.input(
                    "Invalid --image: %s is larger than %d MB (shrink it)", file, MAX_BYTES / 1_000_000);
        }
        byte[] image = storage.read(path);
        try {
            vision.validate(image);
        } catch (RunException e) {
            throw new RunException(e.kind(), "Invalid --image %s: %s".formatted(file, e.getMessage()), e);
        }
        return image;
    }
}
