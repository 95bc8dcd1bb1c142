package org.waggle.executor.rollout;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Reasoning;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Decides from the tokens whether completions end inside their reasoning. Their text cannot always tell: it lacks tags
 * that are special tokens, and whatever opened an episode's last turn.
 */
public final class ReasoningTokens {
    /** The number of tokens before a turn that are searched for opening tags. */
    private static final int CONTEXT = 32;

    private ReasoningTokens() {}

    /** Returns the group with the right {@link Completion#endsInReasoning} for each completion. */
    public static Group noted(ModelSpec model, Group group) {
        if (!model.modality().mediaType().equals(Attachment.TEXT)) {
            return group;
        }
        Tokenizer tokenizer = TokenizerCache.prompts(model).tokenizer();
        return group.with(group.completions().stream()
                .map(completion -> noted(tokenizer, group.promptTokens(), completion))
                .toList());
    }

    /** As {@link #noted(ModelSpec, Group)}, for one completion of a prompt's tokens. */
    public static Completion noted(Tokenizer tokenizer, int[] prompt, Completion completion) {
        int[] all = IntStream.concat(IntStream.of(prompt), IntStream.of(completion.tokens()))
                .toArray();
        int start = prompt.length + completion.textStart();
        String before = tokenizer.decodeVerbatim(Arrays.copyOfRange(all, Math.max(0, start - CONTEXT), start));
        String turn = tokenizer.decodeMarked(Arrays.copyOfRange(all, start, all.length));
        return completion.withReasoningOf(OpenedTags.of(before) + Reasoning.openedBy(before) + turn);
    }
}
