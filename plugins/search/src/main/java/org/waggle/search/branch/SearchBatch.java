package org.waggle.search.branch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.executor.rollout.sampler.ContinuousBatch;
import org.waggle.executor.rollout.sampler.SampledTokens;
import org.waggle.executor.rollout.sampler.SlotPool;
import org.waggle.executor.rollout.sampler.StopRule;

/**
 * Continuous batching of searches: a finished search frees its slots for a waiting search, and all sampling branches
 * share each decoding step. Slots are refilled by the rule of {@link ContinuousBatch}, so single-branch searches form
 * the same batches as plain sampling.
 */
public final class SearchBatch {
    private final Rollout rollout;
    private final DecodingSession session;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private final SlotPool pool;
    private final List<Live> live = new ArrayList<>();
    private final StopRule stop;

    private record Waiting(int request, int[] prompt, int width, Function<Branches, Search> start) {}

    private record Live(Branches branches, Search search) {}

    /**
     * Creates an empty batch of searches. {@code settings} supplies the length limit and stop strings of all
     * completions.
     */
    public SearchBatch(Rollout rollout, SamplingSettings settings) {
        this.rollout = rollout;
        this.session = rollout.policy();
        this.stop = new StopRule(settings, session::ends, session::text);
        this.pool = new SlotPool(session);
    }

    /**
     * Runs one search with {@code width} branches for each requested sample. {@code start} creates the search from its
     * branches and the sample's index.
     */
    public void runForEachSample(int width, BiFunction<Branches, Integer, Search> start) {
        for (int index = 0; index < rollout.requests().size(); index++) {
            Request request = rollout.requests().get(index);
            // One array per group, so that exactly its searches share a prefill.
            int[] prompt = request.prompt().clone();
            for (int sample : Candidates.samples(request).toArray()) {
                add(index, prompt, width, branches -> start.apply(branches, sample));
            }
        }
        run();
    }

    /**
     * Queues a search with {@code width} branches.
     *
     * @param prompt the tokens that the branches start from; searches that start together with the same array share its
     *     prefill
     * @throws RunException if {@code width} exceeds the session's slots
     */
    public void add(int request, int[] prompt, int width, Function<Branches, Search> start) {
        if (width > session.slots()) {
            throw RunException.input(
                    "Invalid sampler: it decodes %d sequences at once (must be at most the %d slots)",
                    width, session.slots());
        }
        waiting.add(new Waiting(request, prompt, width, start));
    }

    /** Runs until every search is over. */
    public void run() {
        while (!waiting.isEmpty() || !live.isEmpty()) {
            if (pool.isWorthRefilling() || live.isEmpty()) {
                admit();
            }
            resume();
            Set<Branch> ready = ready();
            // Peeks go first, so that the searches which wait for them join the next step.
            if (!peek(ready)) {
                step(ready);
            }
            resume();
        }
    }

    private void admit() {
        while (!waiting.isEmpty()
                && pool.hasRoom(waiting.element().width(), waiting.element().prompt())) {
            Waiting next = waiting.remove();
            List<Branch> branches = Stream.generate(() -> new Branch(pool.take(next.prompt()), new SampledTokens(stop)))
                    .limit(next.width())
                    .toList();
            Branches own = new Branches(rollout, next.request(), branches);
            live.add(new Live(own, next.start().apply(own)));
        }
        pool.prefill();
    }

    /** Returns the branches that want to peek or sample, and that the KV cache has room for. */
    private Set<Branch> ready() {
        List<Branch> busy = live.stream()
                .flatMap(each -> each.branches().all().stream())
                .filter(Branch::isBusy)
                .toList();
        Set<Integer> slots = Arrays.stream(pool.ready(slots(busy))).boxed().collect(Collectors.toSet());
        return busy.stream().filter(branch -> slots.contains(branch.slot())).collect(Collectors.toSet());
    }

    private void resume() {
        for (Iterator<Live> searches = live.iterator(); searches.hasNext(); ) {
            Live each = searches.next();
            if (!each.branches().areBusy()) {
                each.search().resume();
            }
            if (!each.branches().areBusy()) {
                searches.remove();
                each.branches().all().forEach(branch -> pool.release(branch.slot()));
            }
        }
    }

    /**
     * Computes the next-token candidates for all branches that requested them, and returns whether there were any such
     * branches.
     */
    private boolean peek(Set<Branch> ready) {
        Map<List<Number>, List<Branch>> alike =
                grouped(ready, branch -> branch.peeking().map(peek -> List.of(peek.top(), peek.temperature())));
        for (List<Branch> branches : alike.values()) {
            List<Branch.Peek> peeks = branches.stream()
                    .map(branch -> branch.peeking().orElseThrow())
                    .toList();
            List<DecodingSession.Candidates> found = session.peek(
                    slots(branches),
                    peeks.get(0).top(),
                    peeks.stream().map(Branch.Peek::named).toList(),
                    peeks.get(0).temperature());
            IntStream.range(0, branches.size()).forEach(i -> branches.get(i).peeked(found.get(i)));
        }
        return !alike.isEmpty();
    }

    private void step(Set<Branch> ready) {
        for (Live each : live) {
            long sampling = each.branches().all().stream()
                    .filter(branch -> branch.sampling().isPresent() && ready.contains(branch))
                    .count();
            each.branches().spent("tokens", (double) sampling);
        }
        grouped(ready, branch -> branch.sampling().map(Branch.Sampling::settings))
                .forEach(this::step);
    }

    private void step(SamplingSettings settings, List<Branch> branches) {
        float[] uniforms = new float[branches.size()];
        List<Bias> biases = new ArrayList<>();
        for (int i = 0; i < uniforms.length; i++) {
            Branch.Sampling sampling = branches.get(i).sampling().orElseThrow();
            uniforms[i] = branches.get(i).tokens().uniform(sampling.seed());
            biases.add(sampling.bias().get());
        }
        DecodingSession.Draw draw = session.step(slots(branches), uniforms, settings, biases);
        IntStream.range(0, uniforms.length).forEach(i -> branches.get(i).sampled(draw, i));
    }

    /** Groups branches by key, in slot order. Branches without a key are omitted. */
    private static <K> Map<K, List<Branch>> grouped(Set<Branch> ready, Function<Branch, Optional<K>> key) {
        Map<K, List<Branch>> groups = new LinkedHashMap<>();
        ready.stream()
                .sorted(Comparator.comparingInt(Branch::slot))
                .forEach(branch -> key.apply(branch)
                        .ifPresent(found -> groups.computeIfAbsent(found, any -> new ArrayList<>())
                                .add(branch)));
        return groups;
    }

    private static int[] slots(List<Branch> branches) {
        return branches.stream().mapToInt(Branch::slot).toArray();
    }
}
