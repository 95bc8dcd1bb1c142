package org.waggle.driver.train.rollout;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.ShortList;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Finds special tokens that a policy means to write, and that decoding hides from the rewards. */
final class RemovedTokens {
    /** Sampling draws any token now and then, so only one with at least this probability counts as meant. */
    private static final double MEANT = Math.log(0.25);

    private static final int MAX_NAMED = 8;

    private RemovedTokens() {}

    /**
     * Returns the special tokens that each completion's text lacks, in order and apart from those that begin, end or
     * pad a sequence. A completion has none unless one of them was meant.
     */
    static List<List<String>> in(Group group, Tokenizer tokenizer) {
        Map<Integer, Optional<String>> known = new HashMap<>();
        return group.completions().stream()
                .map(completion -> in(completion, token -> known.computeIfAbsent(token, tokenizer::skippedMarkup)))
                .toList();
    }

    private static List<String> in(Completion completion, IntFunction<Optional<String>> markup) {
        List<String> removed = new ArrayList<>();
        boolean isMeant = false;
        for (int index = completion.textStart(); index < completion.length(); index++) {
            Optional<String> token = markup.apply(completion.tokens()[index]);
            // A sampler may force tokens, such as the markers of another turn.
            if (token.isPresent() && completion.trace().trained()[index]) {
                removed.add(token.get());
                isMeant |= completion.trace().logpPolicy()[index] >= MEANT;
            }
        }
        return isMeant && !endsInCalls(completion) ? removed.stream().distinct().toList() : List.of();
    }

    /** Special tokens that mark a tool call were read as such. */
    private static boolean endsInCalls(Completion completion) {
        return Trajectory.of(completion)
                .flatMap(Trajectory::lastTurn)
                .filter(turn -> !turn.action().calls().isEmpty())
                .isPresent();
    }

    /** Returns a warning if any token was removed, given the result of {@link #in} for each completion. */
    static Optional<Warning> warning(List<List<String>> removed) {
        List<String> tokens = removed.stream().flatMap(List::stream).distinct().toList();
        List<String> named = tokens.stream().map(token -> Quote.ends(token, 40)).toList();
        String message = ("special tokens were removed inside %d of %d completions before the rewards saw them: %s; if"
                        + " a reward needs them, set special to false for them in the model's tokenizer files")
                .formatted(
                        removed.stream().filter(own -> !own.isEmpty()).count(),
                        removed.size(),
                        ShortList.of(named, MAX_NAMED));
        return WarningKind.REMOVED_SPECIAL_TOKENS.ifAny(tokens.isEmpty() ? "" : message);
    }
}
