package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/** The settings of a vision-language model's processor that decide how many tokens an image takes. */
@Doc("Image sizes of a vision-language model, in place of its processor's. Smaller images take fewer tokens.")
public record ImageRecipe(
        @Default("0")
        @Doc("Pixels to which an image's longer side is scaled before it is split into tiles (SmolVLM, Idefics3); 0"
                + " keeps the processor's.")
        int longestEdge,

        @Default("0") @Doc("Side of a square tile in pixels (SmolVLM, Idefics3); 0 keeps the processor's.")
        int tileSize,

        @Default("auto")
        @Doc("Whether an image is split into tiles beside its thumbnail (SmolVLM, Idefics3). With false, it is scaled"
                + " to one tile; auto keeps the processor's.")
        Splitting splitting,

        @Default("0") @Doc("Area in pixels to which smaller images are enlarged (Qwen); 0 keeps the processor's.")
        int minPixels,

        @Default("0") @Doc("Area in pixels to which larger images are reduced (Qwen); 0 keeps the processor's.")
        int maxPixels)
        implements Serializable {
    /** Keeps all of the processor's settings. */
    public static final ImageRecipe UNCHANGED = new ImageRecipe(0, 0, Splitting.AUTO, 0, 0);

    /** Whether an image is split into tiles. */
    public enum Splitting {
        /** As the processor's files say. */
        AUTO,
        /** Into tiles and a thumbnail. */
        TRUE,
        /** Not at all. */
        FALSE
    }

    public ImageRecipe {
        Check.that(longestEdge >= 0, "longest-edge", longestEdge, "must be >= 0");
        Check.that(tileSize >= 0, "tile-size", tileSize, "must be >= 0");
        Check.that(minPixels >= 0, "min-pixels", minPixels, "must be >= 0");
        Check.that(maxPixels >= 0, "max-pixels", maxPixels, "must be >= 0");
    }
}
