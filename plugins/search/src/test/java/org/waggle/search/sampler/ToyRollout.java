package org.waggle.search.sampler;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.DecodingSession.Candidates;
import org.waggle.common.spi.DecodingSession.Draw;
import org.waggle.common.spi.Generator;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.executor.rollout.sampler.ContinuousBatch;

/**
 * A policy over the letters a, b and c and an end token, whose distribution is known exactly, and a reward of its text.
 */
final class ToyRollout implements Sampler.Rollout, DecodingSession, Sampler.TextFormat {
    static final int END = 3;
    static final String PROMPT = "c";

    final List<Completion> completions = new ArrayList<>();
    final Map<String, Double> costs = new TreeMap<>();
    private final List<Request> requests;
    private final ToDoubleFunction<Completion> reward;
    private final String[] sequences = new String[64];
    private final Generator generator = new ContinuousBatch(this);
    private Function<String, double[]> model = ToyRollout::usual;
    int prefilled;

    private record Prompts(List<int[]> tokens) implements Prefix {
        @Override
        public void close() {}
    }

    ToyRollout(int samples, ToDoubleFunction<Completion> reward) {
        this(new Problem("toy", PROMPT, "", Map.of()), samples, reward);
    }

    ToyRollout(Problem problem, int samples, ToDoubleFunction<Completion> reward) {
        this.requests = List.of(new Request(problem, opening(problem, PROMPT), 0, samples, new Seed(1), 0));
        this.reward = reward;
    }

    /** Sets the next token's probabilities after a sequence, in which the end token is d. */
    ToyRollout with(Function<String, double[]> probabilities) {
        model = probabilities;
        return this;
    }

    static double[] usual(String sequence) {
        return switch (sequence.charAt(sequence.length() - 1)) {
            case 'a' -> new double[] {0.5, 0.15, 0.25, 0.1};
            case 'b' -> new double[] {0.1, 0.3, 0.2, 0.4};
            default -> new double[] {0.45, 0.35, 0.13, 0.07};
        };
    }

    /** Returns the probability of every completion of at most three tokens, with d for the end token. */
    static SortedMap<String, Double> enumerated() {
        SortedMap<String, Double> all = new TreeMap<>();
        enumerate("", 1, all);
        return all;
    }

    private static void enumerate(String prefix, double probability, Map<String, Double> all) {
        if (prefix.length() == 3 || prefix.endsWith("d")) {
            all.put(prefix, probability);
            return;
        }
        IntStream.rangeClosed(0, END)
                .forEach(token ->
                        enumerate(prefix + (char) ('a' + token), probability * usual(PROMPT + prefix)[token], all));
    }

    static String letters(int[] tokens) {
        return IntStream.of(tokens)
                .mapToObj(token -> String.valueOf((char) ('a' + token)))
                .collect(Collectors.joining());
    }

    /** Runs a sampler, and returns its completions' letters in the order of their indices. */
    List<String> run(Sampler sampler) {
        sampler.sample(this);
        completions.sort(Comparator.comparingInt(Completion::sample));
        return completions.stream()
                .map(completion -> letters(completion.tokens()))
                .toList();
    }

    @Override
    public List<Request> requests() {
        return requests;
    }

    @Override
    public DecodingSession policy() {
        return this;
    }

    @Override
    public Generator generator() {
        return generator;
    }

    @Override
    public Sampler.TextFormat text() {
        return this;
    }

    @Override
    public String text(int[] tokens) {
        return letters(tokens).replace("d", "");
    }

    @Override
    public double[] score(int request, List<Completion> candidates) {
        spent(request, "reward_calls", candidates.size());
        return candidates.stream().mapToDouble(reward).toArray();
    }

    @Override
    public void spent(int request, String name, double amount) {
        costs.merge(name, amount, Double::sum);
    }

    @Override
    public void finished(int request, Completion completion) {
        completions.add(completion);
    }

    @Override
    public int[] opening(Problem problem, String text) {
        return text.chars().map(letter -> letter - 'a').toArray();
    }

    @Override
    public int[] ends() {
        return new int[] {END};
    }

    @Override
    public boolean ends(int token) {
        return token == END;
    }

    @Override
    public int[] followUp(Problem problem, String message) {
        return opening(problem, "d" + message);
    }

    @Override
    public int slots() {
        return sequences.length;
    }

    @Override
    public Prefix prefill(List<int[]> prompts) {
        prefilled += prompts.stream().mapToInt(prompt -> prompt.length).sum();
        return new Prompts(prompts);
    }

    @Override
    public void seat(Prefix prefix, int[] rows, int[] slots) {
        IntStream.range(0, slots.length)
                .forEach(i -> sequences[slots[i]] =
                        letters(((Prompts) prefix).tokens().get(rows[i])));
    }

    @Override
    public void fork(int[] from, int[] to) {
        String[] before = sequences.clone();
        IntStream.range(0, to.length).forEach(i -> sequences[to[i]] = before[from[i]]);
    }

    @Override
    public void force(int slot, int token) {
        sequences[slot] = sequences[slot].substring(0, sequences[slot].length() - 1) + letters(new int[] {token});
    }

    @Override
    public void append(int[] slots, int[][] tokens) {
        IntStream.range(0, slots.length).forEach(i -> sequences[slots[i]] += letters(tokens[i]));
    }

    @Override
    public List<Candidates> peek(int[] slots, int top, List<int[]> named, double temperature) {
        List<Candidates> all = new ArrayList<>();
        for (int i = 0; i < slots.length; i++) {
            double[] probabilities = model.apply(sequences[slots[i]]);
            int[] tokens = IntStream.concat(IntStream.of(Softmax.best(probabilities, top)), IntStream.of(named.get(i)))
                    .toArray();
            float[] logp = new float[tokens.length];
            IntStream.range(0, logp.length).forEach(j -> logp[j] = (float) Math.log(probabilities[tokens[j]]));
            all.add(new Candidates(tokens, logp, 0));
        }
        return all;
    }

    @Override
    public Draw step(int[] slots, float[] uniforms, SamplingSettings settings) {
        return step(slots, uniforms, settings, Collections.nCopies(slots.length, Bias.NONE));
    }

    @Override
    public Draw step(int[] slots, float[] uniforms, SamplingSettings settings, List<Bias> biases) {
        Draw draw = new Draw(
                new int[slots.length], new float[slots.length], new float[slots.length], new float[slots.length]);
        for (int i = 0; i < slots.length; i++) {
            double[] probabilities = model.apply(sequences[slots[i]]);
            Bias bias = biases.get(i);
            double[] weights = bias.only() ? new double[END + 1] : probabilities.clone();
            IntStream.range(0, bias.tokens().length)
                    .forEach(j ->
                            weights[bias.tokens()[j]] = probabilities[bias.tokens()[j]] * Math.exp(bias.shifts()[j]));
            int token = settings.temperature() == 0
                    ? Softmax.argmax(weights)
                    : new Seed(Float.floatToIntBits(uniforms[i])).among(weights);
            draw.tokens()[i] = token;
            draw.logpPolicy()[i] = (float) Math.log(probabilities[token]);
            sequences[slots[i]] += letters(new int[] {token});
        }
        return draw;
    }

    @Override
    public void close() {}
}
