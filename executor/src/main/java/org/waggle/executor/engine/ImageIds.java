package org.waggle.executor.engine;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.waggle.common.data.Seed;

/** Token ids for the positions of an image. */
public final class ImageIds {
    private ImageIds() {}

    /**
     * Returns negative ids that are hashed from the image, its settings and the position, [tokens]. Prompts with equal
     * ids are computed once, so a placeholder's id would make one question about two images train on one of them.
     */
    public static int[] of(byte[] image, String settings, int tokens) {
        Seed seed = new Seed(digest(image)).at(settings);
        return IntStream.range(0, tokens)
                .map(position -> (int) seed.at(position).bits() | Integer.MIN_VALUE)
                .toArray();
    }

    /** Whether an id is a position of an image. */
    public static boolean isImage(int id) {
        return id < 0;
    }

    private static long digest(byte[] image) {
        return ByteBuffer.wrap(DigestUtils.sha256(image)).getLong();
    }
}
