package org.waggle.vision.processor;

import java.util.ArrayList;
import java.util.List;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.vision.image.Resampling;
import org.waggle.vision.image.RgbImage;
import org.waggle.vision.image.Size;

/**
 * The processor of Idefics3 and SmolVLM (arXiv:2408.12637). It scales an image's longer side, stretches the result to
 * whole tiles, and adds a thumbnail of the whole if there are several.
 *
 * @param longestEdge pixels of the longer side after scaling, up or down
 * @param tile pixels of a tile's side
 * @param splits false to keep only the thumbnail
 * @param tileTokens image tokens per tile
 */
public record Tiling(int longestEdge, int tile, boolean splits, Resampling resampling, int tileTokens, Tokens tokens)
        implements Processor {
    /** transformers scales no side beyond this. */
    public static final int MAX_EDGE = 4096;

    /**
     * The special tokens of an image's text.
     *
     * @param image takes one row of embeddings
     * @param border precedes each tile, and follows the last
     * @param thumbnail names the thumbnail
     */
    public record Tokens(String image, String border, String thumbnail) {}

    @Override
    public String placeholder() {
        return tokens.image();
    }

    @Override
    public Vision.Layout layout(Size size) {
        Size stretched = stretched(scaled(size));
        String rows = tokens.image().repeat(tileTokens);
        StringBuilder text = new StringBuilder();
        int tiles = 1;
        if (isSplit(stretched)) {
            for (int row = 1; row <= stretched.height() / tile; row++) {
                for (int column = 1; column <= stretched.width() / tile; column++) {
                    text.append(tokens.border() + "<row_" + row + "_col_" + column + ">" + rows);
                    tiles++;
                }
                text.append('\n');
            }
            text.append('\n');
        }
        return new Vision.Layout(
                text + tokens.border() + tokens.thumbnail() + rows + tokens.border(), tiles * tileTokens, 0);
    }

    @Override
    public List<RgbImage> tiles(RgbImage image) {
        Size scaled = scaled(image.size());
        RgbImage whole = resampling.resized(resampling.resized(image, scaled), stretched(scaled));
        List<RgbImage> tiles = new ArrayList<>();
        if (isSplit(whole.size())) {
            for (int top = 0; top < whole.size().height(); top += tile) {
                for (int left = 0; left < whole.size().width(); left += tile) {
                    tiles.add(whole.cropped(top, left, Size.square(tile)));
                }
            }
        }
        tiles.add(resampling.resized(whole, Size.square(tile)));
        return tiles;
    }

    /** Returns the most tiles of any image, with its thumbnail. */
    public int mostTiles() {
        int side = splits ? roundedUp(Math.min(MAX_EDGE, roundedUp(longestEdge, 2)), tile) / tile : 1;
        return side == 1 ? 1 : side * side + 1;
    }

    private boolean isSplit(Size stretched) {
        return !stretched.equals(Size.square(tile));
    }

    private Size scaled(Size size) {
        Size scaled = withLongerSide(size, longestEdge, 2);
        return longerSide(scaled) > MAX_EDGE ? withLongerSide(scaled, MAX_EDGE, 1) : scaled;
    }

    private Size stretched(Size scaled) {
        return splits ? withLongerSide(scaled, roundedUp(longerSide(scaled), tile), tile) : Size.square(tile);
    }

    /** Keeps the aspect ratio: the other side is truncated, and then rounded up to a multiple. */
    private static Size withLongerSide(Size size, int side, int multiple) {
        double ratio = (double) size.width() / size.height();
        return size.width() >= size.height()
                ? new Size(Math.max(1, roundedUp((int) (side / ratio), multiple)), side)
                : new Size(side, Math.max(1, roundedUp((int) (side * ratio), multiple)));
    }

    private static int longerSide(Size size) {
        return Math.max(size.height(), size.width());
    }

    private static int roundedUp(int value, int multiple) {
        return (value + multiple - 1) / multiple * multiple;
    }
}
