package org.waggle.flow.sampler;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.ValueTargets;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.StepContext;
import org.waggle.flow.denoise.Codec;
import org.waggle.flow.denoise.Denoiser;
import org.waggle.flow.denoise.DenoiserInput;
import org.waggle.flow.denoise.DenoisingSession;
import org.waggle.flow.denoise.Term;
import org.waggle.flow.image.Image;
import org.waggle.flow.schedule.BetaScheduler;
import org.waggle.flow.schedule.FlowScheduler;
import org.waggle.flow.schedule.Level;
import org.waggle.flow.schedule.Scheduler;
import org.waggle.flow.task.PointDensity;

/**
 * A rollout whose denoiser is exact for points around -2 and 2 on a line, and whose reward is a Gaussian log-density.
 */
final class ExactRollout implements Sampler.Rollout, Denoiser, Codec {
    static final double CENTER = 2;
    static final double DEVIATION = 0.3;
    static final double REWARD_DEVIATION = 3;
    static final PointDensity REWARD = new PointDensity(List.of(List.of(CENTER)), REWARD_DEVIATION);

    private static final Problem PROBLEM = new Problem("point", "", "", Map.of());
    private static final float STEP = 1e-3f;

    final List<Completion> completions = new ArrayList<>();
    final Map<String, Double> costs = new TreeMap<>();
    private final Scheduler scheduler;
    private final List<Sampler.Request> requests;
    private final DenoisingSession session;
    private StepContext context = StepContext.single(new Seed(0));
    private double rewardScale = 1;

    ExactRollout(Scheduler scheduler, int groups, int samples) {
        this.scheduler = scheduler;
        this.session = new DenoisingSession(this, scheduler, this, 64);
        this.requests = IntStream.range(0, groups)
                .mapToObj(group -> new Sampler.Request(PROBLEM, new int[1], 0, samples, new Seed(group), 0))
                .toList();
    }

    static Scheduler flow() {
        return new FlowScheduler(1000, 1);
    }

    static Scheduler ddim() {
        ObjectNode config =
                JsonNodeFactory.instance.objectNode().put("clip_sample", false).put("timestep_spacing", "trailing");
        return BetaScheduler.of(new ConfigNode(config, "config"), "DDIMPipeline");
    }

    ExactRollout at(int step, int steps) {
        context = new StepContext(step, steps, new Seed(0));
        return this;
    }

    ExactRollout withRewardScale(double scale) {
        rewardScale = scale;
        return this;
    }

    /** Runs a sampler, and returns its points. */
    double[] points(Sampler sampler) {
        sampler.sample(this);
        return completions.stream()
                .mapToDouble(completion -> Image.of(completion).values()[0])
                .toArray();
    }

    /** Returns the trained steps of a completion. */
    List<Term> terms(int index) {
        Completion completion = completions.get(index);
        TokenTrace trace = completion.trace();
        return generator()
                .terms(new TrainingSequence(
                        new int[1],
                        completion.tokens(),
                        trace.logpPolicy(),
                        new float[completion.length()],
                        trace.trained(),
                        ValueTargets.NONE,
                        completion.attachments()));
    }

    private float prediction(double time, double x) {
        Level level = scheduler instanceof FlowScheduler
                ? new Level(time, 1 - time / 1000, time / 1000)
                : scheduler.level((time + 0.5) / 1000);
        double signal = level.signal();
        double variance = Math.pow(signal * DEVIATION, 2) + level.noise() * level.noise();
        double center = CENTER * Math.tanh(signal * CENTER * x / variance);
        double clean = center + signal * DEVIATION * DEVIATION / variance * (x - signal * center);
        return scheduler
                .target(level, new float[] {(float) clean}, new float[] {(float) ((x - signal * clean) / level.noise())
                })[0];
    }

    @Override
    public float[][] predict(List<DenoiserInput> queries) {
        return queries.stream()
                .map(query -> new float[] {prediction(query.time(), query.latent()[0])})
                .toArray(float[][]::new);
    }

    @Override
    public float[][] latentGradients(List<DenoiserInput> queries, float[][] gradients) {
        DenoiserInput query = queries.get(0);
        float rise =
                prediction(query.time(), query.latent()[0] + STEP) - prediction(query.time(), query.latent()[0] - STEP);
        return new float[][] {{gradients[0][0] * rise / (2 * STEP)}};
    }

    @Override
    public int size() {
        return 1;
    }

    @Override
    public Image decode(float[] latent) {
        return Image.point(latent);
    }

    @Override
    public float[] latentGradient(float[] latent, float[] gradient) {
        return gradient;
    }

    @Override
    public float[] encode(Image image, Seed seed) {
        return image.values();
    }

    @Override
    public List<Sampler.Request> requests() {
        return requests;
    }

    @Override
    public DecodingSession policy() {
        throw new UnsupportedOperationException();
    }

    @Override
    public DenoisingSession generator() {
        return session;
    }

    @Override
    public double[] score(int request, List<Completion> candidates) {
        double[] scores =
                REWARD.score(PROBLEM, candidates.stream().map(Image::of).toList(), new Seed(0));
        return Arrays.stream(scores).map(score -> rewardScale * score).toArray();
    }

    @Override
    public List<Sampler.WeightedReward> rewards() {
        return List.of(new Sampler.WeightedReward("density", REWARD, 1));
    }

    @Override
    public StepContext step() {
        return context;
    }

    @Override
    public void spent(int request, String name, double amount) {
        costs.merge(name, amount, Double::sum);
    }

    @Override
    public void finished(int request, Completion completion) {
        completions.add(completion);
    }
}
