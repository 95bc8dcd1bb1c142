package org.waggle.search.branch;

import java.nio.IntBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.executor.rollout.sampler.SampledTokens;

/** The branches of one {@link Search}, with operations such as forking and scoring them. */
public final class Branches {
    private final Rollout rollout;
    private final int request;
    private final List<Branch> all;
    private final Map<List<Object>, Double> scores = new HashMap<>();

    Branches(Rollout rollout, int request, List<Branch> all) {
        this.rollout = rollout;
        this.request = request;
        this.all = all;
    }

    /** Returns the sampling request that this search serves. */
    public Request request() {
        return rollout.requests().get(request);
    }

    /** Returns the index of this search's sampling request among the rollout's requests. */
    public int requestIndex() {
        return request;
    }

    /** Returns the seed of a sample's candidate; see {@link Candidates#seed}. */
    public Seed seed(int sample, int candidate) {
        return Candidates.seed(request(), sample, candidate);
    }

    /** Returns whether any branch has a pending request to sample or to peek at next-token candidates. */
    public boolean areBusy() {
        return all.stream().anyMatch(Branch::isBusy);
    }

    /** Returns whether every branch's completion has ended. */
    public boolean areFinished() {
        return all.stream().allMatch(Branch::isFinished);
    }

    /** Adds to the request's cost; see {@link Rollout#spent}. */
    public void spent(String name, double amount) {
        rollout.spent(request, name, amount);
    }

    /** Returns all branches. */
    public List<Branch> all() {
        return all;
    }

    /** Returns one branch. */
    public Branch get(int index) {
        return all.get(index);
    }

    /** Returns the text of tokens, without special ones. */
    public String text(int[] tokens) {
        return rollout.policy().text(tokens);
    }

    /** Makes branch i a copy of branch {@code ancestors[i]}, all at once, without computing anything again. */
    public void fork(int... ancestors) {
        List<SampledTokens> copies =
                IntStream.of(ancestors).mapToObj(i -> get(i).tokens().copy()).toList();
        rollout.policy()
                .fork(
                        IntStream.of(ancestors).map(i -> get(i).slot()).toArray(),
                        IntStream.range(0, ancestors.length)
                                .map(i -> get(i).slot())
                                .toArray());
        IntStream.range(0, ancestors.length).forEach(i -> get(i).replace(copies.get(i)));
    }

    /**
     * Appends tokens to the context of branches that have just sampled, replacing a final EOS token. The branches can
     * then {@link Branch#peek}, but their completions do not change and must not be continued.
     *
     * @param tokens at least one
     */
    public void append(List<Branch> some, int[] tokens) {
        DecodingSession session = rollout.policy();
        int[][] appended = new int[some.size()][];
        for (int i = 0; i < appended.length; i++) {
            Branch branch = some.get(i);
            boolean hasEnded = session.ends(branch.tokensFrom(branch.length() - 1)[0]);
            if (hasEnded) {
                session.force(branch.slot(), tokens[0]);
            }
            appended[i] = Arrays.copyOfRange(tokens, hasEnded ? 1 : 0, tokens.length);
        }
        session.append(some.stream().mapToInt(Branch::slot).toArray(), appended);
        spent("appended_tokens", (double) some.size() * tokens.length);
    }

    /** Returns the rewards of branches, finished or not. Scores from earlier calls are reused. */
    public double[] score(List<Branch> some) {
        Map<List<Object>, Completion> unknown = new LinkedHashMap<>();
        List<Completion> completions = some.stream().map(Branch::completion).toList();
        completions.stream()
                .filter(each -> !scores.containsKey(key(each)))
                .forEach(each -> unknown.putIfAbsent(key(each), each));
        double[] found = scoreAll(List.copyOf(unknown.values()));
        List<List<Object>> keys = List.copyOf(unknown.keySet());
        IntStream.range(0, found.length).forEach(i -> scores.put(keys.get(i), found[i]));
        List<List<Object>> wanted = completions.stream().map(Branches::key).toList();
        // Branches only grow, so older scores are never read again.
        scores.keySet().retainAll(Set.copyOf(wanted));
        return wanted.stream()
                .mapToDouble(key -> Objects.requireNonNull(scores.get(key)))
                .toArray();
    }

    private static List<Object> key(Completion completion) {
        return List.of(IntBuffer.wrap(completion.tokens()), completion.stop());
    }

    /** Scores arbitrary completions in one reward call, without caching. */
    public double[] scoreAll(List<Completion> candidates) {
        return candidates.isEmpty() ? new double[0] : rollout.score(request, Candidates.numbered(candidates));
    }

    /** Delivers a completion as a sample of the request. */
    public void finish(int sample, Completion completion) {
        rollout.finished(
                request, completion.as(sample, new Origin(-1, 0, request().round())));
    }
}
