package org.waggle.flow.denoise;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Attachment;
import org.waggle.flow.schedule.Affine;
import org.waggle.flow.schedule.Transition;

/** Encodes the trained steps of a path as an attachment. It is only shuffled, never stored. Latents stay float32. */
final class TermCodec {
    static final String NAME = "trajectory";
    private static final List<Term.Kind> KINDS = List.of(Term.Kind.values());
    private static final int TERM_BYTES = 5 * Integer.BYTES + 9 * Double.BYTES;

    private TermCodec() {}

    /** Encodes the terms. Shared arrays are written once, since one step's target is the next step's latent. */
    static Attachment encode(List<Term> terms) {
        IdentityHashMap<float[], Integer> indices = new IdentityHashMap<>();
        List<float[]> arrays = terms.stream()
                .flatMap(term -> Stream.of(term.query().latent(), term.target()))
                .distinct()
                .toList();
        int size = arrays.get(0).length;
        ByteBuffer out = ByteBuffer.allocate(
                2 * Integer.BYTES + Math.multiplyExact(arrays.size(), size * Float.BYTES) + terms.size() * TERM_BYTES);
        out.putInt(arrays.size()).putInt(size);
        for (float[] array : arrays) {
            indices.put(array, indices.size());
            out.asFloatBuffer().put(array);
            out.position(out.position() + size * Float.BYTES);
        }
        for (Term term : terms) {
            Transition step = term.transition();
            IntStream.of(term.token(), KINDS.indexOf(term.kind()), term.query().isGuided() ? 1 : 0)
                    .forEach(out::putInt);
            Stream.of(term.query().latent(), term.target())
                    .forEach(array -> out.putInt(Objects.requireNonNull(indices.get(array))));
            DoubleStream.of(
                            term.query().time(),
                            term.weight(),
                            step.direct().ofLatent(),
                            step.direct().ofPrediction(),
                            step.cleanWeight(),
                            step.clean().ofLatent(),
                            step.clean().ofPrediction(),
                            step.limit(),
                            step.std())
                    .forEach(out::putDouble);
        }
        return new Attachment("application/octet-stream", out.array());
    }

    static List<Term> decode(Attachment attachment, int[] prompt) {
        ByteBuffer in = ByteBuffer.wrap(attachment.bytes());
        float[][] arrays = new float[in.getInt()][in.getInt()];
        for (float[] array : arrays) {
            in.asFloatBuffer().get(array);
            in.position(in.position() + array.length * Float.BYTES);
        }
        List<Term> terms = new ArrayList<>();
        while (in.hasRemaining()) {
            int token = in.getInt();
            Term.Kind kind = KINDS.get(in.getInt());
            boolean isGuided = in.getInt() > 0;
            float[] latent = arrays[in.getInt()];
            float[] target = arrays[in.getInt()];
            DenoiserInput query = new DenoiserInput(prompt, latent, in.getDouble(), isGuided);
            double weight = in.getDouble();
            Transition step = new Transition(affine(in), in.getDouble(), affine(in), in.getDouble(), in.getDouble());
            terms.add(new Term(token, query, step, kind, target, weight));
        }
        return terms;
    }

    private static Affine affine(ByteBuffer in) {
        return new Affine(in.getDouble(), in.getDouble());
    }
}
