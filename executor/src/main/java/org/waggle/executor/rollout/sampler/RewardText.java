package org.waggle.executor.rollout.sampler;

import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.HermesCalls;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Gives completions back the tags that generation takes from their text and that rewards look for: those that are
 * special tokens, and a closing tag that was the stop string.
 */
public final class RewardText {
    private RewardText() {}

    /** Returns a sampled group as its rewards read it. */
    public static Group of(ModelSpec model, Group group) {
        if (!model.modality().mediaType().equals(Attachment.TEXT)) {
            return group;
        }
        Prompts prompts = TokenizerCache.prompts(model);
        Problem problem = group.problem();
        List<Completion> tagged = group.completions().stream()
                .map(completion ->
                        of(prompts.tokenizer(), problem, group.settings().stop(), completion))
                .toList();
        return group.with(followsTrl(problem) ? tagged : HermesCalls.noted(prompts, problem, tagged));
    }

    static Completion of(Tokenizer tokenizer, Problem problem, List<String> stops, Completion completion) {
        int[] turn = Arrays.copyOfRange(completion.tokens(), completion.textStart(), completion.length());
        String plain = tokenizer.decode(turn);
        StopStrings stop = new StopStrings(stops);
        // A sampler may give its completions a text of its own.
        if (!stop.cut(plain).equals(completion.text())) {
            return completion;
        }
        String whole = followsTrl(problem) ? plain : tokenizer.decodeTagged(turn);
        String text = stop.cut(whole);
        String closing = stops.stream()
                .filter(each -> each.strip().matches("</[^>]+>") && whole.startsWith(each, text.length()))
                .findFirst()
                .orElse("");
        return completion.withText(text + closing.stripTrailing());
    }

    /** TRL gives its rewards no special token. */
    private static boolean followsTrl(Problem problem) {
        return problem.extra().containsKey(ReservedExtra.UNESCAPED)
                || ReservedExtra.VERBATIM.equals(problem.extra().get(ReservedExtra.TRAINED));
    }
}
