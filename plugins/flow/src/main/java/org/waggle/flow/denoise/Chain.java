package org.waggle.flow.denoise;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.RunException;
import org.waggle.flow.image.Image;
import org.waggle.flow.schedule.Level;
import org.waggle.flow.schedule.Scheduler;
import org.waggle.flow.schedule.Transition;
import org.waggle.flow.schedule.Vectors;

/** Denoises latents in a fixed number of steps, and turns the finished denoising paths into completions. */
public final class Chain {
    /**
     * The token id of an auxiliary loss term, which is not a denoising step. The token ids of denoising steps count
     * from 0.
     */
    public static final int AUXILIARY_TOKEN = -1;

    private final DenoisingSession session;
    private final List<Level> levels;
    private final IntConsumer evaluated;

    /**
     * How a latent takes one denoising step.
     *
     * @param seed seed of the noise; paths with the same seed and latent remain identical
     * @param weight multiplies a stochastic step's log-probability; 0 leaves the step untrained
     */
    public record Move(Transition transition, Seed seed, double weight) {}

    /** Chooses the transition, noise seed and training weight for each step of a denoising path. */
    @FunctionalInterface
    public interface Rule {
        /** Returns how a path takes the given denoising step. */
        Move at(Particle path, int step);
    }

    /**
     * A chain of a number of steps.
     *
     * @param evaluated is called with a request's index for each evaluation of the denoiser that it causes
     */
    public Chain(DenoisingSession session, int steps, IntConsumer evaluated) {
        this.session = session;
        this.levels = session.scheduler().levels(steps);
        this.evaluated = evaluated;
    }

    /** Returns the number of steps. */
    public int steps() {
        return levels.size() - 1;
    }

    /** Returns the noise level at the start of a denoising step. */
    public Level level(int step) {
        return levels.get(step);
    }

    private Level after(int step) {
        return session.scheduler().reached(level(step), level(step + 1), steps());
    }

    /** Returns initial noise. */
    public float[] initial(Seed seed) {
        return Vectors.noise(session.codec().size(), seed.at("initial"));
    }

    /**
     * Returns the transition of a denoising step. {@code noise} is DDIM's η or a flow model's SDE noise level, and 0 is
     * deterministic; see {@link Scheduler#step}.
     */
    public Transition noisy(int step, double noise) {
        return session.scheduler().step(level(step), after(step), noise);
    }

    /** Returns one deterministic transition that spans the denoising steps [from, to). */
    public Transition jump(int from, int to) {
        return session.scheduler().step(level(from), after(to - 1), 0);
    }

    /** Returns the transition from the latent at the start of a denoising step to the estimated clean sample. */
    public Transition clean(int step) {
        return session.scheduler().clean(level(step));
    }

    /**
     * Returns a rule whose denoising steps are not trained on. {@code noise} is DDIM's η or a flow model's SDE noise
     * level, and 0 is deterministic.
     */
    public Rule untrained(double noise) {
        return (path, step) -> new Move(noisy(step, noise), path.seed(), 0);
    }

    /** Returns a rule that denoises as the model's diffusers pipeline does. Its steps are not trained on. */
    public Rule usual() {
        return (path, step) -> new Move(session.scheduler().usual(level(step), after(step)), path.seed(), 0);
    }

    /** Returns the denoiser's input for a path before a step. */
    public DenoiserInput query(Particle path, int step) {
        return new DenoiserInput(path.prompt(), path.latent(), level(step).time(), true);
    }

    /** Returns the predictions for paths before a step, [paths][latent]. Equal latents are evaluated once. */
    public float[][] predict(List<Particle> paths, int step) {
        DistinctInputs queries =
                DistinctInputs.of(paths.stream().map(path -> query(path, step)).toList());
        int next = 0;
        for (int i = 0; i < paths.size(); i++) {
            if (queries.indices()[i] == next) {
                evaluated.accept(paths.get(i).request());
                next++;
            }
        }
        float[][] predictions = queries.predict(session.denoiser(), session.slots());
        if (!Stream.of(predictions).allMatch(each -> Double.isFinite(Vectors.dot(each, each)))) {
            throw RunException.input(
                    "Cannot sample: the denoiser's prediction is not finite at step %d (lower the learning rate)",
                    step);
        }
        return IntStream.of(queries.indices())
                .mapToObj(index -> predictions[index])
                .toArray(float[][]::new);
    }

    /** Advances a path by one denoising step, given the denoiser's prediction for it. */
    public Particle move(Particle path, float[] prediction, int step, Rule rule) {
        Move move = rule.at(path, step);
        float[] next =
                move.transition().sample(path.latent(), prediction, move.seed().at(step));
        if (move.weight() > 0 && move.transition().std() > 0) {
            Term term = new Term(step, query(path, step), move.transition(), Term.Kind.GAUSSIAN, next, move.weight());
            return path.at(next).trainedOn(term, prediction);
        }
        return path.at(next);
    }

    /** Advances paths by one denoising step, given the denoiser's predictions for them. */
    public List<Particle> move(List<Particle> paths, float[][] predictions, int step, Rule rule) {
        return IntStream.range(0, paths.size())
                .mapToObj(i -> move(paths.get(i), predictions[i], step, rule))
                .toList();
    }

    /** Runs the denoising steps [from, to), and returns the advanced paths. */
    public List<Particle> run(List<Particle> paths, int from, int to, Rule rule) {
        List<Particle> current = paths;
        for (int step = from; step < to; step++) {
            current = move(current, predict(current, step), step, rule);
        }
        return current;
    }

    /** Returns the completion of a finished path. Without trained steps, it is trained on as an {@link Example}. */
    public Completion completion(Particle path) {
        int length =
                path.steps().stream().mapToInt(step -> step.term().token() + 1).reduce(steps(), Math::max);
        TokenTrace trace = TokenTrace.untrained(length);
        Map<String, Attachment> attachments = new TreeMap<>();
        if (path.steps().isEmpty()) {
            Arrays.fill(trace.trained(), true);
            Arrays.fill(trace.logpPolicy(), Float.NaN);
            attachments.putAll(
                    new Example(Image.point(path.latent()), true, path.seed().at("example")).attachments());
        } else {
            for (Particle.Step step : path.steps()) {
                trace.trained()[step.term().token()] = true;
                trace.logpPolicy()[step.term().token()] = (float) step.logp();
            }
            attachments.put(
                    TermCodec.NAME,
                    TermCodec.encode(
                            path.steps().stream().map(Particle.Step::term).toList()));
        }
        System.arraycopy(trace.logpPolicy(), 0, trace.logpSampled(), 0, length);
        Attachment output = session.codec().decode(path.latent()).encoded();
        attachments.put(Attachment.OUTPUT, output);
        int[] tokens = IntStream.range(0, length)
                .map(token -> token < steps() ? token : AUXILIARY_TOKEN)
                .toArray();
        // Completions are told apart by their text.
        String text = UUID.nameUUIDFromBytes(output.bytes()).toString().replace("-", "");
        return new Completion(
                path.sample(), tokens, text, trace, StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of(), attachments);
    }
}
