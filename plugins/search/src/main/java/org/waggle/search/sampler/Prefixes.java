package org.waggle.search.sampler;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Origin;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Generator;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.executor.model.lora.SoftPrompts;
import org.waggle.search.branch.Candidates;

/**
 * The reasoning modes and heads of EconProver (arXiv:2509.12603), as texts that completions are forced to start with.
 * The loss does not cover their tokens. With {@code soft}, they are the paper's trainable vectors on a frozen model.
 */
@Doc("Splits a group's completions evenly over forced prefixes, such as reasoning modes or heads (EconProver).")
public record Prefixes(
        @Default("['(1)', '(2)', '(3)', '(4)', '(5)', '(6)', '(7)', '(8)']")
        @Doc("The texts that completions start with.")
        List<String> prefixes,

        @Default("false") @Doc("Whether a completion's text includes its prefix.")
        boolean shown,

        @Default("\"\"")
        @Doc("Column with a number in [0, 1) that selects one prefix for the whole group; empty uses all.")
        String column,

        @Default("{}") @Doc(GuidedSampler.SETTINGS) SamplingSettings settings,

        @Default("false")
        @Doc(
                "Whether the phase trains only the input embeddings of the prefixes' tokens, and any value head. Use reserved tokens, each once.")
        boolean soft)
        implements Sampler, SoftPrompts {
    /** Name in a completion's {@code extra} of its prefix's index, from 0. */
    public static final String INDEX = "prefix";

    public Prefixes {
        Check.that(!prefixes.isEmpty(), "prefixes", prefixes, "must have at least one");
        prefixes = List.copyOf(prefixes);
        Check.that(!soft || !prefixes.contains(""), "prefixes", prefixes, "must each have a token when soft is true");
    }

    @Override
    public List<String> softPrompts() {
        return soft ? prefixes : List.of();
    }

    @Override
    public void sample(Rollout rollout) {
        for (int index = 0; index < rollout.requests().size(); index++) {
            Request request = rollout.requests().get(index);
            Map<Integer, int[]> prompts = new HashMap<>();
            for (int sample : Candidates.samples(request).toArray()) {
                int prefix = prefix(request, sample);
                int[] prompt = prompts.computeIfAbsent(
                        prefix,
                        any -> IntStream.concat(
                                        IntStream.of(request.prompt()),
                                        IntStream.of(rollout.text().opening(request.problem(), prefixes.get(prefix))))
                                .toArray());
                enqueue(rollout, index, sample, prefix, prompt);
            }
        }
        rollout.generator().run();
    }

    /**
     * Returns the index of a sample's prefix. Unless a column selects it, samples cycle through the prefixes from a
     * random offset, so that all prefixes are used even with small groups.
     */
    private int prefix(Request request, int sample) {
        if (column.isEmpty()) {
            return (int) ((sample + request.seed().at(INDEX).below(prefixes.size())) % prefixes.size());
        }
        String value = request.problem().extra().getOrDefault(column, "");
        if (!value.matches("0(\\.\\d+)?|\\d(\\.\\d+)?[eE]-0*[1-9]\\d*")) {
            throw RunException.input(
                    "Invalid column %s of problem %s: '%s' (must be a number in [0, 1))",
                    column, request.problem().id(), value);
        }
        return Math.min(prefixes.size() - 1, (int) (Double.parseDouble(value) * prefixes.size()));
    }

    private void enqueue(Rollout rollout, int index, int sample, int prefix, int[] prompt) {
        Request request = rollout.requests().get(index);
        Generator.Sequence sequence = rollout.generator().open(prompt);
        sequence.next(new int[0], settings, request.seed().at(sample), turn -> {
            sequence.close();
            Completion whole = turn.after(Arrays.copyOfRange(prompt, request.prompt().length, prompt.length));
            rollout.spent(index, "tokens", turn.length());
            rollout.finished(
                    index,
                    new Completion(
                            sample,
                            whole.tokens(),
                            (shown ? prefixes.get(prefix) : "") + turn.text(),
                            whole.trace(),
                            turn.stop(),
                            new Origin(-1, 0, request.round()),
                            Map.of(INDEX, Integer.toString(prefix))));
        });
    }

    @Override
    public int reservedTokens() {
        // A SentencePiece tokenizer may add one for a leading space.
        return 1
                + prefixes.stream()
                        .mapToInt(prefix -> prefix.getBytes(StandardCharsets.UTF_8).length)
                        .max()
                        .orElseThrow();
    }

    @Override
    public boolean needsDecodingSession() {
        return false;
    }
}
