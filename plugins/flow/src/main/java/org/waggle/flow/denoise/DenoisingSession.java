package org.waggle.flow.denoise;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.spi.Generator;
import org.waggle.common.spi.Sampler;
import org.waggle.flow.schedule.Scheduler;
import org.waggle.search.sampler.FkSteering;

/**
 * The interface through which samplers run a diffusion policy. As a {@link Generator} it samples as the model's own
 * pipeline does, in {@code max-tokens} steps; at temperature 0 only the initial latent is random.
 */
public final class DenoisingSession implements Generator, FkSteering.Steerable {
    private final Denoiser denoiser;
    private final Scheduler scheduler;
    private final Codec codec;
    private final int slots;
    private final Map<SamplingSettings, List<Pending>> pending = new LinkedHashMap<>();

    private record Pending(int[] prompt, Seed seed, Consumer<Completion> then) {}

    /** A session that evaluates at most {@code slots} latents at once. */
    public DenoisingSession(Denoiser denoiser, Scheduler scheduler, Codec codec, int slots) {
        this.denoiser = denoiser;
        this.scheduler = scheduler;
        this.codec = codec;
        this.slots = slots;
    }

    /** Returns the denoiser. */
    public Denoiser denoiser() {
        return denoiser;
    }

    /** Returns the noise process. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Returns the codec that converts between latents and outputs. */
    public Codec codec() {
        return codec;
    }

    /** Returns the maximum number of latents in a batch. */
    public int slots() {
        return slots;
    }

    /** Returns the log-probability term of each trained token, decoded from the sequence's attachments. */
    public List<Term> terms(TrainingSequence sequence) {
        Attachment trajectory = sequence.attachments().get(TermCodec.NAME);
        List<Term> all = trajectory != null
                ? TermCodec.decode(trajectory, sequence.promptTokens())
                : Example.decode(Objects.requireNonNull(sequence.attachments().get(Example.NAME)))
                        .terms(sequence.promptTokens(), sequence.tokens().length, scheduler, codec);
        return all.stream().filter(term -> sequence.trained()[term.token()]).toList();
    }

    @Override
    public void steer(Sampler.Rollout rollout, FkSteering steering) {
        new SteeredChain(rollout, steering).sample();
    }

    @Override
    public Sequence open(int[] prompt) {
        return new Sequence() {
            @Override
            public void next(int[] appended, SamplingSettings settings, Seed seed, Consumer<Completion> then) {
                pending.computeIfAbsent(settings, any -> new ArrayList<>()).add(new Pending(prompt, seed, then));
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void run() {
        Map<SamplingSettings, List<Pending>> batches = new LinkedHashMap<>(pending);
        pending.clear();
        batches.forEach((settings, requested) -> {
            Chain chain = new Chain(this, settings.maxTokens(), request -> {});
            List<Particle> paths = requested.stream()
                    .map(each -> new Particle(0, 0, each.prompt(), each.seed(), chain.initial(each.seed()), List.of()))
                    .toList();
            List<Particle> done = chain.run(
                    paths, 0, chain.steps(), settings.temperature() == 0 ? chain.untrained(0) : chain.usual());
            IntStream.range(0, done.size()).forEach(i -> requested.get(i).then().accept(chain.completion(done.get(i))));
        });
    }
}
