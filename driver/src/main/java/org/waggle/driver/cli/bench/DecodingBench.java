package org.waggle.driver.cli.bench;

import java.util.List;
import java.util.function.Consumer;
import org.waggle.executor.engine.LaneTimer;
import org.waggle.executor.engine.decoding.DecodingBenchmark;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Times decoding steps for several batch sizes, comparable to the batched decoding of an inference engine. It includes
 * sampling from the full vocabulary, but not prefill.
 *
 * @param policy the model, which stays open
 */
public record DecodingBench(OpenPolicy policy) {
    private static final List<Integer> SEQUENCES = List.of(1, 4, 16, 32);
    private static final int PROMPT_TOKENS = 112;
    private static final int TOKENS = 16;

    /** Emits the throughput of each batch size's fastest round, as it is measured. */
    public void run(Consumer<BenchRow> rows) {
        for (int sequences : SEQUENCES) {
            double speed = new DecodingBenchmark(sequences, PROMPT_TOKENS, TOKENS)
                    .speed(policy.policy(), policy.tokenizer(), new LaneTimer(1));
            String name = "decoding, batch of %d, %d + %d tokens".formatted(sequences, PROMPT_TOKENS, TOKENS);
            rows.accept(new BenchRow(name, speed, "tokens/s", ""));
        }
    }
}
