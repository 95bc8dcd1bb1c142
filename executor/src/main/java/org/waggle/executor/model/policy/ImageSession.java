package org.waggle.executor.model.policy;

import java.nio.IntBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.engine.ImageIds;
import org.waggle.executor.engine.Paging;
import org.waggle.executor.engine.Policy.ShownImages;
import org.waggle.executor.prompt.image.ProblemImages;

/**
 * A session that shows its policy the images of the prompts being prefilled. Only those are embedded at a time, so the
 * memory grows with the slots, and not with the requests.
 */
final class ImageSession implements DecodingSession, Paging.Source {
    private final OpenPolicy policy;
    private final DecodingSession session;

    /** A sampler or an environment may change a prompt's text, so a problem is found by the ids of its images. */
    private final Map<IntBuffer, Problem> problems = new HashMap<>();

    private record ShownPrefix(Prefix prefix, ShownImages images) implements Prefix {
        @Override
        public void close() {
            try (images) {
                prefix.close();
            }
        }
    }

    private ImageSession(OpenPolicy policy, DecodingSession session, List<Sampler.Request> requests) {
        this.policy = policy;
        this.session = session;
        requests.forEach(request -> problems.put(imageIds(request.prompt()), request.problem()));
    }

    /** Returns a session of the policy that can read the requests' images; {@code session} itself if they have none. */
    static DecodingSession of(OpenPolicy policy, DecodingSession session, List<Sampler.Request> requests) {
        List<Sampler.Request> withImages = requests.stream()
                .filter(request -> ProblemImages.any(request.problem()))
                .toList();
        return withImages.isEmpty() ? session : new ImageSession(policy, session, withImages);
    }

    private static IntBuffer imageIds(int[] prompt) {
        return IntBuffer.wrap(IntStream.of(prompt).filter(ImageIds::isImage).toArray());
    }

    @Override
    public Prefix prefill(List<int[]> prompts) {
        ShownImages images = policy.show(prompts.stream()
                .map(ImageSession::imageIds)
                .distinct()
                .flatMap(ids -> Stream.ofNullable(problems.get(ids)))
                .flatMap(problem -> ProblemImages.of(problem).stream())
                .toList());
        try {
            return new ShownPrefix(session.prefill(prompts), images);
        } catch (RuntimeException e) {
            images.close();
            throw e;
        }
    }

    @Override
    public void seat(Prefix prefix, int[] rows, int[] slots) {
        session.seat(((ShownPrefix) prefix).prefix(), rows, slots);
    }

    @Override
    public Optional<Paging> paging() {
        return Paging.of(session);
    }

    @Override
    public int slots() {
        return session.slots();
    }

    @Override
    public boolean ends(int token) {
        return session.ends(token);
    }

    @Override
    public String text(int[] tokens) {
        return session.text(tokens);
    }

    @Override
    public void isolate() {
        session.isolate();
    }

    @Override
    public void append(int[] slots, int[][] tokens) {
        session.append(slots, tokens);
    }

    @Override
    public void fork(int[] from, int[] to) {
        session.fork(from, to);
    }

    @Override
    public void force(int slot, int token) {
        session.force(slot, token);
    }

    @Override
    public List<Candidates> peek(int[] slots, int top, List<int[]> named, double temperature) {
        return session.peek(slots, top, named, temperature);
    }

    @Override
    public Draw step(int[] slots, float[] uniforms, SamplingSettings settings) {
        return session.step(slots, uniforms, settings);
    }

    @Override
    public Draw step(int[] slots, float[] uniforms, SamplingSettings settings, List<Bias> biases) {
        return session.step(slots, uniforms, settings, biases);
    }

    @Override
    public void close() {
        session.close();
    }
}
