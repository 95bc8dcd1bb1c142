package org.waggle.flow.denoise;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Seed;
import org.waggle.flow.image.Image;
import org.waggle.flow.schedule.Level;
import org.waggle.flow.schedule.Scheduler;
import org.waggle.flow.schedule.Vectors;

/**
 * A clean sample to imitate. Each token of its sequence is one draw of a noise level and noise, stratified over the
 * levels, and its log-probability is minus the denoising loss there. So SFT, RAFT and DPO apply unchanged.
 *
 * @param values a latent as a point, or an image that is still to be encoded
 * @param seed of the draws
 */
public record Example(Image values, boolean isLatent, Seed seed) {
    static final String NAME = "example";
    private static final int HEADER_BYTES = Long.BYTES + 4 * Integer.BYTES;

    /** Serializes this example as the attachments of a training sequence. */
    public Map<String, Attachment> attachments() {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + values.values().length * Float.BYTES)
                .putLong(seed.value());
        IntStream.of(isLatent ? 1 : 0, values.channels(), values.height(), values.width())
                .forEach(out::putInt);
        out.asFloatBuffer().put(values.values());
        return Map.of(NAME, new Attachment("application/octet-stream", out.array()));
    }

    static Example decode(Attachment attachment) {
        ByteBuffer in = ByteBuffer.wrap(attachment.bytes());
        Seed seed = new Seed(in.getLong());
        boolean isLatent = in.getInt() > 0;
        Image image = new Image(in.getInt(), in.getInt(), in.getInt(), new float[in.remaining() / Float.BYTES]);
        in.asFloatBuffer().get(image.values());
        return new Example(image, isLatent, seed);
    }

    List<Term> terms(int[] prompt, int count, Scheduler scheduler, Codec codec) {
        float[] clean = isLatent ? values.values() : codec.encode(values, seed.at("latent"));
        return IntStream.range(0, count)
                .mapToObj(token -> {
                    Level level =
                            scheduler.level((token + seed.at("level").at(token).uniform()) / count);
                    float[] noise = Vectors.noise(clean.length, seed.at(token));
                    DenoiserInput query = new DenoiserInput(prompt, level.noised(clean, noise), level.time(), false);
                    return Term.regression(token, query, scheduler.target(level, clean, noise), 1);
                })
                .toList();
    }
}
