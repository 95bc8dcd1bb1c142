package org.waggle.executor.engine.decoding;

import static org.waggle.executor.engine.decoding.BatchInvarianceCheck.uniforms;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.LaneTimer;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Measures a policy's decoding throughput, including sampling but not prefill.
 *
 * @param sequences sequences that a lane decodes at once
 * @param promptTokens length of the prompts, each shared by eight sequences
 * @param tokens tokens sampled per sequence
 */
public record DecodingBenchmark(int sequences, int promptTokens, int tokens) {
    private static final int SHARERS = 8;
    private static final SamplingSettings SETTINGS = new SamplingSettings(1, 0, 1, 0, 1);

    /** How a lane decodes. */
    record Mode(DecodingForm form, boolean allowsGraphs) {
        static Mode of(GeneratingPolicy policy, boolean allowsGraphs) {
            return new Mode(DecodingForm.fastest(policy), allowsGraphs);
        }
    }

    /** Returns the total tokens per second of all lanes, decoding concurrently. */
    public double speed(Policy model, Tokenizer tokenizer, LaneTimer timer) {
        GeneratingPolicy policy = GeneratingPolicy.of(model);
        return speed(policy, tokenizer, timer, Mode.of(policy, true));
    }

    /** As {@link #speed}, but launching each kernel separately; empty if the policy uses no CUDA graphs anyway. */
    public OptionalDouble speedWithoutGraphs(Policy model, Tokenizer tokenizer, LaneTimer timer) {
        GeneratingPolicy policy = GeneratingPolicy.of(model);
        return StepGraphs.areAvailable(policy)
                ? OptionalDouble.of(speed(policy, tokenizer, timer, Mode.of(policy, false)))
                : OptionalDouble.empty();
    }

    private double speed(GeneratingPolicy policy, Tokenizer tokenizer, LaneTimer timer, Mode mode) {
        List<Lane> lanes = new ArrayList<>();
        try {
            for (int lane = 0; lane < timer.lanes(); lane++) {
                lanes.add(lane(policy, tokenizer, mode));
            }
            ConcurrentLinkedQueue<Lane> free = new ConcurrentLinkedQueue<>(lanes);
            double seconds = timer.seconds(() -> {
                Lane lane = free.remove();
                decode(lane);
                free.add(lane);
            });
            return (double) timer.lanes() * sequences * tokens / seconds;
        } finally {
            lanes.forEach(Lane::close);
        }
    }

    /** Returns the largest difference in next-token entropy, in nats, between two modes fed the same tokens. */
    double difference(GeneratingPolicy policy, Tokenizer tokenizer, Mode one, Mode other) {
        try (Lane first = lane(policy, tokenizer, one);
                Lane second = lane(policy, tokenizer, other)) {
            int[] slots = seated(first);
            seated(second);
            double largest = 0;
            for (int token = 0; token < tokens; token++) {
                DecodingSession.Draw expected = first.session().step(slots, uniforms(sequences, token), SETTINGS);
                DecodingSession.Draw actual = second.session().step(slots, uniforms(sequences, token), SETTINGS);
                for (int slot : slots) {
                    largest = Math.max(largest, Math.abs(expected.entropy()[slot] - actual.entropy()[slot]));
                    second.session().force(slot, expected.tokens()[slot]);
                }
            }
            return largest;
        }
    }

    /** Returns the largest entropy difference, in nats, with and without CUDA graphs; empty if the policy uses none. */
    public OptionalDouble difference(Policy model, Tokenizer tokenizer) {
        GeneratingPolicy policy = GeneratingPolicy.of(model);
        return StepGraphs.areAvailable(policy)
                ? OptionalDouble.of(difference(policy, tokenizer, Mode.of(policy, false), Mode.of(policy, true)))
                : OptionalDouble.empty();
    }

    private record Lane(CachedDecoding session, DecodingSession.Prefix prefix) implements AutoCloseable {
        @Override
        public void close() {
            prefix.close();
            session.close();
        }
    }

    private Lane lane(GeneratingPolicy policy, Tokenizer tokenizer, Mode mode) {
        List<int[]> prompts = IntStream.rangeClosed(0, (sequences - 1) / SHARERS)
                .mapToObj(prompt -> prompt(prompt, policy.shape().asText().vocabulary()))
                .toList();
        CachedDecoding session =
                CachedDecoding.open(policy, mode.form(), new DecodingSpec(tokenizer, sequences, promptTokens + tokens));
        if (!mode.allowsGraphs()) {
            session.avoidGraphs();
        }
        return new Lane(session, session.prefill(prompts).precomputed());
    }

    private int[] prompt(int prompt, int vocabulary) {
        return IntStream.range(0, promptTokens)
                .map(index -> (prompt + 7 * index) % vocabulary)
                .toArray();
    }

    private void decode(Lane lane) {
        int[] slots = seated(lane);
        for (int token = 0; token < tokens; token++) {
            lane.session().step(slots, uniforms(sequences, token), SETTINGS);
        }
    }

    private int[] seated(Lane lane) {
        int[] slots = IntStream.range(0, sequences).toArray();
        lane.session()
                .seat(
                        lane.prefix(),
                        Arrays.stream(slots).map(slot -> slot / SHARERS).toArray(),
                        slots);
        return slots;
    }
}
