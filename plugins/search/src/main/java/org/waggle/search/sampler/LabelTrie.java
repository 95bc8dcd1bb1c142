package org.waggle.search.sampler;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Sampler.Request;

/**
 * A token trie of the allowed outputs (labels) in constrained decoding. Each label is followed by any EOS token, so one
 * label may be a prefix of another.
 */
final class LabelTrie {
    static final String LABELS = "The texts that a completion may be, such as class names or the titles of a catalog.";

    private final SortedMap<Integer, LabelTrie> children = new TreeMap<>();
    private boolean isLabel;

    private LabelTrie() {}

    /** Validates labels and the settings that they are sampled with. */
    static void check(List<String> labels, SamplingSettings settings) {
        Check.that(!labels.isEmpty(), "labels", labels, "must have at least one");
        Set<String> seen = new HashSet<>();
        labels.forEach(label -> Check.that(
                !label.isEmpty() && seen.add(label), "labels", "'" + label + "'", "must be distinct and not empty"));
        Check.that(
                settings.minTokens() == 0 && settings.stop().isEmpty(),
                "settings",
                "min-tokens or stop",
                "must be unset: a completion ends with its label");
    }

    /**
     * Returns a function from a request to its trie. Tokenizers may encode a text differently after different tokens,
     * so requests share a trie if their prompts end in the same one.
     */
    static Function<Request, LabelTrie> of(List<String> labels, Sampler.TextFormat text, int maxTokens) {
        Map<Integer, LabelTrie> byLastToken = new HashMap<>();
        return request -> byLastToken.computeIfAbsent(request.prompt()[request.prompt().length - 1], any -> {
            LabelTrie root = new LabelTrie();
            labels.forEach(label -> root.add(label, text.opening(request.problem(), label), text.ends(), maxTokens));
            return root;
        });
    }

    /**
     * Returns the settings with the length limit reduced to the longest label plus an EOS token.
     *
     * @throws RunException if a label is invalid, or exceeds the original length limit
     */
    static SamplingSettings fitted(
            List<String> labels, SamplingSettings settings, Sampler.TextFormat text, Problem problem) {
        LabelTrie root = new LabelTrie();
        int longest = 0;
        for (String label : labels) {
            int[] tokens = text.opening(problem, label);
            root.add(label, tokens, text.ends(), settings.maxTokens());
            longest = Math.max(longest, tokens.length);
        }
        return new SamplingSettings(
                settings.temperature(), settings.topK(), settings.topP(), settings.minP(), longest + 1);
    }

    private void add(String label, int[] tokens, int[] ends, int maxTokens) {
        if (tokens.length >= maxTokens) {
            throw RunException.input(
                    "Invalid label: '%s' has %d tokens (must be fewer than max-tokens %d)",
                    label, tokens.length, maxTokens);
        }
        LabelTrie node = this;
        for (int token : tokens) {
            node = node.children.computeIfAbsent(token, any -> new LabelTrie());
        }
        if (node.isLabel
                || tokens.length == 0
                || IntStream.of(tokens).anyMatch(token -> IntStream.of(ends).anyMatch(end -> end == token))) {
            throw RunException.input(
                    "Invalid label: '%s' (must have tokens that no other label has, and no end token)", label);
        }
        node.isLabel = true;
    }

    /**
     * Returns the tokens allowed after a prefix: the tokens that continue a label, then the EOS tokens if the prefix is
     * a complete label.
     */
    int[] next(int[] prefix, int[] ends) {
        LabelTrie node = this;
        for (int token : prefix) {
            node = Objects.requireNonNull(node.children.get(token));
        }
        return IntStream.concat(
                        node.children.keySet().stream().mapToInt(Integer::intValue),
                        IntStream.of(node.isLabel ? ends : new int[0]))
                .toArray();
    }
}
