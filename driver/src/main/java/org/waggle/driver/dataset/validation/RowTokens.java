package org.waggle.driver.dataset.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Tokenizes all that a problem holds, including the completions that the recipe's phases do not train on. */
final class RowTokens {
    private RowTokens() {}

    static List<MaskedTokens> of(Prompts prompts, Problem problem) {
        Map<String, String> extra = problem.extra();
        List<MaskedTokens> all = new ArrayList<>(List.of(MaskedTokens.of(prompts.tokens(problem), any -> false)));
        if (extra.containsKey(RowTask.COMPLETION)) {
            all.add(MaskedTokens.of(prompts.conversation(problem, extra.get(RowTask.COMPLETION))));
        }
        if (extra.containsKey(RowTask.CHOSEN) && extra.containsKey(RowTask.REJECTED)) {
            all.add(MaskedTokens.of(
                    prompts.reply(ReservedExtra.side(problem, ReservedExtra.CHOSEN), extra.get(RowTask.CHOSEN))));
            all.add(MaskedTokens.of(
                    prompts.reply(ReservedExtra.side(problem, ReservedExtra.REJECTED), extra.get(RowTask.REJECTED))));
        }
        return all;
    }
}
