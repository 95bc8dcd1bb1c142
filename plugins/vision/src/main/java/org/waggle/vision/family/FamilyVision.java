package org.waggle.vision.family;

import java.util.List;
import java.util.function.UnaryOperator;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.prompt.image.ImageGrid;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.RgbFiles;
import org.waggle.vision.image.RgbImage;
import org.waggle.vision.image.Size;
import org.waggle.vision.processor.Normalization;
import org.waggle.vision.processor.Processor;
import org.waggle.vision.tower.Tower;

/**
 * How one model reads images: the parts that its family has chosen.
 *
 * @param coordinates maps an image's size to its extents in the units of the model's boxes
 */
record FamilyVision(
        int imageToken,
        Processor processor,
        Normalization normalization,
        Tower encoder,
        UnaryOperator<Size> coordinates)
        implements Vision {
    /** A family without a convention for boxes. */
    FamilyVision(int imageToken, Processor processor, Normalization normalization, Tower encoder) {
        this(imageToken, processor, normalization, encoder, UnaryOperator.identity());
    }

    FamilyVision withCoordinates(UnaryOperator<Size> other) {
        return new FamilyVision(imageToken, processor, normalization, encoder, other);
    }

    @Override
    public String placeholder() {
        return processor.placeholder();
    }

    @Override
    public String settings() {
        return processor + " " + normalization;
    }

    @Override
    public Layout layout(byte[] image) {
        return processor.layout(RgbFiles.size(image));
    }

    @Override
    public ImageGrid grid(byte[] image) {
        Size size = RgbFiles.size(image);
        Size units = coordinates.apply(size);
        return new ImageGrid(size.width(), size.height(), units.width(), units.height());
    }

    @Override
    public void validate(byte[] image) {
        layout(image);
        RgbFiles.decode(image);
    }

    @Override
    public ModuleDefinition tower() {
        return encoder.module();
    }

    @Override
    public List<String> spellings(String weight) {
        return encoder.spellings(weight);
    }

    @Override
    public List<TensorRows> inputs(byte[] image) {
        List<RgbImage> tiles = processor.tiles(RgbFiles.decode(image));
        Size size = tiles.get(0).size();
        float[][] values = tiles.stream().map(normalization::apply).toArray(float[][]::new);
        return List.of(new TensorRows(values, size.height(), size.width(), RgbImage.CHANNELS));
    }

    @Override
    public long activations() {
        return encoder.activations();
    }
}
